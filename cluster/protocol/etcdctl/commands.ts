// cluster/protocol/etcdctl/commands.ts: the tools of an operator: etcdctl and curl. Each command is a separate client, like
// etcdctl, so that a broken connection does not affect the next command. Everything goes over the simulated network.

import {concatBytes} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Deadline, Fiber} from '../../../base/env/fiber.ts';
import {after, condition, Signal, select} from '../../../base/env/fiber.ts';
import type {StepFailure} from '../../../history/findings/step-failure.ts';
import type {HttpHead} from '../../../server-core/api/payloads.ts';
import type {CallContext} from '../../../server-core/client/call-context.ts';
import type {CallError, Success} from '../../../server-core/client/client.ts';
import {Client} from '../../../server-core/client/client.ts';
import {ClientStream} from '../../../server-core/client/client-stream.ts';
import type {User} from '../../../server-core/client/credentials.ts';
import {Endpoint} from '../../../server-core/client/endpoint.ts';
import type {MemberMessage, MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {memberListRequest} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {SnapshotResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {snapshotRequest} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {PAGES_PORT} from '../../../server-core/server/listeners.ts';

/** --command-timeout of etcdctl. */
export const COMMAND_TIMEOUT_US = 5_000_000;
/** Longer than the server takes for a request, so that its own response arrives. */
const CHANGE_TIMEOUT_US = 12_000_000;
/** A health check by curl. */
const HTTP_TIMEOUT_US = 5_000_000;

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

/** 'm1' -> 'm1:2379'. A member may have its port: 'm1:4001'. */
export const clientAddress = (member: string): string => (member.includes(':') ? member : `${member}:2379`);

function* etcdctl(
  env: Env,
  members: readonly string[],
  requestTimeoutUs: number,
  user: User | undefined,
): Fiber<Client> {
  const options = {endpoints: members.map(clientAddress), requestTimeoutUs};
  if (user === undefined) return started(new Client(env, options));
  const client = started(new Client(env, {...options, user, dialTimeoutUs: requestTimeoutUs}));
  // A failure shows in the call itself. Up to 3.5, maintenance calls without a token get an error after which no client logs in.
  yield* client.login();
  return client;
}

function started(client: Client): Client {
  client.start();
  return client;
}

/** A command of etcdctl: one call to the members given. */
export function* command<T extends object>(
  env: Env,
  members: readonly string[],
  method: Method,
  request: object,
  timeoutUs = CHANGE_TIMEOUT_US,
  user?: User,
): Fiber<Success<T> | CallError> {
  const client = yield* etcdctl(env, members, timeoutUs, user);
  const result = yield* client.ask<T>(method, request);
  client.close();
  return result;
}

/** etcd's error as the failure of a step. */
export const rejection = ({code, message}: {readonly code: string; readonly message: string}): StepFailure => ({
  kind: 'step-rejected',
  code,
  error: message,
});

/** The member list as returned by these members. */
export function* listMembers(
  env: Env,
  members: readonly string[],
  user?: User,
): Fiber<readonly MemberMessage[] | StepFailure> {
  const request = memberListRequest.make({linearizable: true});
  const listed = yield* command<MembersResponse>(
    env,
    members,
    '/etcdserverpb.Cluster/MemberList',
    request,
    COMMAND_TIMEOUT_US,
    user,
  );
  return listed.kind === 'ok' ? listed.response.members : rejection(listed);
}

/** Where a member answers HTTP, unless a port is named. */
const pagesAddress = (member: string): string => (member.includes(':') ? member : `${member}:${PAGES_PORT}`);

/** A new connection to a member, when it is ready or has failed, or at the deadline. */
export function* connectTo(env: Env, member: string, deadline: Deadline): Fiber<Endpoint> {
  const changed = new Signal();
  const endpoint = new Endpoint(env, pagesAddress(member), changed);
  env.spawn(`curl ${member}`, endpoint.run());
  const settled = condition(changed, () => endpoint.state === 'ready' || endpoint.state === 'failed');
  yield* select(env, {settled, deadline});
  return endpoint;
}

/** curl http://member:2379/path; undefined: no connection or no response in time. */
export function* curl(
  env: Env,
  member: string,
  path: string,
  {method = 'GET', timeoutUs = HTTP_TIMEOUT_US} = {},
): Fiber<HttpHead | undefined> {
  const deadline = after(env.clock, timeoutUs);
  const endpoint = yield* connectTo(env, member, deadline);
  const sent = endpoint.state === 'ready' ? endpoint.http(method, path) : undefined;
  if (sent === undefined) {
    endpoint.close();
    return undefined;
  }
  const answered = yield* select(env, {end: sent.end, deadline});
  endpoint.close();
  if (answered.kind === 'deadline' || answered.value.kind !== 'http') return undefined;
  const {status, headers, body} = answered.value;
  return {status, headers, body};
}

/** etcdctl snapshot save: the whole database of one member as received over the stream. */
export function* saveSnapshot(env: Env, member: string, user?: User): Fiber<Uint8Array | StepFailure> {
  const client = yield* etcdctl(env, [member], CHANGE_TIMEOUT_US, user);
  const context = client.contextOf({});
  const saved = yield* readSnapshot(env, client, context);
  client.close();
  return saved;
}

/** The whole database of a member that the client chooses. */
export function* readSnapshot(env: Env, client: Client, context: CallContext): Fiber<Uint8Array | StepFailure> {
  const stream = yield* client.openStream('/etcdserverpb.Maintenance/Snapshot', false, context);
  if (!(stream instanceof ClientStream)) return rejection(stream);
  stream.send(snapshotRequest.make());
  stream.halfClose();
  const chunks: Uint8Array[] = [];
  for (;;) {
    const next = yield* select(env, {event: stream.receive, ended: context});
    if (next.kind === 'ended') return {kind: 'tool-failed', error: context.failure.message};
    const event = next.value;
    if (event.kind === 'broken') return {kind: 'connection-broke'};
    if (event.kind === 'message') chunks.push((event.message as SnapshotResponse).blob);
    else return event.failure === undefined ? concatBytes(chunks) : rejection(event.failure);
  }
}
