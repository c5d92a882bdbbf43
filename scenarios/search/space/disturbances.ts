// scenarios/search/space/disturbances.ts: the situations of raft that need faults at certain times.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Fault, Target} from '../../../cluster/control/faults/fault-schema.ts';
import type {AwaitedState} from '../../../cluster/evidence/awaited-states.ts';
import {read, write} from './calls.ts';
import {drawFault} from './faults.ts';
import {anyScale, oneIn} from './odds.ts';
import {anyMember, type Episode, type Scene} from './scene.ts';
import {ALL, LEADER, later, named, SAME, sent} from './targets.ts';
import {volley} from './volleys.ts';

const NEXT_LEADER: Target = {who: 'next-leader'};

const isolation = (target: Target, atUs: number, durationUs: number): Fault => ({
  kind: 'partition',
  atUs,
  durationUs,
  target,
  shape: 'isolate',
  clientsToo: false,
});

/** From a blink to longer than the five seconds after which peers give up a stream. etcd: ConnReadTimeout. */
export function anyDuration({random}: Pick<Scene, 'random'>): number {
  const [min = 0, max = 0] = random.pick([
    [1_000, 300_000],
    [300_000, 3 * SECOND_US],
    [3 * SECOND_US, 8 * SECOND_US],
  ]);
  return random.between(min, max);
}

/** The next fault often begins before this one has ended. */
export function oneFault(scene: Scene): Episode {
  const {random, electionUs} = scene;
  const fault = scene.fault(random.pick(scene.targets), anyDuration(scene));
  const atUs = random.below(2 * electionUs);
  return {moves: fault === undefined ? [] : [{...fault, atUs}], lengthUs: atUs + random.below(2 * electionUs)};
}

const STATES: readonly AwaitedState[] = [
  'snapshot-sent',
  'snapshot-received',
  'conf-change-appended',
  'voted-late',
  'elected',
  'compacting',
];

/** A fault waits until a member is in the middle of rare work. */
export function faultInState(scene: Scene): Episode {
  const {random} = scene;
  const fault = scene.fault(SAME);
  const when = {state: random.pick(STATES), afterUs: anyScale(random, 100, 51_200)};
  return {moves: fault === undefined ? [] : [{...fault, when}], lengthUs: 1_000};
}

/**
 * The leader is cut off with the writes that it still accepts, until before, during or after an election. Its successor
 * is killed soon after that. The old leader returns, and competes with members whose logs are shorter but newer.
 */
export function lostSuccessor({random, electionUs}: Scene): Episode {
  const lasting = (): number => random.between(electionUs, 3 * electionUs);
  const atUs = random.below(electionUs);
  const kill: Fault = {kind: 'kill', atUs: atUs + 1_000, durationUs: lasting(), target: NEXT_LEADER};
  return {moves: [isolation(LEADER, atUs, lasting()), kill], lengthUs: 4 * electionUs};
}

/** The leader and then its successor fail so briefly that each returns while the others are electing, or soon after. */
export function quickElections({random, electionUs}: Scene): Episode {
  const unseat = (target: Target, atUs: number): Fault => {
    const durationUs = random.between(electionUs / 2, (13 * electionUs) / 10);
    const lasting = {atUs, durationUs, target};
    return random.pick<Fault>([
      isolation(target, atUs, durationUs),
      {kind: 'partition', ...lasting, shape: 'one-way-out', clientsToo: false},
      {kind: 'kill', ...lasting},
      {kind: 'pause', ...lasting},
    ]);
  };
  return {moves: [unseat(LEADER, electionUs), unseat(NEXT_LEADER, electionUs + 1_000)], lengthUs: 2 * electionUs};
}

/**
 * No member reaches another one for about an election timeout. The leader still accepts writes. If it is elected again,
 * it replicates them in its new term: only an entry of that term may commit them.
 */
export function totalPartition({random, electionUs}: Scene): Episode {
  const atUs = random.between(electionUs / 2, 2 * electionUs);
  const durationUs = random.between((3 * electionUs) / 10, (25 * electionUs) / 10);
  return {moves: [isolation(ALL, atUs, durationUs)], lengthUs: atUs + durationUs};
}

/** One raft message is late, by less or more than the times after which members repeat or give up. */
export function lateMessage(scene: Scene): Episode {
  const {random, electionUs} = scene;
  const durationUs = anyScale(random, electionUs / 4, 4 * electionUs);
  const held = drawFault('hold-message', oneIn(random, 2) ? ALL : anyMember(scene), scene, durationUs);
  const during = later(random.below(durationUs), volley(scene, anyMember(scene)));
  // Reads wait in every member meanwhile, and writes give them something to miss.
  const times = [100, ...Array.from({length: random.between(2, 5)}, () => random.below(durationUs))];
  const requests = times.flatMap((atUs) => [
    sent(atUs, named(scene.script.other()), [write(random)]),
    sent(atUs + anyScale(random, 500, 64_000), ALL, [read()]),
  ]);
  return {moves: [held, ...during, ...requests], lengthUs: durationUs};
}

/**
 * Followers miss the last entries of a leader, and slow links let several members campaign in one term. A member learns the term from a
 * candidate that it rejects, and then votes for another one: its vote changes, but its term does not. Raft thesis 3.8.
 */
export function lateVotes({random, electionUs}: Scene): Episode {
  const [atUs, durationUs] = [2 * electionUs, 4 * electionUs];
  const latencyUs = random.between(electionUs / 5, (3 * electionUs) / 5);
  const faults: Fault[] = [
    {kind: 'kill', atUs, durationUs: 100_000, target: {who: 'followers', count: 2}},
    {kind: 'kill', atUs: atUs + 90_000, durationUs, target: LEADER},
    {kind: 'bad-link', atUs: atUs + 100_000, durationUs, target: ALL, latencyUs, lossOneIn: 0},
  ];
  return {moves: faults, lengthUs: 2 * durationUs};
}

/**
 * The leader does not hear that its followers have stored more than one message holds. It sends the entries again, and commits them with
 * one follower. The other then gets a commit index beyond the entries of the message. Raft thesis figure 3.1, AppendEntries, step 5.
 */
export function repeatedAppends({script, electionUs}: Scene): Episode {
  const atUs = 2 * electionUs;
  const moves: Fault[] = [
    // The writes of all clients wait for the leader.
    {kind: 'pause', atUs: atUs - 700_000, durationUs: 701_000, target: LEADER},
    {kind: 'partition', atUs, durationUs: 110_000, target: LEADER, shape: 'one-way-in', clientsToo: false},
    {kind: 'power-off', atUs: atUs + 100_000, durationUs: SECOND_US, target: named(script.other())},
    {kind: 'reset-connections', atUs: atUs + 105_000, durationUs: 0, target: LEADER},
  ];
  return {moves, lengthUs: 2 * atUs};
}

/** Linux gives up a connection after about 15 minutes without an acknowledgement: tcp_retries2. */
export function longPartition({random}: Scene): Episode {
  const durationUs = 920 * SECOND_US;
  const target = random.pick<Target>([LEADER, {who: 'followers', count: 1}]);
  return {
    moves: [{kind: 'partition', atUs: 2 * SECOND_US, durationUs, target, shape: 'isolate', clientsToo: true}],
    lengthUs: durationUs,
  };
}
