// server-core/server-v0/cluster-client.ts: the requests of a member of etcd 0.4 to others before it joins them. etcd 0.4: server/client.go.
import {addressOf} from '../../base/address.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {ClusterSettings, Joiner} from './commands.ts';
import {joinCommand, STORE_VERSION} from './commands.ts';
import type {Limits, PeerClient, PeerReply, PeerRequest} from './peer-client.ts';

/** A member as /v2/admin/machines shows it. */
export interface MachineEntry {
  readonly name: ByteString;
  readonly state: 'leader' | 'follower';
  readonly clientURL: ByteString;
  readonly peerURL: ByteString;
}

const REDIRECTIONS_MAX = 10;
const NO_MORE_PEERS = 103;
const NO_BODY = new Uint8Array(0);

/** Why a member does not join. `isFinal`: the cluster does not want it, so others would reject it too. */
export interface JoinProblem {
  readonly kind: 'problem';
  readonly isFinal: boolean;
  readonly text: string;
}

const problem = (text: string, isFinal = false): JoinProblem => ({kind: 'problem', isFinal, text});

export class ClusterClient {
  private readonly client: PeerClient;
  private readonly limits: Limits;

  constructor(client: PeerClient, limits: Limits) {
    this.client = client;
    this.limits = limits;
  }

  /** The members that this one lists; undefined: it cannot be reached, or is a standby. */
  *machines(peerUrl: string): Fiber<readonly MachineEntry[] | undefined> {
    return yield* this.json<readonly MachineEntry[]>(peerUrl, '/v2/admin/machines');
  }

  *settings(peerUrl: string): Fiber<ClusterSettings | undefined> {
    return yield* this.json<ClusterSettings>(peerUrl, '/v2/admin/config');
  }

  /** Joins through a member; the index of the entry, or why not. `isListed`: it may have a place already. */
  *join(peerUrl: string, joiner: Joiner, machines: readonly MachineEntry[]): Fiber<number | JoinProblem> {
    const version = yield* this.request(peerUrl, {method: 'GET', path: '/version', body: NO_BODY});
    if (version?.status !== 200) return problem('fail checking join version');
    if (textOf(version) !== String(STORE_VERSION)) return problem('fail passing version compatibility', true);
    const settings = yield* this.settings(peerUrl);
    if (settings === undefined) return problem('fail getting cluster config');
    const isListed = machines.some(({name}) => name === joiner.name);
    if (!isListed && settings.activeSize <= machines.length)
      return problem(`stop joining because the cluster is full with ${machines.length} nodes`, true);
    return yield* this.add(peerUrl, joiner);
  }

  private *add(peerUrl: string, joiner: Joiner): Fiber<number | JoinProblem> {
    const body = joinCommand(joiner).content ?? NO_BODY;
    let to = peerUrl;
    for (let i = 0; i < REDIRECTIONS_MAX; i++) {
      const reply = yield* this.request(to, {method: 'PUT', path: '/join', body});
      if (reply === undefined) return problem('fail on join request');
      if (reply.status === 307 && reply.location !== undefined) to = reply.location;
      else if (reply.status === 200) return indexIn(reply.body);
      else return problem(`fail on join request: ${textOf(reply)}`, codeIn(reply) === NO_MORE_PEERS);
    }
    return problem('stopped after 10 redirects');
  }

  private *json<Value>(peerUrl: string, path: string): Fiber<Value | undefined> {
    const reply = yield* this.request(peerUrl, {method: 'GET', path, body: NO_BODY});
    return reply?.status === 200 ? (JSON.parse(textOf(reply)) as Value) : undefined;
  }

  private *request(url: string, request: PeerRequest): Fiber<PeerReply | undefined> {
    return yield* this.client.send(addressOf(url), request, this.limits);
  }
}

const textOf = ({body}: PeerReply): string => new TextDecoder().decode(body);

function codeIn(reply: PeerReply): number | undefined {
  const text = textOf(reply);
  return text.startsWith('{') ? (JSON.parse(text) as {readonly errorCode?: number}).errorCode : undefined;
}

/** Go: binary.PutUvarint into eight bytes, and back. */
export function indexBytes(index: number): Uint8Array {
  const bytes = new Uint8Array(8);
  let rest = index;
  let at = 0;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[at++] = (rest & 0x7f) | 0x80;
  bytes[at] = rest;
  return bytes;
}

function indexIn(bytes: Uint8Array): number {
  let index = 0;
  let scale = 1;
  for (const byte of bytes) {
    index += (byte & 0x7f) * scale;
    if (byte < 0x80) break;
    scale *= 0x80;
  }
  return index;
}
