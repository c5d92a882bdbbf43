// server-core/server-v0/peer-api.ts: the peer port of a voting member of etcd 0.4: raft, joining and leaving, and the settings of the cluster.
// etcd 0.4: server/peer_server_handlers.go. Not modelled: /upgrade, which finds no newer version of the store.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {Connection, Listener} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {errorResponse} from '../v2api/key-error.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {MachineEntry} from './cluster-client.ts';
import {indexBytes} from './cluster-client.ts';
import type {ClusterSettings} from './commands.ts';
import {CommandFields, configCommand, joinCommand, jsonOf, removeCommand, STORE_VERSION} from './commands.ts';
import {sizeOfRequest} from './goraft/messages.ts';
import type {GoraftCommand} from './goraft/raft.ts';
import type {AppliedAt, Etcd0Member} from './member.ts';
import type {PeerReply, PeerRequest} from './peer-client.ts';
import {peerFrame, peerRequestOf} from './peer-client.ts';

const textReply = (status: number, text: string): PeerReply => ({status, body: new TextEncoder().encode(text)});

const NOT_FOUND = textReply(404, '404 page not found\n');

/** Answers requests until the listener is closed. `member`: undefined while this one is a standby, which has no such port. */
export function* servePeers(listener: Listener, env: Env, member: () => Etcd0Member | undefined): Fiber<void> {
  for (;;) {
    const connection = yield* until(listener.accept);
    if (connection === undefined) return;
    env.spawn('peer-connection', serveConnection(connection, member));
  }
}

function* serveConnection(connection: Connection, member: () => Etcd0Member | undefined): Fiber<void> {
  for (;;) {
    const frame = yield* until(connection.receive);
    const request = frame && peerRequestOf(frame);
    if (request === undefined) return connection.close();
    const current = member();
    const reply = current === undefined ? NOT_FOUND : yield* answer(current, request);
    if (connection.ending !== undefined) return;
    try {
      yield* connection.send(peerFrame({kind: 'http-reply', ...reply}));
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      return;
    }
  }
}

function* answer(member: Etcd0Member, request: PeerRequest): Fiber<PeerReply> {
  const {method, path, raft: message, body} = request;
  const {raft, registry, config, stats} = member;
  if (message !== undefined) {
    if (message.kind === 'append') stats.received(message.leader, sizeOfRequest(message));
    const reply = yield* raft.answer(message);
    return reply === undefined ? textReply(500, '\n') : {status: 200, body: new Uint8Array(0), raft: reply};
  }
  const [, name] = /^\/(?:remove|v2\/admin\/machines)\/(.+)$/.exec(path) ?? [];
  if (name !== undefined) {
    if (method === 'DELETE') return yield* change(member, removeCommand(fromUtf8Text(name)), path);
    return path.startsWith('/remove')
      ? textReply(405, '')
      : textReply(200, `${machineJson(member, fromUtf8Text(name))}\n`);
  }
  switch (path) {
    case '/name':
      return textReply(200, config.name);
    case '/version':
      return textReply(200, String(STORE_VERSION));
    case `/version/${STORE_VERSION}/check`:
      return textReply(200, '');
    case '/etcdURL':
      return textReply(200, config.clientUrl);
    case '/log':
      return textReply(200, `[${raft.log.positions.map((position) => `{"Position":${position}}`).join(',')}]\n`);
    case '/join':
      return yield* join(member, body);
    case '/v2/admin/machines':
      return textReply(200, `[${registry.names.map((one) => machineJson(member, one)).join(',')}]\n`);
    case '/v2/admin/config':
      if (method === 'PUT') yield* changeSettings(member, body);
      return textReply(200, `${jsonOf(registry.settings)}\n`);
    default:
      return /^\/version\/\d+\/check$/.test(path) ? textReply(403, '') : NOT_FOUND;
  }
}

/** A change of the members, on the leader; others send the client there. */
function* change(member: Etcd0Member, command: GoraftCommand, path: string): Fiber<PeerReply> {
  const {raft, registry, store} = member;
  if (!raft.isLeader) {
    const url = registry.urlsOf(raft.leader)?.peerUrl;
    if (url === undefined) return textReply(500, errorResponse(v2Error(300, '', store.currentIndex), {}).body);
    return {...textReply(307, ''), location: url + path};
  }
  const outcome = yield* raft.do(command);
  if (outcome.kind === 'done') {
    const {appliedAt} = (outcome.value ?? {}) as Partial<AppliedAt>;
    return {status: 200, body: appliedAt === undefined ? new Uint8Array(0) : indexBytes(appliedAt)};
  }
  const {error} = outcome;
  if (!isV2Error(error)) return textReply(500, `${(error as Error).message}\n`);
  const {status, body} = errorResponse(error, {});
  return textReply(status, body);
}

function* join(member: Etcd0Member, body: Uint8Array): Fiber<PeerReply> {
  const fields = new CommandFields(body);
  const joiner = {name: fields.text('name'), raftURL: fields.text('raftURL'), etcdURL: fields.text('etcdURL')};
  return yield* change(member, joinCommand(joiner), '/join');
}

/** Settings that are not given stay. */
function* changeSettings(member: Etcd0Member, body: Uint8Array): Fiber<void> {
  const given = JSON.parse(new TextDecoder().decode(body)) as Partial<ClusterSettings>;
  const before = member.registry.settings;
  const settings = {
    activeSize: Math.trunc(given.activeSize ?? before.activeSize),
    removeDelay: given.removeDelay ?? before.removeDelay,
    syncInterval: given.syncInterval ?? before.syncInterval,
  };
  yield* change(member, configCommand(settings), '/v2/admin/config');
}

/** `null`: there is no such member. */
function machineJson({registry, raft}: Etcd0Member, name: ByteString): string {
  const urls = registry.has(name) ? registry.urlsOf(name) : undefined;
  if (urls === undefined) return 'null';
  const state: MachineEntry['state'] = name === raft.leader ? 'leader' : 'follower';
  return jsonOf({name, state, clientURL: urls.clientUrl, peerURL: urls.peerUrl});
}
