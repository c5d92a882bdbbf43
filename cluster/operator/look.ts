// cluster/operator/look.ts: what the members of a cluster report between two steps, over their own ports: versions, health, member list, and
// why a member exited. A comparison of the two worlds reads nothing else, so it needs no access to the inside of either.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {describeStepFailure} from '../../history/findings/step-failure.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {statusRequest} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {MemberLister} from '../control/members/expectations.ts';
import {clusterVersionWanted, versionsOf} from '../control/members/expectations.ts';
import type {Member} from '../control/members/members.ts';
import type {ClusterPort} from '../port.ts';
import {command, curl} from '../protocol/etcdctl/commands.ts';

/** What one member reports. Fields that do not apply are empty. */
export interface MemberLook {
  readonly name: string;
  /** `running`, `down`, or `exited: <its last message>`. */
  readonly state: string;
  /** Its release, the cluster version and the storage version (3.6 and newer), as in /version. */
  readonly server: string;
  readonly cluster: string;
  readonly storage: string;
  /** Status and body of /health. */
  readonly health: string;
  /** The equal parts of Maintenance/Status: sizes, indexes and the leader differ from run to run. */
  readonly status: string;
  /** Names and roles in its member list. Ids depend on the addresses, which are not those of the other world. */
  readonly members: string;
}

/** For a run that is compared with another one. */
export interface StepComparison {
  /** Members that the other run found for `leader` and `follower`: this one takes the same. Undefined: it is the first. */
  readonly targets?: readonly string[] | undefined;
}

/** The result of one step. */
export interface SeenStep {
  readonly text: string;
  /** `done`, or what went wrong. */
  readonly outcome: string;
  /** Empty in the middle of a change, when the moment decides what is seen. */
  readonly members: readonly MemberLook[];
}

/** The fields that are compared. */
export const LOOK_FIELDS = [
  'state',
  'server',
  'cluster',
  'storage',
  'health',
  'status',
  'members',
] as const satisfies readonly (keyof MemberLook)[];

const NOTHING = {server: '', cluster: '', storage: '', health: '', status: '', members: ''};
const NO_ANSWER = 'no answer';

/** What has not changed for this long is taken as the result of a step. */
const SETTLED_US = 1_000_000;
const LOOK_EVERY_US = 200_000;
const SETTLE_US_MAX = 10_000_000;

/** What every member reports once that has stopped changing; after 10 s, what they report then. */
export function* settledLook(
  env: Env,
  members: readonly Member[],
  port: ClusterPort,
  list: MemberLister,
): Fiber<readonly MemberLook[]> {
  const endUs = env.clock.monotonicUs() + SETTLE_US_MAX;
  // With a member of 2.0, who leads decides whether there is a cluster version.
  const hasVersion = clusterVersionWanted(members) !== undefined;
  let last = '';
  for (let sinceUs = 0; ;) {
    const atUs = env.clock.monotonicUs();
    const looks: MemberLook[] = [];
    for (const member of members) {
      const look = yield* lookAt(env, member, port, list);
      looks.push(hasVersion ? look : {...look, cluster: ''});
    }
    const text = JSON.stringify(looks);
    if (text !== last) [last, sinceUs] = [text, atUs];
    else if (atUs - sinceUs >= SETTLED_US) return looks;
    if (atUs >= endUs) return looks;
    yield* sleepUs(env.clock, LOOK_EVERY_US);
  }
}

function* lookAt(env: Env, {name, release}: Member, port: ClusterPort, list: MemberLister): Fiber<MemberLook> {
  const process = port.stateOf(name);
  if (process.kind === 'down') return {...NOTHING, name, state: 'down'};
  if (process.kind === 'exited') return {...NOTHING, name, state: `exited: ${process.message}`};
  const versions = yield* versionsOf(env, name);
  const health = yield* curl(env, name, '/health');
  return {
    name,
    state: 'running',
    server: versions?.server ?? NO_ANSWER,
    cluster: versions?.cluster ?? '',
    storage: versions?.storage ?? '',
    health: health === undefined ? NO_ANSWER : `${health.status} ${health.body.trim()}`,
    status: isV2Only(release) ? '' : yield* statusOf(env, name, port.recorder.root),
    members: yield* membersOf(env, name, list),
  };
}

function* statusOf(env: Env, name: string, user: User | undefined): Fiber<string> {
  const method = '/etcdserverpb.Maintenance/Status';
  const answer = yield* command<StatusResponse>(env, [name], method, statusRequest.make(), undefined, user);
  if (answer.kind === 'error') return `${answer.code}: ${answer.message}`;
  const {version, storageVersion, errors, isLearner, downgradeInfo} = answer.response;
  return JSON.stringify({version, storageVersion, errors, isLearner, downgradeInfo});
}

function* membersOf(env: Env, name: string, list: MemberLister): Fiber<string> {
  const listed = yield* list(env, [name]);
  if ('kind' in listed) return describeStepFailure(listed);
  return listed
    .map((one) => `${one.name || '(not started)'}${one.isLearner ? ' learner' : ''}`)
    .sort()
    .join(', ');
}
