// server-core/discovery/v2-discovery.ts: the initial members of a new cluster find each other in a directory of the v2 API, as at
// discovery.etcd.io: `_config/size`, and a key for each member. The first `size` by creation are the cluster. 2.0 to 3.6.
// etcd 2.3: discovery/discovery.go.
// Not modelled: --discovery-proxy, and the texts of 2.1 for responses that are no JSON.

import type {Fiber, MonotonicClock} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import type {MemberId} from '../../base/ids.ts';
import {formatId, NO_MEMBER} from '../../base/ids.ts';
import {ServerEnded} from '../membership/process-end.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';
import type {FoundMember} from './discovery.ts';
import {initialClusterText, membersIn, RETRY_EXPONENT_MAX, TEXTS} from './discovery.ts';

/** A request to the discovery service. */
export interface RegistryRequest {
  readonly method: 'GET' | 'PUT';
  /** Path and query. */
  readonly target: string;
  readonly body?: string;
}

/** The response of the service with its X-Etcd-Index, or why there is none. */
export type RegistryReply =
  | {readonly kind: 'response'; readonly status: number; readonly index: number; readonly body: string}
  | {readonly kind: 'timeout'}
  | {readonly kind: 'no-connection'; readonly message: string};

/** How a member reaches the discovery service. */
export interface V2DiscoveryService {
  ask(request: RegistryRequest, timeoutUs?: number): Fiber<RegistryReply>;
}

export interface V2DiscoveryHost {
  readonly release: string;
  readonly clock: MonotonicClock;
  readonly service: V2DiscoveryService;
  /** The path of the directory. */
  readonly directory: string;
  readonly id: MemberId;
  readonly note: (text: string) => void;
}

/** client.DefaultRequestTimeout. */
const TIMEOUT_US = 5_000_000;
const NOT_FOUND = 404;
const SERVER_ERROR = 500;
const NODE_EXISTS = 105;

interface KeyNode {
  readonly key: string;
  readonly value?: string;
  readonly createdIndex: number;
  readonly nodes?: readonly KeyNode[];
}

interface KeyAnswer {
  readonly errorCode?: number;
  readonly message?: string;
  readonly cause?: string;
  readonly index: number;
  readonly node?: KeyNode;
}

interface Registry {
  readonly size: number;
  readonly index: number;
  readonly found: readonly KeyNode[];
}

const baseOf = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/** Registers this member and waits until the cluster is complete. Throws ServerEnded. etcd: JoinCluster. */
export function* discoverV2Cluster(host: V2DiscoveryHost, self: FoundMember): Fiber<FoundMember[]> {
  const discovery = new V2Discovery(host);
  yield* discovery.check();
  yield* discovery.register(initialClusterText(self));
  return yield* discovery.members();
}

/** Waits until the cluster is complete, for a process that is none of its members. Throws ServerEnded. etcd: GetCluster. */
export function membersOfFullCluster(host: Omit<V2DiscoveryHost, 'id'>): Fiber<FoundMember[]> {
  return new V2Discovery({...host, id: NO_MEMBER}).members();
}

/** Did the start end because the cluster has no place for the member? */
export const isClusterFull = (error: unknown): boolean =>
  error instanceof ServerEnded && error.text.includes(TEXTS.full);

class V2Discovery {
  private readonly host: V2DiscoveryHost;
  private readonly ownKey: string;
  private readonly switches: Switches<typeof ERA_CHANGES>;
  private retries = 0;

  constructor(host: V2DiscoveryHost) {
    this.host = host;
    this.switches = switchesOf(ERA_CHANGES, host.release);
    this.ownKey = `${host.directory}/${formatId(host.id)}`;
  }

  /** Throws ServerEnded where this member has no place. etcd: checkCluster. */
  *check(): Fiber<Registry> {
    const {id} = this.host;
    const registry = yield* this.list();
    const {size, found} = registry;
    const place = found.findIndex(({key}) => baseOf(key) === formatId(id));
    const isFull = place < 0 ? found.length >= size : place >= size;
    if (isFull && id !== NO_MEMBER) throw this.ended(TEXTS.full);
    return {...registry, found: found.slice(0, size)};
  }

  /** The size of the cluster and all that have registered, in their order. */
  private *list(): Fiber<Registry> {
    const {directory} = this.host;
    for (;;) {
      const sized = yield* this.read(`${directory}/_config/size`);
      const listed = sized === undefined ? undefined : yield* this.read(directory);
      if (sized === undefined || listed === undefined) {
        yield* this.backOff('cluster status check');
        continue;
      }
      const text = sized.node?.value ?? '';
      const size = /^[+-]?\d+$/.test(text) ? Number(text) : 0;
      if (size <= 0) throw this.ended(TEXTS['size-bad']);
      const found = (listed.node?.nodes ?? []).filter(({key}) => baseOf(key) !== '_config');
      found.sort((a, b) => a.createdIndex - b.createdIndex);
      return {size, index: listed.index, found};
    }
  }

  /** A member that registered before, and lost its files or stopped too soon, cannot return. etcd: createSelf. */
  *register(contents: string): Fiber<void> {
    const body = `value=${encodeURIComponent(contents)}`;
    const response = yield* this.host.service.ask(
      {method: 'PUT', target: `${this.ownKey}?prevExist=false`, body},
      TIMEOUT_US,
    );
    if (answerIn(response)?.errorCode === NODE_EXISTS) throw this.ended(TEXTS['duplicate-id']);
    if (answerIn(response)?.node === undefined) throw this.ended(this.errorOf(response));
    this.host.note(`registered at the discovery service as ${contents}`);
  }

  /** The initial members. etcd: nodesToCluster. */
  *members(): Fiber<FoundMember[]> {
    const {size, found} = yield* this.completed();
    const members = membersIn(
      found.map(({value = ''}) => value),
      'invalid-url',
    );
    if (members.length !== size) throw this.ended(TEXTS['duplicate-name']);
    return members;
  }

  /** All members, once there are enough. etcd: checkCluster, waitNodes. */
  private *completed(): Fiber<Registry> {
    for (;;) {
      const {size, index, found} = yield* this.check();
      const all = [...found];
      let last: number | undefined = index;
      while (all.length < size && last !== undefined) {
        this.host.note(`waiting for peers from discovery service: ${all.length} of ${size}`);
        last = yield* this.addNext(all, last);
      }
      if (all.length >= size) return {size, index, found: all};
      yield* this.backOff('waiting for other nodes');
    }
  }

  /** Waits for the next member after that index, and returns its index. Undefined: no connection. */
  private *addNext(all: KeyNode[], index: number): Fiber<number | undefined> {
    const target = `${this.host.directory}?wait=true&recursive=true&waitIndex=${index + 1}`;
    const response = yield* this.host.service.ask({method: 'GET', target});
    // A watch without an event ends with an empty body.
    if (response.kind === 'response' && response.status === 200 && response.body.trim() === '') return index;
    const node = this.accepted(response)?.node;
    if (node === undefined) return undefined;
    all.push(node);
    return node.createdIndex;
  }

  private *read(target: string): Fiber<KeyAnswer | undefined> {
    return this.accepted(yield* this.host.service.ask({method: 'GET', target}, TIMEOUT_US));
  }

  /** The node in a response. Undefined: the request is to be repeated. Throws ServerEnded for all other errors. */
  private accepted(reply: RegistryReply): KeyAnswer | undefined {
    const answer = answerIn(reply);
    if (answer?.node !== undefined) return answer;
    const {exitsAtDiscoveryTimeout, waitsForDiscoveryService} = this.switches;
    if (reply.kind === 'timeout' ? !exitsAtDiscoveryTimeout : isUnavailable(reply) && waitsForDiscoveryService)
      return undefined;
    throw this.ended(this.errorOf(reply));
  }

  /** What etcd's client makes of a request that failed. */
  private errorOf(reply: RegistryReply): string {
    const {quotesDiscoveryErrors, waitsForDiscoveryService} = this.switches;
    if (reply.kind === 'timeout') return DEADLINE_EXCEEDED.message;
    if (isUnavailable(reply) && waitsForDiscoveryService) return 'client: etcd cluster is unavailable or misconfigured';
    if (reply.kind === 'no-connection') return reply.message;
    if (!quotesDiscoveryErrors)
      return reply.status === NOT_FOUND ? TEXTS['size-missing'] : `unrecognized HTTP status code ${reply.status}`;
    const answer = answerIn(reply);
    if (answer === undefined) return 'discovery: bad discovery endpoint';
    return `${answer.errorCode}: ${answer.message} (${answer.cause}) [${answer.index}]`;
  }

  private ended(error: string): ServerEnded {
    const isWrapped = this.switches.wrapsDiscoveryErrors && this.host.id !== NO_MEMBER;
    return new ServerEnded(isWrapped ? `failed to join discovery cluster (${error})` : error);
  }

  private *backOff(step: string): Fiber<void> {
    const {clock, note, release} = this.host;
    if (this.retries < RETRY_EXPONENT_MAX || !switchesOf(START_CHANGES, release).limitsDiscoveryWait) this.retries++;
    const seconds = 2 ** this.retries;
    note(`${step}: error connecting to discovery service, retrying in ${seconds}s`);
    yield* sleepUs(clock, seconds * 1_000_000);
  }
}

const isUnavailable = (reply: RegistryReply): boolean => reply.kind !== 'response' || reply.status >= SERVER_ERROR;

/** Undefined: there is no response, or it is no JSON. */
function answerIn(reply: RegistryReply): KeyAnswer | undefined {
  if (reply.kind !== 'response' || !reply.body.startsWith('{')) return undefined;
  return {...(JSON.parse(reply.body) as KeyAnswer), index: reply.index};
}
