// history/operator-step.ts: a step of the operator as a record has it, whether a plan or a case took it, and its line for people.
import {z} from 'zod';

const STEP_KINDS = [
  'stop',
  'kill',
  'pause',
  'continue',
  'power-off',
  'replace-binary',
  'start',
  'restart',
  'add',
  'promote',
  'remove',
  'replace-member',
  'update-peer-url',
  'move-leader',
  'defragment',
  'compact',
  'downgrade',
  'wait-downgrade-ready',
  'wait-healthy',
  'traffic',
  'snapshot-save',
  'snapshot-restore',
  // Of one member; a case starts the new cluster itself.
  'restore',
  'put-data',
  'migrate',
  'backup-save',
  'backup-restore',
  'spend-revisions',
  'force-new-cluster',
  'damage-value',
  'wait-corrupt-alarm',
  'disarm-alarms',
  'audit',
  'wait',
  // A request of a case that changes members or users.
  'call',
] as const;

/** The settings have the names that they have in the steps of a plan. What a step expects (`refused`, `ends`) is only in the plan. */
export const operatorStepSchema = z.strictObject({
  kind: z.enum(STEP_KINDS),
  /** As the step names it: also `leader`, `follower` or `same`. The note has the member that this meant. */
  member: z.string().optional(),
  members: z.array(z.string()).optional(),
  release: z.string().optional(),
  learner: z.boolean().optional(),
  /** The member that replaces `member`. */
  by: z.string().optional(),
  /** The next leader, or the version of a downgrade. */
  to: z.string().optional(),
  action: z.string().optional(),
  flow: z.string().optional(),
  physical: z.boolean().optional(),
  bumpRevision: z.int().optional(),
  markCompacted: z.boolean().optional(),
  noTtl: z.boolean().optional(),
  withV3: z.boolean().optional(),
  count: z.int().optional(),
  part: z.string().optional(),
  us: z.int().optional(),
  /** Of a call: `Auth`, and `UserAdd`. */
  service: z.string().optional(),
  method: z.string().optional(),
});

export type OperatorStep = Readonly<z.infer<typeof operatorStepSchema>>;
export type OperatorStepKind = OperatorStep['kind'];

/** Without the fields that a record does not keep. */
export const recordedStep = (step: OperatorStep): OperatorStep =>
  Object.fromEntries(
    Object.entries(step).filter(([name, value]) => name in operatorStepSchema.shape && value !== undefined),
  ) as OperatorStep;

/** The step as one line. */
export function describeStep(step: OperatorStep): string {
  const {kind, member, members = [], release} = step;
  switch (kind) {
    case 'replace-binary':
      return `replace-binary ${member} by ${release}`;
    case 'start':
    case 'add': {
      const settings = [release ?? [], step.learner === true ? 'learner' : []].flat();
      return `${kind} ${member}${settings.length === 0 ? '' : ` (${settings.join(', ')})`}`;
    }
    case 'replace-member':
      return `replace-member ${member} by ${step.by} (${release})`;
    case 'move-leader':
      return `move-leader to ${step.to}`;
    case 'downgrade':
      return `downgrade ${step.action} ${step.to}`;
    case 'traffic':
      return `traffic: ${step.flow}`;
    case 'snapshot-restore': {
      const raised = step.bumpRevision === undefined ? '' : `, revision ${step.bumpRevision} higher`;
      return `snapshot-restore into ${members.join(', ')} (${release}${raised})`;
    }
    case 'migrate':
      return `migrate ${members.join(', ')}`;
    case 'backup-restore':
      return `backup-restore into ${member} (${release})`;
    case 'spend-revisions':
      return `spend ${step.count} revisions`;
    case 'audit':
      return `audit of ${step.part}`;
    case 'wait':
      return `wait ${(step.us ?? 0) / 1000} ms`;
    case 'call':
      return step.method ?? kind;
    default:
      return member === undefined ? kind : `${kind} ${member}`;
  }
}
