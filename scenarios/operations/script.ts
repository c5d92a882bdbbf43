// scenarios/operations/script.ts: writes steps together with the faults that begin with them, and tracks which member leads.
import {must} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import type {Fault, When} from '../../cluster/faults/fault-schema.ts';
import type {Step, StepOf} from '../../cluster/steps/steps.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {wait} from './chain-steps.ts';

type Untimed<One> = One extends Fault ? Omit<One, 'atUs' | 'when'> & {readonly when?: Omit<When, 'label'>} : never;

/** A fault that begins with a step. */
export type StepFault = Untimed<Fault>;

/** Longer than any work is held. */
const PATIENT_US = 2_000_000;
/** More entries than the log of a chain keeps. */
const BURST = 18;
/** A write takes a few milliseconds. */
const BURST_US = 150_000;
/** From the start of a follower until it has caught up. */
const RETURN_US = 200_000;

export const named = (...names: string[]): Fault['target'] => ({who: 'named', names});

export const send = (
  action: StepOf<'send'>['action'],
  member: string,
  settings: Partial<Pick<StepOf<'send'>, 'us' | 'count' | 'to'>> = {},
): Step => ({kind: 'send', member, action, us: PATIENT_US, ...settings});

/** After these writes, each member has made a snapshot, and one that has missed them needs that of the leader. */
export const burst = (member: string, us = PATIENT_US): [Step, Step] => [
  send('put', member, {count: BURST, us}),
  wait(BURST_US),
];

export const failpoint = (
  name: FailpointName,
  target: Fault['target'],
  durationUs: number,
  action: Pick<Extract<Fault, {kind: 'failpoint'}>, 'how' | 'delayUs'>,
): StepFault => ({kind: 'failpoint', name, target, durationUs, afterHits: 1, ...action});

/** The member never gets what its peers send in this time. After a partition, new connections would take a second. */
export const cutOff = (member: string, durationUs: number): StepFault[] => [
  {kind: 'clog', target: named(member), durationUs},
  {kind: 'reset-connections', target: named(member), durationUs: 0, when: {afterUs: durationUs - 1}},
];

export class Script {
  readonly steps: Step[] = [];
  readonly faults: Fault[] = [];
  readonly members: readonly string[];
  readonly random: Random;
  /** The member that the steps have made the leader last. */
  leader: string;

  constructor(members: readonly string[], random: Random) {
    this.members = members;
    this.random = random;
    this.leader = random.pick(members);
    this.lead(this.leader);
  }

  add(...steps: readonly Step[]): void {
    this.steps.push(...steps);
  }

  /** The faults begin with the first of the steps. `name` says in the plan what they are for. */
  addWith(name: string, faults: readonly StepFault[], ...[first, ...rest]: readonly Step[]): void {
    const label = `${name}-${this.steps.length}`;
    this.add({...must(first, 'faults begin with a step'), label}, ...rest);
    for (const fault of faults) this.faults.push({...fault, atUs: 0, when: {...fault.when, label}});
  }

  /** A drawn member, but none of these. */
  other(...excluded: readonly string[]): string {
    return this.random.pick(this.members.filter((member) => !excluded.includes(member)));
  }

  lead(member: string): void {
    this.add({kind: 'move-leader', to: member});
    this.leader = member;
  }

  /** A member that has just started leads. One that has sent a snapshot keeps its whole log for 30 s, so no follower would need the next one. */
  renewLeader(): void {
    const member = this.other(this.leader);
    this.add({kind: 'kill', member}, {kind: 'start', member}, wait(RETURN_US));
    this.lead(member);
  }

  /** The member is down while the others write. It needs a snapshot when it starts. */
  leaveBehind(member: string): void {
    this.add({kind: 'kill', member}, ...burst(this.leader));
  }

  /** The member must catch up, answer for the past, and lead. So the next writes are its own. */
  examine(member: string): void {
    this.add({kind: 'read-history', member});
    this.lead(member);
  }
}
