// scenarios/audit/lone-member.ts: a member whose peers are all down. It must say that it has no leader, which load balancers and clients that
// require one rely on. A read that skips its round of raft is nearly always right, so a history seldom shows it; here it shows each time.
// And SIGTERM must end the member, also while it waits for its cluster after a start.
// Raft thesis 6.2; etcd documentation: "etcd API guarantees" and "Failure modes".

import {after, type Fiber} from '../../base/env/fiber.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import {isWithoutAnswer} from '../../cluster/probes/processes/unanswered.ts';
import {requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import {finding} from '../../history/findings/finding.ts';
import type {Call, CallResult} from '../../server-core/client/client.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {membershipBehaviours} from '../../server-core/membership/behaviours.ts';
import {type Auditor, RETRY_US} from './auditor.ts';
import {AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {callTo} from './calls.ts';
import {expectEqual} from './expect.ts';
import {shutDown} from './shutdown.ts';

const KEY = 'etcdsim/quorum';
/** A member that answers by itself has done so by then. */
const ANSWER_US = 100_000;

const LINEARIZABLE = {kind: 'range', request: rangeRequest(KEY)};
const SERIALIZABLE = {kind: 'range', request: rangeRequest(KEY, {serializable: true})};

/** By their names in a finding. */
type Calls = Readonly<Record<string, Call>>;

function callsThatNeedQuorum(release: string): Calls {
  const hasStream = isServed(release, '/etcdserverpb.KV/RangeStream');
  const {listsLinearizably} = membershipBehaviours(release);
  return {
    'a linearizable Range': callTo('KV/Range', {key: KEY}),
    'a linearizable Range that only counts': callTo('KV/Range', {key: KEY, countOnly: true}),
    'a Txn with a linearizable Range': callTo('KV/Txn', {success: [SERIALIZABLE, LINEARIZABLE]}),
    'a Txn with a linearizable Range for its failure': callTo('KV/Txn', {
      success: [SERIALIZABLE],
      failure: [LINEARIZABLE],
    }),
    'a LeaseTimeToLive': callTo('Lease/LeaseTimeToLive', {id: '0000000000000001'}),
    'a call that requires a leader': {...callTo('KV/Range', SERIALIZABLE.request), requiresLeader: true},
    ...(hasStream && {'a linearizable RangeStream': callTo('KV/RangeStream', {key: KEY})}),
    ...(listsLinearizably && {'a linearizable MemberList': callTo('Cluster/MemberList', {linearizable: true})}),
  };
}

const LOCAL_CALLS: Calls = {
  'a serializable Range': callTo('KV/Range', SERIALIZABLE.request),
  'a Txn with only serializable Ranges': callTo('KV/Txn', {success: [SERIALIZABLE], failure: [SERIALIZABLE]}),
  'a MemberList that is not linearizable': callTo('Cluster/MemberList'),
};

/** Sends requests to one member after it has noticed that all others are down. A single member has no such state. */
export function* withoutQuorum(
  auditor: Auditor,
  requests: (member: string) => Fiber<void>,
  member = auditor.memberFor('alone'),
): Fiber<void> {
  const {running, settings} = auditor.cluster;
  const others = running().filter((name) => name !== member);
  if (others.length === 0) return;
  yield* auditor.without(others, function* () {
    // A follower campaigns within two election timeouts, and a leader notices within two that it has no quorum.
    if (!(auditor instanceof AuditorAfterRun)) yield* auditor.sleep(3 * settings.electionUs + settings.delayUsMax);
    else if (yield* keepsLeader(auditor, member))
      return auditor.report(finding('answered-without-quorum', {member, call: 'a Status that names a leader'}));
    yield* requests(member);
  });
}

/** The links and disks of a run can be slow, and its tokens short, so this looks often and for the whole patience. */
function* keepsLeader(auditor: Auditor, member: string): Fiber<boolean> {
  const {patienceUs} = auditor.cluster.waits;
  for (const late = after(auditor.env.clock, patienceUs); !late.ready();) {
    yield* auditor.sleep(RETRY_US);
    const status = yield* auditor.attempt({...callTo('Maintenance/Status'), timeoutUs: patienceUs}, {member});
    if (status.kind === 'error') throw new Untestable(status.message);
    if ((status.response as StatusResponse).leader === NO_MEMBER) return false;
  }
  return true;
}

/** Sends all at once, and returns the first whose result is wrong. */
function* firstWrong(
  auditor: Auditor,
  member: string,
  {calls, timeoutUs}: {readonly calls: Calls; readonly timeoutUs: number},
  isWrong: (result: CallResult) => boolean,
): Fiber<string | undefined> {
  const wrong = new Set<string>();
  function* send(name: string, call: Call): Fiber<void> {
    if (isWrong(yield* auditor.attempt({...call, timeoutUs}, {member}))) wrong.add(name);
  }
  for (const answered of Object.entries(calls).map((entry) => auditor.beside(send(...entry)))) yield* answered();
  return Object.keys(calls).find((name) => wrong.has(name));
}

const hasSucceeded = ({kind}: CallResult): boolean => kind === 'ok';
const isUnanswered = (result: CallResult): boolean => result.kind === 'error' && isWithoutAnswer(result);

function* auditCalls(auditor: Auditor, member: string): Fiber<void> {
  const {specOf, waits} = auditor.cluster;
  const calls = callsThatNeedQuorum(specOf(member).release);
  const answered = yield* firstWrong(auditor, member, {calls, timeoutUs: ANSWER_US}, hasSucceeded);
  if (answered !== undefined) auditor.report(finding('answered-without-quorum', {member, call: answered}));
  const late = yield* firstWrong(auditor, member, {calls: LOCAL_CALLS, timeoutUs: waits.patienceUs}, isUnanswered);
  if (late !== undefined) auditor.report(finding('waits-for-quorum', {member, call: late}));
}

/** Throws WrongResult. */
export function* auditLoneMember(auditor: Auditor): Fiber<void> {
  if (auditor instanceof AuditorAfterRun) {
    // This call logs in, which needs a quorum.
    yield* auditor.answer(callTo('KV/Range', {key: KEY}), {member: auditor.memberFor('alone')});
    yield* shutDown(auditor, 'the test without a quorum');
    return yield* withoutQuorum(auditor, (member) => auditCalls(auditor, member));
  }
  const {settings} = auditor.cluster;
  yield* withoutQuorum(auditor, function* (member) {
    const {leader} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
    expectEqual('leader-without-quorum', `the leader of ${member}, whose peers are down`, leader, NO_MEMBER);
    yield* auditCalls(auditor, member);
    auditor.close();
    yield* restart(auditor, member, 'has no leader');
    yield* auditor.sleep(settings.electionUs + settings.delayUsMax);
    yield* restart(auditor, member, 'waits for its cluster');
  });
}

/** A member that stops waits at most for its open calls. etcd: stopServers. */
function restart(auditor: Auditor, member: string, state: string): Fiber<void> {
  const {settings} = auditor.cluster;
  const what = `the exit after SIGTERM of ${member}, which ${state},`;
  const limitUs = requestTimeoutUsOf(settings) + settings.delayUsMax;
  return auditor.executeWithin('stop-without-quorum', what, {kind: 'restart', member}, limitUs);
}
