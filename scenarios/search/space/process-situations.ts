// scenarios/search/space/process-situations.ts: situations that only a real process has: its files cannot be read, it has
// no descriptors, its log is blocked, or its start or its exit takes time.

import {SECOND_US} from '../../../base/time-units.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {NAMES} from '../../../history/etcd-symbols.ts';
import {burst, call, read, sleep, USUAL_KEYS} from './calls.ts';
import {drawFault} from './faults.ts';
import {anyScale, oneIn} from './odds.ts';
import type {Episode, Scene} from './scene.ts';
import {RETURN_US} from './script.ts';
import {LEADER, later, named, sent} from './targets.ts';
import {sessions, volley} from './volleys.ts';

const isolation = (member: string, durationUs: number): Fault => ({
  kind: 'partition',
  atUs: 0,
  durationUs,
  target: named(member),
  shape: 'isolate',
  clientsToo: false,
  loses: true,
});

/** Reads of one kind of file fail, at once or only after some, while the member does all work that reads files. */
export function failingReads(scene: Scene): Episode {
  const {random} = scene;
  const member = named(scene.member());
  const lengthUs = 300_000;
  const file = random.pick(['db', 'db', 'db', 'wal', 'snap'] as const);
  const fault: Fault = {
    kind: 'disk-error',
    atUs: 0,
    durationUs: lengthUs,
    target: member,
    file,
    call: 'read',
    oneIn: random.pick([1, 1, 3]),
  };
  const works = ['Snapshot', 'Defragment', 'Hash', 'Status'].map((method) => call(`Maintenance/${method}`));
  // A member reads its log and its snapshots only when it starts.
  const start: Fault[] = file === 'db' ? [] : [{kind: 'kill', atUs: 1_000, durationUs: 1_000, target: member}];
  const moves = [fault, ...start, sent(2_000, member, [...random.shuffle(works), ...scene.calls(2)])];
  return {moves, lengthUs: lengthUs + RETURN_US};
}

/** Peers and clients connect again while the member can accept none of them. */
export function noDescriptors(scene: Scene): Episode {
  const {random} = scene;
  const member = named(scene.member());
  const lengthUs = anyScale(random, 50_000, 200_000);
  const faults: Fault[] = [
    {kind: 'no-descriptors', atUs: 0, durationUs: lengthUs, target: member},
    {kind: 'reset-connections', atUs: 1_000, durationUs: 0, target: member},
  ];
  return {moves: [...faults, sent(2_000, member, scene.calls(3))], lengthUs: lengthUs + RETURN_US};
}

/**
 * A member logs what is slow, so the leader is slow for a moment. The run's own requests and faults come last, because
 * whatever logs first stops, and many of them stop the whole member.
 */
export function blockedLog(scene: Scene): Episode {
  const {random, electionUs} = scene;
  const member = scene.member();
  const quietUs = 2 * SECOND_US;
  const lengthUs = quietUs + 400_000;
  const slowUs = random.between(electionUs / 2, (4 * electionUs) / 5);
  const delay = {...drawFault(random.pick(['clog', 'clog', 'pause']), LEADER, scene, slowUs), atUs: 150_000};
  const company = later(
    random.between(quietUs, lengthUs),
    oneIn(random, 2) ? volley(scene, named(member)) : sessions(scene, 8).moves,
  );
  const block: Fault = {kind: 'block-log', atUs: 0, durationUs: lengthUs, target: named(member)};
  return {moves: [block, delay, ...company], lengthUs: lengthUs + RETURN_US};
}

const LOOK_EVERY_US = 150_000;

/** What monitoring asks of a member, whatever its state is. */
const LOOKS: readonly PlannedCall[] = [
  call('Maintenance/Status'),
  call('Maintenance/HashKV'),
  call('Cluster/MemberList'),
  call('Lease/LeaseLeases'),
  call('KV/Range', {...USUAL_KEYS, serializable: true}),
  {op: 'http', path: '/health'},
  {op: 'http', path: '/metrics'},
];

/** A removed member stops its server first, and serves its listeners until it exits. It may learn of its removal only from its peers. */
export function slowExit(scene: Scene): Episode {
  const {random, script} = scene;
  const member = script.other(script.leader);
  const delayUs = 4 * LOOK_EVERY_US;
  const stall: Fault = {
    kind: 'function',
    atUs: 0,
    durationUs: 5 * SECOND_US,
    target: named(member),
    name: NAMES.exit,
    how: 'stall',
    afterHits: 1,
    delayUs,
    oneIn: 1,
    pick: 0,
  };
  const looks = Array.from({length: 12}, () => [
    sleep(LOOK_EVERY_US),
    ...random.shuffle(LOOKS).slice(0, 2),
    ...scene.calls(1),
  ]);
  const unawaited = looks.flat().map((one) => (one.op === 'call' ? {...one, detached: true as const} : one));
  script.add(stall, sent(0, named(member), unawaited), ...(oneIn(random, 3) ? [] : [isolation(member, 300_000)]));
  script.wait(10_000);
  script.step({kind: 'remove', member});
  return {moves: [], lengthUs: RETURN_US};
}

/** The member is told to stop while it starts, and perhaps cannot become ready. */
export function earlyShutdown(scene: Scene): Episode {
  const {random, script} = scene;
  const member = script.other(script.leader);
  const startUs = anyScale(random, 2_000, 256_000);
  script.step({kind: 'kill', member});
  if (script.voterCount > 1 && oneIn(random, 2)) script.add(isolation(member, 2 * startUs));
  script.step({kind: 'start', member}, {kind: 'wait', us: startUs}, {kind: 'stop', member}, {kind: 'start', member});
  return {moves: [], lengthUs: RETURN_US};
}

/**
 * A follower gets two changes of the voters in one message, and loses power while it stores them. The commit index comes
 * last in that write, so the entries can outlast it.
 * The leader and the new members are gone when the follower returns, so nobody tells it the commit index. etcd-io/raft#558.
 */
export function tornChanges(scene: Scene): Episode {
  const {random, script, electionUs} = scene;
  const member = script.other(script.leader);
  const leader = script.other(member);
  script.lead(leader);
  script.step({kind: 'kill', member});
  const gone = [leader];
  for (let count = 0; count < 2; count++) {
    const joining = script.newName;
    gone.push(joining);
    script.step(
      {kind: 'add', member: joining, release: script.release, learner: false},
      {kind: 'start', member: joining},
    );
  }
  script.add(sent(0, named(leader), [burst(random, 2, reference({$: 'repeat', text: 't', count: 4_000})), read()]));
  script.wait(RETURN_US);
  const cutUs = 3 * RETURN_US;
  script.add(
    {
      kind: 'power-off-before-fsync',
      atUs: 0,
      durationUs: cutUs,
      target: named(member),
      file: 'wal',
      // The first writes are the head of a spare segment, and a new term if there is one.
      afterWrites: random.pick([2, 3, 3, 3]),
    },
    {kind: 'kill', atUs: cutUs - RETURN_US / 5, durationUs: 3 * electionUs, target: named(...gone)},
  );
  script.step({kind: 'start', member});
  return {moves: [], lengthUs: cutUs + 4 * electionUs};
}
