// scenarios/search/space/losses.ts: what a member sends by itself is lost while the leader stays: proposals, snapshots, entries. It must send them again.
// A new leader would hide a mistake, because it begins all of that afresh.
import type {Random} from '../../../base/random.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {send, wait} from './moves.ts';
import type {Scene} from './scene.ts';
import type {Script} from './script.ts';
import {STATES} from './states.ts';
import {named} from './targets.ts';
import {Visit} from './visit.ts';

/** The lease of the step `send` expires after 2 s, and the leader notices that within 500 ms. A transfer lasts for an election timeout. */
const BEFORE_TRANSFER_US = 1_800_000;
const TRANSFER_US = 1_200_000;
/** Members repeat a proposal after the request timeout of 7 s. The check of leases allows 9 s after the last start. */
const REPEAT_US = 9_500_000;
/** etcd: maxInflightMsgs is 512. */
const WINDOW_WRITES = 530;
const WINDOW_US = 2_500_000;
/** A small snapshot is stored after this time. */
const TRANSIT_US = 5_000;
const ACCIDENT_US = 100_000;

/** A leader drops all proposals during a transfer: here the revocation of a lease, the attributes of a member that starts, and requests. */
function dropProposals(script: Script): void {
  const {leader} = script;
  const target = script.other(leader);
  const starting = script.other(leader, target);
  script.step(
    send('lease', script.other()),
    wait(BEFORE_TRANSFER_US),
    {kind: 'kill', member: target},
    send('move-leader', leader, {to: target, us: TRANSFER_US}),
    wait(50_000),
    ...(['put', 'compact', 'update-member'] as const).map((action) => send(action, script.other(target))),
    wait(50_000),
    {kind: 'kill', member: starting},
    {kind: 'start', member: starting},
    wait(TRANSFER_US),
    {kind: 'start', member: target},
    // Without clients, waiting costs little.
    {kind: 'traffic', flow: 'pause'},
    wait(REPEAT_US),
    {kind: 'traffic', flow: 'resume'},
    {kind: 'read-history', member: leader},
  );
  script.examine(starting);
}

/** What can happen to the receiver when a snapshot is on its way. */
const ACCIDENTS: readonly ((target: Fault['target'], random: Random) => Fault)[] = [
  (target, random) => ({kind: 'reset-connections', atUs: 0, target, durationUs: 0, when: inTransit(random)}),
  (target, random) => ({kind: 'kill', atUs: 0, target, durationUs: ACCIDENT_US, when: inTransit(random)}),
  (target, random) => {
    const call = random.pick(['open', 'write', 'fsync', 'rename'] as const);
    const when = {state: 'snapshot-sent'} as const;
    return {kind: 'disk-error', atUs: 0, target, durationUs: ACCIDENT_US, file: 'snap.db', call, oneIn: 1, when};
  },
];

const inTransit = (random: Random) => ({state: 'snapshot-sent', afterUs: random.below(TRANSIT_US)}) as const;

function loseSnapshots(script: Script): void {
  for (const accidentOf of script.random.shuffle(ACCIDENTS)) {
    script.leadWithShortLog();
    const member = script.other(script.leader);
    new Visit(script, STATES['snapshot after a crash'], member)
      .enter()
      .leave(() => script.add(accidentOf(named(member), script.random)));
    script.step({kind: 'read-history', member});
  }
}

/** A follower acknowledges nothing, until the leader has sent all that it may, and has compacted the entries after these. */
function fillWindow(script: Script): void {
  script.leadWithShortLog();
  const {leader} = script;
  const member = script.other(leader);
  script.add({kind: 'power-off', atUs: 0, target: named(member), durationUs: WINDOW_US});
  script.step(send('put', leader, {count: WINDOW_WRITES}), wait(WINDOW_US));
  script.snapshotSenders.add(leader);
  script.examine(member);
}

export function loseMessages({script}: Scene): void {
  script.lead(script.leader);
  for (const part of script.random.shuffle([dropProposals, loseSnapshots, fillWindow])) part(script);
}
