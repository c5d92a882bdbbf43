// scenarios/audit/last-tests/silent-peer.ts: a leader stops without closing any connection. etcd's own timeouts bound how long a
// follower goes on waiting for it.

import type {Fiber} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {requestTimeoutUs} from '../../../cluster/setup/waits.ts';
import {finding} from '../../../history/findings/finding.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';
import {callTo, type Rpc} from '../calls.ts';

/** etcd: DefaultConnReadTimeout in rafthttp. */
const PEER_TIMEOUT_US = 5 * SECOND_US;
const LEASE = '0000065dd0837003';
const ACTIVE_PEER = /^etcd_network_active_peers\{.*\} 1$/gm;

/** A follower hands each of these to its leader, in four different ways. */
const CALLS: readonly (readonly [Rpc, object])[] = [
  ['KV/Put', {key: 'etcdsim/silent'}],
  ['KV/Range', {key: 'etcdsim/silent'}],
  ['Lease/LeaseTimeToLive', {id: LEASE}],
  ['Lease/LeaseKeepAlive', {id: LEASE}],
];

function* activePeersOf(auditor: AuditorAfterRun, member: string): Fiber<number> {
  return (yield* auditor.awaitPage(member, '/metrics')).body.match(ACTIVE_PEER)?.length ?? 0;
}

export function* silenceLeader(auditor: AuditorAfterRun): Fiber<void> {
  const {members, waits} = auditor.site;
  const leader = members.leader()?.name;
  const member = auditor.cluster.running().find((name) => name !== leader);
  if (leader === undefined || member === undefined) throw new Untestable('the cluster has no follower');
  const report = (reaction: string, limitUs: number): void =>
    auditor.report(finding('reaction-late', {member, reaction, limitUs}));
  yield* auditor.ask('Lease/LeaseGrant', {id: LEASE, ttl: 600}, {member});
  yield* auditor.ask('KV/Range', {key: 'etcdsim/silent'}, {member});
  const activeCount = yield* activePeersOf(auditor, member);
  const resume = members.pause(leader);
  // A call may be repeated once at the next leader, whose election can take several rounds.
  const limitUs = 2 * requestTimeoutUs(waits.electionUs) + 2 * waits.leaderlessUs;
  const calls = CALLS.map(([rpc, request]) =>
    auditor.beside(
      (function* (): Fiber<void> {
        const sinceUs = auditor.nowUs;
        yield* auditor.attempt({...callTo(rpc, request), timeoutUs: limitUs}, {member});
        if (auditor.nowUs - sinceUs >= limitUs) report(`the end of ${rpc}`, limitUs);
      })(),
    ),
  );
  const noticeUs = PEER_TIMEOUT_US + SECOND_US;
  yield* auditor.sleep(noticeUs);
  if (activeCount > 0 && (yield* activePeersOf(auditor, member)) >= activeCount) report('an inactive peer', noticeUs);
  for (const ended of calls) yield* ended();
  resume();
}
