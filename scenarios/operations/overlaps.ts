// scenarios/operations/overlaps.ts: a member is held in the middle of each kind of work, and other events overtake that work: requests, two
// changes of the leader, a snapshot, SIGTERM. The hold makes the overlap certain; seeds vary the members, the place of the hold and the order.
import {must} from '../../base/assert.ts';
import {FAILPOINT_NAMES} from '../../server-core/release/failpoints.ts';
import {RETURN_US} from '../search/space/calm.ts';
import type {Script} from '../search/space/script.ts';
import {situationAt} from '../search/space/situations.ts';
import {STATES} from '../search/space/states.ts';
import {Visit} from '../search/space/visit.ts';
import {examine, meet, send, wait} from './chain-steps.ts';

/** All events fit into this time. */
const HOLD_US = 1_200_000;
const TRANSFER_US = 40_000;
const REQUEST_US = 10_000;
const IMPATIENT_US = 100_000;

/** Each kind of work is held at one of its failpoints. */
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

const REQUESTS = [
  'put',
  'get',
  'watch',
  'compact',
  'defragment',
  'snapshot',
  'hash',
  'lease',
  'update-member',
] as const;

function hold(script: Script, places: RegExp, isOfLeader: boolean): string {
  const name = script.random.pick(FAILPOINT_NAMES.filter((one) => places.test(one)));
  const situation = must(situationAt(name), 'a situation leads to the failpoint');
  script.leadWithShortLog();
  return meet(
    script,
    situation,
    (place) => ({kind: 'failpoint', ...place, name, how: 'delay', delayUs: HOLD_US, afterHits: 1}),
    isOfLeader,
  );
}

function needSnapshot(script: Script, member: string): void {
  new Visit(script, STATES['snapshot after a partition'], member).enter().leave();
  script.wait(RETURN_US);
}

/** A follower finishes its work after all events, and answers the requests that have waited. Some clients cancel theirs. */
function overtake(script: Script, places: RegExp): void {
  const member = hold(script, places, false);
  const {random, leader} = script;
  const peer = script.other(member, leader);
  // These come first, because at a snapshot and at a change of members, raft waits for the entries before it.
  script.step(send('move-leader', leader, {to: peer, us: IMPATIENT_US}), wait(TRANSFER_US));
  script.step(send('move-leader', peer, {to: leader, us: IMPATIENT_US}), wait(TRANSFER_US));
  if (random.below(2) === 0) needSnapshot(script, member);
  for (const action of random.shuffle(REQUESTS))
    script.step(
      send(action, member, random.below(4) === 0 ? {us: random.between(REQUEST_US, IMPATIENT_US)} : {}),
      wait(REQUEST_US),
    );
  examine(script, member, 1);
}

/** The member must send a snapshot if it leads, and is stopped before its work is finished. */
function interrupt(script: Script, places: RegExp): void {
  const member = hold(script, places, true);
  if (member === script.leader) needSnapshot(script, script.other(member));
  script.step({kind: 'restart', member});
  examine(script, member, 1);
}

export function overlapWork(script: Script): void {
  const interrupted = script.random.shuffle(HOLDS);
  for (const [index, places] of script.random.shuffle(HOLDS).entries()) {
    overtake(script, places);
    interrupt(script, interrupted[index] ?? places);
  }
}
