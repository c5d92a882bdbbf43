// cluster/control/faults/operator-calls.ts: the calls with which faults compact the history, wait for leases, invalidate tokens and raise the
// alarm NOSPACE. They use only etcd's API, so they work on binaries too. They are in the history, where the checks
// find the reason for what clients receive next.

import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import type {LeaseId} from '../../../base/ids.ts';
import {FAULT_CLIENT} from '../../../history/program-log.ts';
import type {CallError, Success} from '../../../server-core/client/client.ts';
import {authUserChangePasswordRequest} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {compactionRequestMessage} from '../../../server-core/etcdserverpb/kv-messages.ts';
import {
  type LeaseTimeToLiveResponse,
  leaseTimeToLiveRequest,
} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {alarmRequest, statusRequest} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {deleteRangeRequest, putRequest, type ResponseHeader} from '../../../server-core/etcdserverpb/types.ts';
import {ERR_COMPACTED} from '../../../server-core/rpctypes/errors.ts';
import type {ProgramLease} from '../../evidence/program-activity.ts';
import {RecordedClient} from '../../evidence/recorded-client.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';
import type {ProgramScene} from './program-scene.ts';

const TIMEOUT_US = 2_000_000;
const AGAIN_US = 200_000;
/** Another fault can keep a member from answering. */
const ATTEMPTS = 4;
const ALARM: Method = '/etcdserverpb.Maintenance/Alarm';
const TIME_TO_LIVE: Method = '/etcdserverpb.Lease/LeaseTimeToLive';
/** The leader looks for expired leases twice a second. */
const EXPIRY_US = 500_000;
const ASKED_LEASES_MAX = 3;
/** It is put and deleted at once, and no program has a reason to watch it. */
const OWN_KEY = 'etcdsim-compact';

type Place = Pick<ProgramScene, 'port' | 'targets'>;

type Answer = Success<{readonly header: ResponseHeader}> | CallError;

/** A stored run of etcdsim 0.3.0 repeats only if its faults make the calls that they made then. */
export const isOfEarlierVersion = ({port: {engine}}: Pick<ProgramScene, 'port'>): boolean =>
  engine.clock === 'virtual' && engine.schedule === 1;

interface Compaction {
  readonly waitUs: number;
  /** Should there be two more revisions first? A watch is cancelled only if it has missed at least two. */
  advances(): boolean;
}

/** Compacts up to the current revision after `waitUs`. */
export function compactNow(
  {waitUs, advances}: Compaction,
  scene: ProgramScene,
  done: (revision: number) => void,
): void {
  spawn(scene, function* (env) {
    yield* sleepUs(env.clock, waitUs);
    let written = 0;
    if (advances() && !scene.action.isOver) {
      yield* insist(env, scene, '/etcdserverpb.KV/Put', putRequest(OWN_KEY, ''));
      const deleted = yield* insist(env, scene, '/etcdserverpb.KV/DeleteRange', deleteRangeRequest(OWN_KEY));
      written = deleted.kind === 'ok' ? deleted.response.header.revision : 0;
    }
    const header = yield* statusOf(env, scene);
    if (header === undefined) return;
    // The member that reports its status may lag.
    const revision = Math.max(written, header.revision);
    const answer = yield* insist(env, scene, '/etcdserverpb.KV/Compact', compactionRequestMessage.make({revision}));
    if (answer.kind === 'ok' || answer.message === ERR_COMPACTED.message) done(revision);
    else scene.action.giveUp(answer.message);
  });
}

/** Calls `done` with a revision at which these leases no longer exist, unless the fault ends before. */
export function awaitExpiry(
  leases: readonly ProgramLease[],
  waitUs: number,
  scene: ProgramScene,
  done: (revision: number) => void,
): void {
  // The others end before these, also after an election.
  const left = leases.toSorted((a, b) => a.ttlUs - b.ttlUs || a.endUs - b.endUs).slice(-ASKED_LEASES_MAX);
  spawn(scene, function* (env) {
    yield* sleepUs(env.clock, Math.max(0, waitUs));
    for (let lease = left.pop(); lease !== undefined && !scene.action.isOver;) {
      const answer = yield* ask(env, scene, TIME_TO_LIVE, leaseTimeToLiveRequest.make({id: lease.id as LeaseId}));
      const isGone = answer.kind === 'ok' && (answer.response as LeaseTimeToLiveResponse).grantedTtl === 0;
      if (!isGone) yield* sleepUs(env.clock, EXPIRY_US);
      else {
        lease = left.pop();
        if (lease === undefined && !scene.action.isOver) done(answer.response.header.revision);
      }
    }
  });
}

/** Returns the error, if the key could not be written. */
export function* putKey(env: Env, place: Place, key: string, value: string): Fiber<string | undefined> {
  const answer = yield* insist(
    env,
    {...place, action: {isOver: false}},
    '/etcdserverpb.KV/Put',
    putRequest(key, value),
  );
  return answer.kind === 'ok' ? undefined : answer.message;
}

/**
 * A token lasts five minutes, which is longer than most tests. Setting a password, also the same one, removes the
 * simple tokens of its user and makes all JWTs outdated. etcd: authStore.UserChangePassword.
 */
export function resetPasswords(scene: ProgramScene): void {
  const {activity, action, port} = scene;
  if (activity.logins.size === 0) return action.giveUp(`${action.who} has not logged in`);
  if (port.recorder.root === undefined) return action.giveUp("it needs root's password, which no client has used");
  spawn(scene, function* (env) {
    const names: string[] = [];
    for (const [name, password] of [...activity.logins]) {
      // The program may have changed it in the meantime.
      if (action.isOver || activity.logins.get(name) !== password) continue;
      const request = authUserChangePasswordRequest.make({name, password});
      const answer = yield* ask(env, scene, '/etcdserverpb.Auth/UserChangePassword', request);
      if (answer.kind === 'ok') names.push(name);
      else if (names.length === 0) return action.giveUp(answer.message);
    }
    action.did(`the tokens of ${names.map((name) => JSON.stringify(name)).join(', ')} become invalid`);
    action.endAfter(0);
  });
}

/** With the request that a member proposes when its database is full. etcd: quotaAlarmer.check. */
export function raiseNoSpace(holdUs: number | undefined, scene: ProgramScene): void {
  const {action} = scene;
  spawn(scene, function* (env) {
    const header = yield* statusOf(env, scene);
    if (header === undefined) return;
    const alarm = {memberId: header.memberId, alarm: 'nospace'} as const;
    const raised = yield* insist(env, scene, ALARM, alarmRequest.make({action: 'activate', ...alarm}));
    if (raised.kind === 'ok') action.did('the alarm NOSPACE is active, so puts and new leases are rejected');
    else action.giveUp(raised.message);
    action.endAfter(holdUs);
    while (!action.isOver) yield* sleepUs(env.clock, AGAIN_US / 10);
    // A request without a response may have raised it too, and the program cannot continue until it is disarmed.
    const disarm = alarmRequest.make({action: 'deactivate', ...alarm});
    for (;;) {
      const answer = yield* ask(env, scene, ALARM, disarm);
      if (answer.kind === 'ok' || (raised.kind === 'error' && isFinal(answer))) return;
      yield* sleepUs(env.clock, AGAIN_US);
    }
  });
}

function spawn({port}: ProgramScene, program: (env: Env) => Fiber<void>): void {
  port.machines?.faultHost().spawn('fault', program);
}

/** Undefined: the fault has ended. */
function* statusOf(env: Env, scene: ProgramScene): Fiber<ResponseHeader | undefined> {
  const {action} = scene;
  if (action.isOver) return undefined;
  const status = yield* insist(env, scene, '/etcdserverpb.Maintenance/Status', statusRequest.make());
  if (status.kind === 'error') action.giveUp(status.message);
  return status.kind === 'ok' && !action.isOver ? status.response.header : undefined;
}

/** Another attempt would get the same error. */
const isFinal = ({code, effect}: CallError): boolean =>
  effect === 'none' && code !== 'Unavailable' && code !== 'DeadlineExceeded';

function* insist(
  env: Env,
  scene: Place & {readonly action: {readonly isOver: boolean}},
  method: Method,
  request: object,
): Fiber<Answer> {
  for (let attempt = 1; ; attempt++) {
    const answer = yield* ask(env, scene, method, request);
    if (answer.kind === 'ok' || isFinal(answer) || attempt === ATTEMPTS || scene.action.isOver) return answer;
    yield* sleepUs(env.clock, AGAIN_US);
  }
}

/** Each call has a client of its own, as with etcdctl, and goes to any member that serves. */
function* ask(env: Env, {port, targets}: Place, method: Method, request: object): Fiber<Answer> {
  const {recorder, serving} = port;
  const member = env.random.pick(serving.length > 0 ? serving : targets);
  const options = {endpoints: [clientAddress(member)], requestTimeoutUs: TIMEOUT_US, dialTimeoutUs: TIMEOUT_US};
  const user = recorder.root;
  const client = new RecordedClient(env, user === undefined ? options : {...options, user}, recorder, FAULT_CLIENT);
  client.start();
  // A failure shows in the call itself.
  if (user !== undefined) yield* client.login();
  const answer = yield* client.ask<{readonly header: ResponseHeader}>(method, request);
  client.close();
  return answer;
}
