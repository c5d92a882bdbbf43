// cluster/operator/each-member.ts: what each member of a calm cluster must answer by itself, learners too. Clients choose another member if one is stuck,
// and a restart repairs it, so neither shows that.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {alarmRequest, statusRequest} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {isSince} from '../../server-core/release/release.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {missingHealth} from '../control/members/expectations.ts';
import {COMMAND_TIMEOUT_US, command} from '../protocol/etcdctl/commands.ts';
import type {Endpoint} from './health.ts';

/** From here on, the status has the applied index and the role. */
const FULL_STATUS = '3.4.0';

/** What the members before have answered. A linearizable read lies between that and the answers of the next one. */
interface Answered {
  leader?: StatusResponse['leader'];
  revision: number;
  appliedIndex: number;
}

/** The first thing that a member does not answer as its role demands. */
export function* missingAnswer(
  env: Env,
  endpoints: readonly Endpoint[],
  user: User | undefined,
): Fiber<StepFailure | undefined> {
  if (endpoints.some(({release}) => isV2Only(release))) return undefined;
  const answered: Answered = {revision: 0, appliedIndex: 0};
  for (const endpoint of endpoints) {
    // A learner rejects the linearizable reads of clients, but /health makes one.
    const missing = (yield* missingHealth(env, [endpoint])) ?? (yield* missingOf(env, endpoint, user, answered));
    if (missing !== undefined) return missing;
  }
  return undefined;
}

function* missingOf(
  env: Env,
  {name: member, release, isVoter}: Endpoint,
  user: User | undefined,
  answered: Answered,
): Fiber<StepFailure | undefined> {
  const ask = <T extends object>(method: Method, request: object) =>
    command<T>(env, [member], method, request, COMMAND_TIMEOUT_US, user);
  const rejects = (rpc: string, request: string, error: string): StepFailure => ({
    kind: 'member-rejects',
    member,
    rpc,
    request,
    error,
  });
  const reports = (what: string, seen: unknown, wanted: unknown): StepFailure => ({
    kind: 'member-reports-otherwise',
    member,
    what,
    seen: `${seen}`,
    wanted: `${wanted}`,
  });
  // A learner accepts no login.
  if (!isVoter && user !== undefined) return undefined;
  // This is a proposal that changes nothing.
  const alarms = yield* ask('/etcdserverpb.Maintenance/Alarm', alarmRequest.make());
  if (isVoter && alarms.kind === 'error') return rejects('Alarm', 'the list of alarms', alarms.message);
  if (!isVoter && alarms.kind === 'ok') return {kind: 'learner-proposes', member};

  const read = yield* ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('health', {serializable: true}));
  if (read.kind === 'error') return rejects('Range', 'a serializable read', read.message);
  const {revision} = read.response.header;
  if (revision < answered.revision) return reports('revision', revision, `at least ${answered.revision}`);
  answered.revision = revision;

  const status = yield* ask<StatusResponse>('/etcdserverpb.Maintenance/Status', statusRequest.make());
  if (status.kind === 'error') return rejects('Status', 'its status', status.message);
  const {leader, isLearner, raftAppliedIndex} = status.response;
  answered.leader ??= leader;
  if (leader !== answered.leader) return reports('leader', leader, answered.leader);
  if (!isSince(release, FULL_STATUS)) return undefined;
  if (isLearner === isVoter) return reports('role', roleOf(!isLearner), roleOf(isVoter));
  if (raftAppliedIndex < answered.appliedIndex)
    return reports('applied index', raftAppliedIndex, `at least ${answered.appliedIndex}`);
  answered.appliedIndex = raftAppliedIndex;
  return undefined;
}

const roleOf = (isVoter: boolean): string => (isVoter ? 'voter' : 'learner');
