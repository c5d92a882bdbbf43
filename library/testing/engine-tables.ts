// library/testing/engine-tables.ts: how a case does each thing that plans and the model of clientv3 can do. If the engine gets another one, this
// file does not compile until it has a row; engine.test.ts checks that the verbs exist. Faults are compared in faults.ts, options of clients in client-options.ts.

import type {OperationKind} from '../../cluster/clients/traffic/traffic-schema.ts';
import type {AwaitedState} from '../../cluster/evidence/awaited-states.ts';
import type {StepKind} from '../../cluster/setup/steps/steps.ts';
import type {CallMetadata} from '../../server-core/api/payloads.ts';
import type {CallOptions} from '../../server-core/client/client.ts';
import type {WatchOptions} from '../../server-core/client/watcher.ts';
import type * as client from '../api/client.ts';
import type * as cluster from '../api/cluster.ts';
import type * as kv from '../api/kv.ts';
import type {Member} from '../api/member.ts';
import type {Rpcs} from '../api/rpcs.ts';

/** The verbs of case files that do it, or why there are none. */
type Way = readonly string[] | {readonly none: string};

export const STEPS: Readonly<Record<StepKind, Way>> = {
  stop: ['stop'],
  kill: ['kill'],
  'replace-binary': ['start'],
  start: ['start', 'exited'],
  restart: ['restart'],
  add: ['addMember', 'memberAdd'],
  promote: ['promote'],
  remove: ['remove'],
  'replace-member': ['remove', 'addMember'],
  'update-peer-url': ['memberUpdate'],
  'move-leader': ['moveLeader'],
  defragment: ['defragment'],
  compact: ['compact'],
  downgrade: ['downgrade'],
  'wait-downgrade-ready': ['status', 'http'],
  'wait-healthy': ['healthy'],
  traffic: ['pauseTraffic', 'resumeTraffic'],
  'snapshot-save': ['snapshot'],
  'snapshot-restore': ['restore', 'restoreMember'],
  migrate: ['migrate'],
  'backup-save': ['backup'],
  'backup-restore': ['restoreBackup'],
  'spend-revisions': ['put', 'delete'],
  'force-new-cluster': ['start'],
  'damage-value': ['damageValue'],
  'wait-corrupt-alarm': ['alarm'],
  'raise-alarm': ['alarm'],
  'disarm-alarms': ['alarm'],
  'read-history': ['get', 'watch'],
  send: ['put', 'get', 'watch', 'compact', 'defragment', 'snapshot', 'memberUpdate', 'moveLeader'],
  audit: {none: 'it is a test of its own, made of calls that a case has'},
  wait: ['sleep'],
};

/** By full name: RPCs that are no method from the table of RPCs. */
export const OTHER_RPCS: Readonly<Record<string, Way>> = {
  '/etcdserverpb.KV/Put': ['put'],
  '/etcdserverpb.KV/Txn': ['txn'],
  '/etcdserverpb.KV/RangeStream': ['rangeStream'],
  '/etcdserverpb.Watch/Watch': ['watch', 'watchStream', 'createWatch', 'cancelWatch', 'requestProgress'],
  '/etcdserverpb.Lease/LeaseKeepAlive': ['keepAlive', 'keepAliveOnce'],
  '/etcdserverpb.Maintenance/Snapshot': ['snapshot'],
  '/v3electionpb.Election/Observe': ['observe'],
  '/grpc.health.v1.Health/Watch': ['healthWatch'],
  '/grpc.health.v1.Health/List': {none: 'it says what Health/Check says'},
};

type MethodOf<T> = {[Name in keyof T]: T[Name] extends (...given: never[]) => unknown ? Name : never}[keyof T];
type Methods = MethodOf<Omit<client.Client, keyof Rpcs>> | MethodOf<cluster.Cluster> | MethodOf<Member>;
const NEEDS_CODE = {none: 'it needs code'};

/** The methods of the library. `true`: a verb has the same name. */
export const METHODS: Readonly<Record<Methods, Way | true>> = {
  with: {none: 'its options are written next to a verb'},
  client: {none: 'clients are declared under `clients`'},
  eventually: {none: '`within` is written next to a verb'},
  followers: ['member'],
  lease: ['leaseGrant'],
  election: ['campaign', 'proclaim', 'resign', 'electionLeader'],
  always: NEEDS_CODE,
  sometimes: NEEDS_CODE,
  tryLock: NEEDS_CODE,
  another: NEEDS_CODE,
  program: NEEDS_CODE,
  exec: NEEDS_CODE,
  real: NEEDS_CODE,
  setEndpoints: true,
  put: true,
  get: true,
  delete: true,
  txn: true,
  watch: true,
  requestProgress: true,
  watchResponses: true,
  watchStream: true,
  rangeStream: true,
  observe: true,
  healthWatch: true,
  keepAlive: true,
  keepAliveOnce: true,
  lock: true,
  member: true,
  leader: true,
  sleep: true,
  healthy: true,
  addMember: true,
  restore: true,
  migrate: true,
  restoreBackup: true,
  expectLoss: true,
  discoveryService: true,
  fault: true,
  reached: true,
  traffic: true,
  chaos: true,
  id: true,
  start: true,
  stop: true,
  kill: true,
  restart: true,
  pause: true,
  resume: true,
  powerOff: true,
  stepClock: true,
  exited: true,
  http: true,
  promote: true,
  remove: true,
  snapshot: true,
  backup: true,
  damageValue: true,
  wipe: true,
  copyData: true,
  putData: true,
};

type Same<A, B> = [A, B] extends [B, A] ? true : false;
true satisfies Same<AwaitedState, cluster.AwaitedState>;
true satisfies Same<OperationKind, cluster.TrafficRequest>;

// `createdNotify` is `watch.created()`.
true satisfies Same<
  Exclude<keyof WatchOptions, 'key' | 'createdNotify' | 'requiresLeader'>,
  Exclude<keyof kv.WatchOptions, 'prefix' | 'fromKey' | 'requireLeader'>
>;

// A member sees no difference between a call that is cancelled and one whose time has ended.
({
  token: 'token',
  requiresLeader: 'requireLeader',
  timeoutUs: 'timeout',
  cancelled: 'timeout',
  within: 'timeout',
  endpoint: 'members',
}) satisfies Record<keyof CallMetadata | keyof CallOptions, keyof cluster.ClientOptions>;
