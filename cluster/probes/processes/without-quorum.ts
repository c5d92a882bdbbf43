// cluster/probes/processes/without-quorum.ts: what a member may answer while no other member runs. A read that skips its round of
// raft is nearly always right, so a history seldom shows it. Here it shows each time.
// Source: etcd documentation, "etcd API guarantees" and "Failure modes".
import {after, type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {isServed} from '../../../server-core/etcdserverpb/served.ts';
import {membershipBehaviours} from '../../../server-core/membership/behaviours.ts';
import type {CallOf} from '../../clients/requests/request-schema.ts';
import type {Answer} from '../../clients/requests/requester.ts';
import {type Fields, textOf} from '../../protocol/generator/bindings.ts';
import type {ProcessSite} from './site.ts';
import {isWithoutAnswer, RETRY_US} from './use.ts';

const KEY = 'etcdsim/quorum';
/** A member that answers by itself has done so by then. */
const ANSWER_US = 100_000;

const LINEARIZABLE = {request_range: {key: KEY}};
const SERIALIZABLE = {request_range: {key: KEY, serializable: true}};

/** By their names in a finding. */
type Calls = Readonly<Record<string, CallOf<'call'>>>;

const call = (rpc: string, request: Fields = {}): CallOf<'call'> => ({op: 'call', rpc, request});

function callsThatNeedQuorum(release: string): Calls {
  const hasStream = isServed(release, '/etcdserverpb.KV/RangeStream');
  const {listsLinearizably} = membershipBehaviours(release);
  return {
    'a linearizable Range': call('KV/Range', {key: KEY}),
    'a linearizable Range that only counts': call('KV/Range', {key: KEY, count_only: true}),
    'a Txn with a linearizable Range': call('KV/Txn', {success: [SERIALIZABLE, LINEARIZABLE]}),
    'a Txn with a linearizable Range for its failure': call('KV/Txn', {
      success: [SERIALIZABLE],
      failure: [LINEARIZABLE],
    }),
    'a LeaseTimeToLive': call('Lease/LeaseTimeToLive', {ID: 1}),
    'a call that requires a leader': {...call('KV/Range', SERIALIZABLE.request_range), requireLeader: true},
    ...(hasStream && {'a linearizable RangeStream': call('KV/RangeStream', {key: KEY})}),
    ...(listsLinearizably && {'a linearizable MemberList': call('Cluster/MemberList', {linearizable: true})}),
  };
}

const LOCAL_CALLS: Calls = {
  'a serializable Range': call('KV/Range', SERIALIZABLE.request_range),
  'a Txn with only serializable Ranges': call('KV/Txn', {success: [SERIALIZABLE], failure: [SERIALIZABLE]}),
  'a MemberList that is not linearizable': call('Cluster/MemberList'),
};

const hasSucceeded = ({end}: Answer): boolean => end !== undefined && end.kind !== 'failure';
const isUnanswered = ({end}: Answer): boolean =>
  end === undefined || (end.kind === 'failure' && isWithoutAnswer(end.error));

/** Sends all at once, and returns the first whose answer is wrong. A login would need a quorum, so none is made. */
function* firstWrong(
  {env, requester}: ProcessSite,
  member: string,
  {calls, timeoutUs}: {readonly calls: Calls; readonly timeoutUs: number},
  isWrong: (answer: Answer) => boolean,
): Fiber<string | undefined> {
  const wrong = new Set<string>();
  function* send(name: string, one: CallOf<'call'>): Fiber<void> {
    if (isWrong(yield* requester.answer({...one, timeoutUs}, member, false))) wrong.add(name);
  }
  const sent = Object.entries(calls).map(([name, one]) => env.spawn(name, send(name, one)));
  for (const {ended} of sent) yield* until(ended);
  return Object.keys(calls).find((name) => wrong.has(name));
}

/** Undefined: the member rejects the question, as it does when the token has expired. */
function* namesLeader({env, requester, waits}: ProcessSite, member: string): Fiber<boolean | undefined> {
  const late = after(env.clock, waits.patienceUs);
  for (;;) {
    yield* sleepUs(env.clock, RETRY_US);
    const status = (yield* requester.answer(call('Maintenance/Status'), member, false)).fields?.();
    if (status === undefined) return undefined;
    const hasLeader = textOf(status['leader'] ?? 0) !== '0';
    if (!hasLeader || late.ready()) return hasLeader;
  }
}

/** The cluster must have another voter. The others stay paused. Undefined: it could not be tried. */
export function* wrongWithoutQuorum(site: ProcessSite, member: string): Fiber<Finding[] | undefined> {
  const {members, waits} = site;
  for (const other of members.everyone) if (other.isUp && other.name !== member) members.pause(other.name);
  const hasLeader = yield* namesLeader(site, member);
  if (hasLeader === undefined) return undefined;
  if (hasLeader) return [finding('answered-without-quorum', {member, call: 'a Status that names a leader'})];
  const calls = callsThatNeedQuorum(members.specOf(member).release);
  const answered = yield* firstWrong(site, member, {calls, timeoutUs: ANSWER_US}, hasSucceeded);
  const unanswered = yield* firstWrong(site, member, {calls: LOCAL_CALLS, timeoutUs: waits.patienceUs}, isUnanswered);
  return [
    ...(answered === undefined ? [] : [finding('answered-without-quorum', {member, call: answered})]),
    ...(unanswered === undefined ? [] : [finding('waits-for-quorum', {member, call: unanswered})]),
  ];
}
