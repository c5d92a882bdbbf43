// scenarios/operations/chain-steps.ts: the links of a chain. A member that has rebuilt its state wrongly often does no harm until it leads, sends a
// snapshot, starts again or serves old revisions. These steps make it do all of that at once.
import type {Random} from '../../base/random.ts';
import type {Step} from '../../cluster/steps/steps.ts';

/** Clients write more in this time than the log of the leader keeps. */
const AWAY_US = 1_000_000;
/** Enough for a few requests of each client. */
const LEADS_US = 300_000;

export const wait = (us: number): Step => ({kind: 'wait', us});

/** The member answers for the past, and becomes the leader. So it sends the snapshot to the next one that was away. */
export const leadSteps = (member: string): Step[] => [
  {kind: 'read-history', member},
  {kind: 'move-leader', to: member},
  wait(LEADS_US),
];

/** A member that stops in order waits 7 s for open streams. Clients pause for that time, which would cost more than the rest of a link. */
const stepsOf = (kind: 'defragment' | 'stop' | 'kill' | 'start', member: string): Step[] =>
  kind === 'stop'
    ? [
        {kind: 'traffic', flow: 'pause'},
        {kind, member},
        {kind: 'traffic', flow: 'resume'},
      ]
    : [{kind, member}];

/** The ways in which a member rebuilds its state from its own files. */
const REBUILDS: readonly (readonly Parameters<typeof stepsOf>[0][])[] = [
  ['kill', 'start'],
  ['stop', 'start'],
  ['defragment'],
  ['defragment', 'kill', 'start'],
];

/** The member rebuilds its state from what it has stored, and leads with that. */
export const againSteps = (member: string, random: Random): Step[] => [
  ...random.pick(REBUILDS).flatMap((kind) => stepsOf(kind, member)),
  ...leadSteps(member),
];

export interface Absence {
  readonly how: 'stop' | 'kill';
  /** What the operator changes while the member is away. Clients change keys, leases and users all the time. */
  readonly meanwhile?: readonly Step[];
  /** The same, after the clients' time: changes that keep them from writing, or the leader from cutting its log. */
  readonly last?: readonly Step[];
}

/** The member is down until it needs a snapshot, and then leads. */
export const absenceSteps = (member: string, {how, meanwhile = [], last = []}: Absence): Step[] => [
  ...stepsOf(how, member),
  ...meanwhile,
  wait(AWAY_US),
  ...last,
  {kind: 'start', member},
  ...leadSteps(member),
];
