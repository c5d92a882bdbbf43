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

const WITH_SETTINGS: readonly OperatorStepKind[] = [
  'start',
  'add',
  'replace-member',
  'snapshot-restore',
  'backup-restore',
];

/** The step as one line. */
export function describeStep(step: OperatorStep): string {
  const settings = settingsOf(step);
  return settings.length === 0 ? describeAction(step) : `${describeAction(step)} (${settings.join(', ')})`;
}

function settingsOf({kind, release, learner, bumpRevision}: OperatorStep): string[] {
  if (!WITH_SETTINGS.includes(kind)) return [];
  const raised = bumpRevision === undefined ? [] : `revision ${bumpRevision} higher`;
  return [release ?? [], learner === true ? 'learner' : [], raised].flat();
}

/** The step without its settings, for places with little room. */
export function describeAction(step: OperatorStep): string {
  const {kind, member, members = [], release} = step;
  switch (kind) {
    case 'replace-binary':
      return `replace-binary ${member} by ${release}`;
    case 'replace-member':
      return `replace-member ${member} by ${step.by}`;
    case 'move-leader':
      return `move-leader to ${step.to}`;
    case 'downgrade':
      return `downgrade ${step.action} ${step.to}`;
    case 'traffic':
      return `traffic: ${step.flow}`;
    case 'snapshot-restore':
      return `snapshot-restore into ${members.join(', ')}`;
    case 'migrate':
      return `migrate ${members.join(', ')}`;
    case 'backup-restore':
      return `backup-restore into ${member}`;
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
