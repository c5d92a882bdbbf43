// cluster/operator/execute-step.ts: the one executor of the steps that operate a cluster, for plans and for served
// clusters. These differ only in their hands: supervised.ts, and commands/serve/control/operator-steps.ts.
import {unreachable} from '../../base/assert.ts';
import type {StepOf} from '../setup/steps/steps.ts';
import {addMember, type Hands, type OperatedMember, promoteMember, removeMember, type Work} from './procedures.ts';

const OPERATING_KINDS = [
  'stop',
  'kill',
  'replace-binary',
  'start',
  'restart',
  'add',
  'promote',
  'remove',
  'replace-member',
  'move-leader',
  'defragment',
  'downgrade',
  'wait-downgrade-ready',
  'wait-healthy',
  'wait',
] as const;

export type OperatingKind = (typeof OPERATING_KINDS)[number];

/** A step that leaves the data of clients alone. The other steps need the clients or the saved files of a plan. */
export type OperatingStep = StepOf<OperatingKind>;

export const isOperating = <Step extends {readonly kind: string}>(step: Step): step is Step & OperatingStep =>
  OPERATING_KINDS.some((kind) => kind === step.kind);

/** The moves that steps need in addition to those of procedures. */
export interface StepHands<Member extends OperatedMember, Wait> extends Hands<Member, Wait> {
  named(name: string): Member;
  /** The member stays down until a step starts it. */
  takeDown(how: 'stop' | 'kill', member: Member): Work<Wait, undefined>;
  /** The next start of the member runs this release. */
  replaceBinary(member: Member, release: string): Work<Wait>;
  /** `step`: the step that does nothing but this start, with the exits that it expects. */
  start(member: Member, step?: StepOf<'start'>): Work<Wait>;
  /** Clients get the members that serve them now. */
  tellClients(): void;
  moveLeader(to: Member, refused: string | undefined): Work<Wait>;
  defragment(member: Member): Work<Wait>;
  downgrade(step: StepOf<'downgrade'>): Work<Wait>;
  waitDowngradeReady(): Work<Wait>;
  waitHealthy(step: StepOf<'wait-healthy'>): Work<Wait>;
  sleep(us: number): Work<Wait, undefined>;
}

/** `member`: the one that the step names. Undefined: it names none, or a role that no member has. */
export function* executeStep<M extends OperatedMember, W>(
  hands: StepHands<M, W>,
  step: OperatingStep,
  member: M | undefined,
): Work<W> {
  switch (step.kind) {
    case 'wait':
      return yield* hands.sleep(step.us);
    case 'wait-healthy':
      return yield* hands.waitHealthy(step);
    case 'downgrade':
      return yield* hands.downgrade(step);
    case 'wait-downgrade-ready':
      return yield* hands.waitDowngradeReady();
    default:
      return member === undefined ? {kind: 'cluster-without-leader'} : yield* executeOnMember(hands, step, member);
  }
}

function* executeOnMember<M extends OperatedMember, W>(
  hands: StepHands<M, W>,
  step: Extract<OperatingStep, {member: string} | {kind: 'move-leader'}>,
  member: M,
): Work<W> {
  switch (step.kind) {
    case 'stop':
    case 'kill':
      return yield* hands.takeDown(step.kind, member);
    case 'replace-binary':
      return yield* hands.replaceBinary(member, step.release);
    case 'start':
      return yield* hands.start(member, step);
    case 'restart':
      yield* hands.takeDown('stop', member);
      return yield* hands.start(member);
    case 'add':
      return yield* thenTellClients(hands, addWithBinary(hands, member, step));
    case 'promote':
      return yield* thenTellClients(hands, promoteMember(hands, member, {refused: step.refused}));
    case 'remove':
      return yield* removeMember(hands, member, {refused: step.refused});
    case 'replace-member': {
      const joining = hands.named(step.by);
      return (
        (yield* removeMember(hands, member)) ??
        (yield* addWithBinary(hands, joining, {release: step.release, learner: false})) ??
        (yield* thenTellClients(hands, hands.start(joining)))
      );
    }
    case 'move-leader':
      return yield* hands.moveLeader(member, step.refused);
    case 'defragment':
      return yield* hands.defragment(member);
    default:
      return unreachable(step);
  }
}

function* addWithBinary<M extends OperatedMember, W>(
  hands: StepHands<M, W>,
  member: M,
  {release, learner, refused, through}: Omit<StepOf<'add'>, 'kind' | 'member'>,
): Work<W> {
  const failure = yield* addMember(hands, member, {learner, refused, through});
  return failure !== undefined || refused !== undefined ? failure : yield* hands.replaceBinary(member, release);
}

function* thenTellClients<M extends OperatedMember, W>(hands: StepHands<M, W>, change: Work<W>): Work<W> {
  const failure = yield* change;
  hands.tellClients();
  return failure;
}
