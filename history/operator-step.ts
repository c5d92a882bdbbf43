// history/operator-step.ts: a step of the operator as a record has it, whether a plan or a case took it, and its line for people.
import type {z} from 'zod';
import type {operatorStepSchema} from './operator-step-schema.ts';

export type OperatorStep = Readonly<z.infer<typeof operatorStepSchema>>;
export type OperatorStepKind = OperatorStep['kind'];

const FIELDS: Readonly<Record<keyof OperatorStep, true>> = {
  kind: true,
  member: true,
  members: true,
  release: true,
  learner: true,
  by: true,
  to: true,
  action: true,
  flow: true,
  physical: true,
  bumpRevision: true,
  markCompacted: true,
  noTtl: true,
  withV3: true,
  count: true,
  part: true,
  us: true,
  service: true,
  method: true,
};

/** Without the fields that a record does not keep. */
export const recordedStep = (step: OperatorStep): OperatorStep =>
  Object.fromEntries(
    Object.entries(step).filter(([name, value]) => name in FIELDS && value !== undefined),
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
    case 'send':
      return `send ${step.action}${step.to === undefined ? '' : ` to ${step.to}`} through ${member}`;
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
