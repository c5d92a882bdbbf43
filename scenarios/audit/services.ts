// scenarios/audit/services.ts: in a healthy cluster, every service of every member must make progress. Each gets the
// shortest use that needs its own goroutines: a watch an event, and a lock a waiter to which it is handed over.

import {type Fiber, until} from '../../base/env/fiber.ts';
import {serviceHangs} from '../../checkers/processes/hangs.ts';
import type {LockResponse} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {type WatchResponse, watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {unfinishedAmong} from './at-once.ts';
import type {Auditor} from './auditor.ts';
import {AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import type {Rpc} from './calls.ts';
import type {Opened} from './streamed-call.ts';

/** Until the second caller of a lock has its key, and again until it waits. */
const QUEUE_US = 40_000;
/** No plan uses these ids. */
const LEASES = ['0000065dd0837001', '0000065dd0837002'] as const;
const ALL = {key: 'etcdsim/', end: 'etcdsim0'};

/** One service of one member. */
interface Trial {
  readonly auditor: Auditor;
  readonly member: string;
  readonly service: string;
  readonly run: (trial: Trial) => Fiber<unknown>;
  /** The call that it waits for. */
  rpc: string;
}

const keyOf = ({service, member}: Trial): string => `${ALL.key}${service}/${member}`;

function ask<T>(trial: Trial, rpc: Rpc, fields: object = {}): Fiber<T> {
  trial.rpc = rpc;
  return trial.auditor.ask<T>(rpc, fields, {member: trial.member});
}

function* deliverEvent(trial: Trial): Fiber<void> {
  const key = keyOf(trial);
  for (;;) {
    // A watch that lacks a token is only cancelled, so this call gets one.
    yield* ask(trial, 'KV/Range', {key});
    const create = watchCreateRequest.make({key});
    const {first, stream} = yield* ask<Opened<WatchResponse>>(trial, 'Watch/Watch', {create});
    if (first.canceled && trial.auditor instanceof AuditorAfterRun) throw new Untestable('the watch was rejected');
    yield* ask(trial, 'KV/Put', {key});
    trial.rpc = 'Watch/Watch';
    if ((yield* until(stream.receive)).kind === 'message') return;
  }
}

function* handOverLock(trial: Trial): Fiber<void> {
  const {auditor, member} = trial;
  const name = keyOf(trial);
  const lock = (lease: string) => ask<LockResponse>(trial, 'Lock/Lock', {name, lease});
  const {key} = yield* lock(LEASES[0]);
  const waiter = auditor.start(lock(LEASES[1]));
  // On a slow disk, the lock would otherwise be free before the second caller has its key.
  const queue = {key: `${name}/`, rangeEnd: `${name}0`};
  do yield* auditor.sleep(QUEUE_US);
  while (!waiter.fiber.ended.ready() && (yield* auditor.ask<RangeResponse>('KV/Range', queue, {member})).count < 2);
  yield* auditor.sleep(QUEUE_US);
  yield* ask(trial, 'Lock/Unlock', {key});
  trial.rpc = 'Lock/Lock';
  yield* waiter.awaited();
}

function* useMaintenance(trial: Trial): Fiber<void> {
  for (const rpc of ['Maintenance/Status', 'Maintenance/HashKV', 'Maintenance/Snapshot'] as const)
    yield* trial.auditor.ifPossible(ask(trial, rpc));
}

function getHealth(trial: Trial): Fiber<unknown> {
  trial.rpc = 'GET /health';
  return trial.auditor.awaitPage(trial.member, '/health');
}

/** A member that hangs in one service often hangs in those that need it, so those come later. The watch has KV's write. */
const SERVICES: Readonly<Record<string, Trial['run']>> = {
  KV: (trial) => ask(trial, 'KV/Range', {key: keyOf(trial)}),
  Watch: deliverEvent,
  Lease: (trial) => ask(trial, 'Lease/LeaseKeepAlive', {id: LEASES[0]}),
  Cluster: (trial) => ask(trial, 'Cluster/MemberList'),
  Auth: (trial) => ask(trial, 'Auth/RoleList'),
  Maintenance: useMaintenance,
  Lock: handOverLock,
  Election: (trial) => ask(trial, 'Election/Campaign', {name: keyOf(trial), lease: LEASES[0]}),
  HTTP: getHealth,
};

function* grantLeases(trial: Trial): Fiber<void> {
  const grants = LEASES.map((id) => trial.auditor.beside(ask(trial, 'Lease/LeaseGrant', {id, ttl: 600})));
  for (const granted of grants) yield* granted();
}

/** Reports the first service of each member that hangs. False: there was one. */
function* complete(auditor: Auditor, trials: readonly Trial[]): Fiber<boolean> {
  const hanging = yield* unfinishedAmong(auditor, trials, (trial) => trial.run(trial));
  const machines = auditor instanceof AuditorAfterRun ? auditor.site.port.machines : undefined;
  const firsts = hanging.filter((one) => one === hanging.find(({member}) => member === one.member));
  for (const {member, service, rpc} of firsts) {
    const goroutines = machines?.machine(member).inspector.process?.goroutines();
    auditor.report(serviceHangs({member, service, rpc}, auditor.cluster.waits.patienceUs, goroutines));
  }
  return hanging.length === 0;
}

export function* auditServices(auditor: Auditor): Fiber<void> {
  const voters = auditor.cluster.running();
  const trialOf = (member: string, service: string, run: Trial['run']): Trial => ({
    auditor,
    member,
    service,
    run,
    rpc: '',
  });
  const grants = voters.slice(0, 1).map((member) => trialOf(member, 'Lease', grantLeases));
  const all = voters.flatMap((member) => Object.entries(SERVICES).map((entry) => trialOf(member, ...entry)));
  if (yield* complete(auditor, grants)) yield* complete(auditor, all);
  if (auditor instanceof AuditorAfterRun) return;
  // A later audit of the plan knows all leases and keys.
  auditor.close();
  for (const id of LEASES) yield* auditor.ask('Lease/LeaseRevoke', {id});
  yield* auditor.operate({kind: 'delete-range', ...ALL});
}
