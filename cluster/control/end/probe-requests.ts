// cluster/control/end/probe-requests.ts: a write and a read that show progress and change no data, no revision and no token.
// The write deletes a key that does not exist. It is committed and applied like every other, also during the alarm NOSPACE. etcd checks
// permissions and the alarm CORRUPT when it applies an entry, and after the read index of a read, so these rejections show progress too, and no
// login is needed. etcd: authApplierV3, applierV3Corrupt, EtcdServer.Range.
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {RequestKind} from '../../../history/findings/rules/end-of-run.ts';
import type {User} from '../../../server-core/client/credentials.ts';
import type {MemberMessage, MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {memberListRequest} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {deleteRangeRequest, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import {NOT_FOR_LEARNER} from '../../../server-core/rpctypes/by-release.ts';
import {
  ERR_CORRUPT,
  ERR_PERMISSION_DENIED,
  ERR_USER_EMPTY,
  ERR_USER_NOT_FOUND,
} from '../../../server-core/rpctypes/errors.ts';
import {command} from '../../protocol/etcdctl/commands.ts';
import {askV2, listV2Members} from '../../protocol/etcdctl/v2-commands.ts';

export const PROBE_KEY = 'etcdsim-probe-of-progress';
const TIMEOUT_US = 5_000_000;
const AFTER_COMMIT: readonly string[] = [ERR_USER_EMPTY, ERR_USER_NOT_FOUND, ERR_PERMISSION_DENIED, ERR_CORRUPT].map(
  ({message}) => message,
);
/** Its code differs between releases. */
const NOT_CAPABLE = 'etcdserver: not capable';

export interface ProbedMember {
  readonly name: string;
  readonly isV2Only: boolean;
}

/** `not-allowed`: the member rejects the probe by design, before it reaches the log. */
export type ProbeAnswer =
  | {readonly kind: 'done' | 'not-allowed'}
  | {readonly kind: 'failed'; readonly request: RequestKind; readonly error: string | undefined};

export function* probeMember(env: Env, {name, isV2Only}: ProbedMember): Fiber<ProbeAnswer> {
  if (isV2Only) return yield* probeV2(env, name);
  for (const [request, method, message] of [
    ['write', '/etcdserverpb.KV/DeleteRange', deleteRangeRequest(PROBE_KEY)],
    ['read', '/etcdserverpb.KV/Range', rangeRequest(PROBE_KEY)],
  ] as const) {
    const answer = yield* command(env, [name], method, message, TIMEOUT_US);
    if (answer.kind === 'ok' || AFTER_COMMIT.includes(answer.message)) continue;
    // The cluster version is still 2.3.
    if (answer.message === NOT_CAPABLE) return yield* probeV2(env, name);
    if (answer.message === NOT_FOR_LEARNER) return {kind: 'not-allowed'};
    return {kind: 'failed', request, error: `${answer.code}: ${answer.message}`};
  }
  return {kind: 'done'};
}

/** A quorum read of the v2 API is an entry of the log. Followers of 0.4 redirect it to the leader. */
function* probeV2(env: Env, name: string): Fiber<ProbeAnswer> {
  const request = {method: 'GET', target: `/v2/keys/${PROBE_KEY}?quorum=true`};
  let answer = yield* askV2(env, name, request, TIMEOUT_US);
  const location = answer?.status === 307 ? answer.headers['location'] : undefined;
  if (location !== undefined) answer = yield* askV2(env, new URL(location).host, request, TIMEOUT_US);
  if (answer?.status === 404 || answer?.status === 200) return {kind: 'done'};
  if (answer?.status === 401 || answer?.status === 403) return {kind: 'not-allowed'};
  return {kind: 'failed', request: 'write', error: answer && `${answer.status}: ${answer.body.trim()}`};
}

/** The member list that this member has now, for which it needs no quorum; undefined: it does not show one. */
export function* ownListOf(
  env: Env,
  {name, isV2Only}: ProbedMember,
  root: User | undefined,
): Fiber<readonly MemberMessage[] | undefined> {
  const ask = (user?: User) =>
    command<MembersResponse>(
      env,
      [name],
      '/etcdserverpb.Cluster/MemberList',
      memberListRequest.make(),
      TIMEOUT_US,
      user,
    );
  if (!isV2Only) {
    let answer = yield* ask();
    // Newer releases show the list only to users.
    if (answer.kind === 'error' && root !== undefined && AFTER_COMMIT.includes(answer.message))
      answer = yield* ask(root);
    if (answer.kind === 'ok') return answer.response.members;
    if (answer.message !== NOT_CAPABLE) return undefined;
  }
  const listed = yield* listV2Members(env, [name]);
  return 'kind' in listed ? undefined : listed;
}
