// scenarios/search/space/failpoints.ts: the situations in which a member is led to a failpoint, and crashes or waits there.
import {must} from '../../../base/assert.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR, type FailpointName} from '../../../server-core/release/failpoints.ts';
import {atFailpoint, drawFault} from './faults.ts';
import {send, wait} from './moves.ts';
import {oneIn} from './odds.ts';
import {PROCEDURES} from './procedures.ts';
import type {Episode, Scene, Situation} from './scene.ts';
import type {Script} from './script.ts';
import {RETURN_US} from './script.ts';
import {STATES} from './states.ts';
import {ALL, LEADER, named} from './targets.ts';
import {Visit} from './visit.ts';
import {crowd} from './volleys.ts';
import {WORKS} from './works.ts';

/** A member reaches the failpoints of a situation within this time. After a crash there, it is down for the rest of it. */
const REACH_US = 250_000;

type Action = Pick<Extract<Fault, {kind: 'failpoint'}>, 'how' | 'delayUs'>;

/** The first situation that leads to the failpoint. Undefined: none does. */
const situationAt = (name: FailpointName): Situation | undefined =>
  [...Object.values<Situation>({...STATES, ...WORKS}), PROCEDURES['new peer URL']].find(({failpoints}) =>
    failpoints?.test(name),
  );

/** A member crashes, waits or returns an error at any failpoint. Steady clients take some time to lead there. */
export function anyFailpoint(scene: Scene): Episode {
  const {random, script, electionUs} = scene;
  const isReached = (situation?: Situation): boolean =>
    situation !== undefined && situation.needs?.includes('operator') !== true;
  const name = random.pick(FAILPOINT_NAMES.filter((one) => isReached(situationAt(one))));
  const situation = must(situationAt(name), 'the failpoint has a situation');
  const member = script.other();
  const lengthUs = 3 * electionUs;
  const drawn: Fault = {
    ...drawFault('failpoint', situation.role === 'leader' ? LEADER : named(member), scene),
    durationUs: lengthUs,
  };
  new Visit(script, situation, member).enter().leave(() => script.add(atFailpoint(drawn, name, random)));
  return {moves: [], lengthUs};
}

/** The fault begins just before the member reaches the failpoints of the situation. Returns the member. */
function meet(
  script: Script,
  situation: Situation,
  faultAt: (place: Pick<Fault, 'atUs' | 'durationUs' | 'target'>) => Fault,
  isOfLeader = false,
): string {
  const {role = isOfLeader ? 'leader' : 'follower', needs = []} = situation;
  const durationUs = needs.includes('snapshots') ? 2 * REACH_US : REACH_US;
  if (needs.includes('snapshots')) script.leadWithShortLog();
  const member = role === 'leader' ? script.leader : script.other(script.leader);
  new Visit(script, situation, member)
    .enter()
    .leave(() => script.add(faultAt({atUs: 0, durationUs, target: named(member)})));
  // A client that comes before the member listens again waits for a second.
  script.wait(durationUs + 50_000);
  return member;
}

function reach(script: Script, name: FailpointName, action: Action, isOfLeader: boolean): string {
  const situation = must(situationAt(name), 'a situation leads to the failpoint');
  return meet(script, situation, (place) => ({kind: 'failpoint', ...place, name, ...action, afterHits: 1}), isOfLeader);
}

/** Mostly a follower crashes, which costs no election. */
export function crashAt(script: Script, name: FailpointName, how: 'kill' | 'power-off' | 'error' = 'kill'): void {
  const isOfLeader = name.includes('Leader') || (!name.includes('Follower') && script.random.below(6) === 0);
  script.examine(reach(script, name, {how}, isOfLeader), 1);
}

export function crashAtEach({script, random}: Scene): void {
  script.lead(script.leader);
  for (const name of random.shuffle(FAILPOINT_NAMES))
    if (situationAt(name) !== undefined) crashAt(script, name, random.pick(['kill', 'power-off'] as const));
  // Errors come last, because older releases have known bugs there, which end the run.
  const call = random.pick(['open', 'write', 'fsync', 'rename'] as const);
  script.examine(
    meet(script, WORKS.defragmentation, (place) => ({kind: 'disk-error', ...place, file: 'db', call, oneIn: 1})),
  );
  for (const name of random.shuffle(FAILPOINTS_WITH_ERROR)) {
    crashAt(script, name, 'error');
    script.step({kind: 'defragment', member: script.leader});
  }
}

/** The kinds of work in which a member is held. */
const HOLDS = [
  /^compact.*CommitBatch/,
  /^defragBefore/,
  /EntryNormal/,
  /^(before|after)Commit/,
  /Save$|^wal/,
  /WALSaveSnap/,
  /Watch/,
  /AfterSaveSnap|OpenSnapshot/,
];
/** All that overtakes the work fits into this time. */
const HOLD_US = 1_200_000;
const TRANSFER_US = 40_000;

/** While it is held, a follower gets two new leaders and a snapshot, or a leader must send one. Requests follow, and perhaps SIGTERM. */
function overtake(scene: Scene, places: RegExp, isOfLeader: boolean): void {
  const {script, random} = scene;
  const name = random.pick(FAILPOINT_NAMES.filter((one) => places.test(one)));
  script.leadWithShortLog();
  const member = reach(script, name, {how: 'delay', delayUs: HOLD_US}, isOfLeader);
  const {leader} = script;
  const peer = script.other(member, leader);
  const transfer = (from: string, to: string): void =>
    script.step(send('move-leader', from, {to, us: 2 * TRANSFER_US}), wait(TRANSFER_US));
  // These come first, because at a snapshot, raft waits for the entries before it.
  if (member !== leader) {
    transfer(leader, peer);
    transfer(peer, leader);
  }
  if (!oneIn(random, 3)) {
    new Visit(script, STATES['snapshot after a partition'], member === leader ? peer : member).enter().leave();
    script.wait(RETURN_US);
  }
  script.add(...crowd(scene, named(member)), ...crowd(scene, named(member)));
  script.wait(RETURN_US);
  if (member === leader || oneIn(random, 4)) script.step({kind: 'restart', member});
  script.examine(member, 1);
}

export function overtakeEach(scene: Scene): void {
  for (const isOfLeader of [false, true])
    for (const places of scene.random.shuffle(HOLDS)) overtake(scene, places, isOfLeader);
}

/** All members wait at these failpoints, for a time between two limits. */
const SLOW_PLACES: readonly (readonly [FailpointName, number, number])[] = [
  ['beforeSendWatchResponse', 5_000, 10_000],
  ['beforeLookupWhenLeaseTimeToLive', 400_000, 700_000],
  ['beforeLookupWhenForwardLeaseTimeToLive', 400_000, 700_000],
  ['compactBeforeCommitBatch', 10_000, 100_000],
];

/** It lasts while the next situations come. */
export function slowPlaces({script, random}: Scene): void {
  const slow = {
    kind: 'failpoint',
    atUs: 0,
    durationUs: 8 * SECOND_US,
    target: ALL,
    how: 'delay',
    afterHits: 1,
  } as const;
  for (const [name, min, max] of SLOW_PLACES) script.add({...slow, name, delayUs: random.between(min, max)});
}
