// library/journal/real-requests.ts: what real clients sent in a served run, as inputs for simulated clients. Those need no connection, credit or token of
// the recorded run, so any of them can be removed, and case files have verbs for them.

import type {SeenRpc} from '../../cluster/clients/outside/history.ts';
import type {RecordedRpc} from '../../cluster/clients/outside/history-calls.ts';
import {loggedRequest} from '../../cluster/clients/outside/history-watches.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import type {User} from '../../server-core/client/credentials.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type * as pb from '../../server-core/etcdserverpb/types.ts';
import type {WatchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {ConnectionOptions} from '../run/connection.ts';
import type {Input, JournalEntry} from './inputs.ts';
import {JournalPlayer} from './replay.ts';

type OfClient = Extract<Input, {do: 'call' | 'watch' | 'request-progress'}>;

/** One request of a real client. */
export interface RealRequest {
  readonly atUs: number;
  /** The number of its client in the recorded history. */
  readonly client: number;
  readonly member: string;
  readonly login: Pick<ConnectionOptions, 'user' | 'token'>;
  /** Its `client` means nothing yet. */
  readonly input: OfClient;
  /** Of a unary call that has succeeded. */
  response?: {readonly header?: pb.ResponseHeader | undefined};
}

/** Replays the entries, and returns the unary calls and the watches of real clients. */
export function realRequestsIn(options: SimulatedOptions, entries: readonly JournalEntry[]): RealRequest[] {
  const player = new JournalPlayer(options);
  const {port, driver} = player;
  const requests: RealRequest[] = [];
  const logins = new Map<number, User>();
  driver.outside.listener = ({client, member, method, token, user}: SeenRpc): RecordedRpc => {
    let last: RealRequest | undefined;
    return {
      sent: (message) => {
        const {name, password} = message as User;
        if (method === '/etcdserverpb.Auth/Authenticate') return void logins.set(client, {name, password});
        const input = inputOf(method, message, port.recorder.releaseOf(member));
        const known = logins.get(client);
        const login = known !== undefined ? {user: known} : user === undefined || token === undefined ? {} : {token};
        last = input && {atUs: port.nowUs(), client, member, login, input};
        if (last !== undefined) requests.push(last);
      },
      received: (response) => {
        if (last?.input.do === 'call') last.response = response;
      },
      ended: () => undefined,
    };
  };
  player.play(entries);
  return requests;
}

function inputOf(method: Method, request: object, release: string | undefined): OfClient | undefined {
  if (RPCS[method].kind === 'unary') return {do: 'call', client: 0, method, request};
  if (method !== '/etcdserverpb.Watch/Watch') return undefined;
  const {create, progress} = request as WatchRequest;
  if (create !== undefined) return {do: 'watch', client: 0, request: loggedRequest(create, release)};
  return progress === undefined ? undefined : {do: 'request-progress', client: 0};
}

/** The request for a store that begins empty where the recorded one had the revision `base`. */
export function fromRevision(real: RealRequest, base: number): RealRequest {
  const {input, response} = real;
  const moved = (revision: number): number => (revision <= 0 ? revision : Math.max(1, revision - base + 1));
  if (input.do === 'watch') {
    const {startRevision, ...rest} = input.request;
    const from = startRevision === undefined ? {} : {startRevision: moved(startRevision)};
    return {...real, input: {...input, request: {...rest, ...from}}};
  }
  if (input.do !== 'call') return real;
  const {method, request} = input;
  if (method === '/etcdserverpb.KV/Range' || method === '/etcdserverpb.KV/Compact')
    return {...real, input: {...input, request: {...request, revision: moved((request as pb.RangeRequest).revision)}}};
  if (method !== '/etcdserverpb.KV/Txn' || response === undefined) return real;
  // Its conditions are about keys that this store lacks, so it does what it did.
  const {success, failure} = request as pb.TxnRequest;
  const ops = (response as pb.TxnResponse).succeeded ? success : failure;
  const [only] = ops;
  const alone = only !== undefined && only.kind !== 'none' && ops.length === 1 ? only : undefined;
  const call =
    alone === undefined
      ? {method, request: {compare: [], success: ops, failure: []}}
      : {method: METHODS[alone.kind], request: alone.request};
  return {...real, input: {...input, ...call}};
}

const METHODS = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  'delete-range': '/etcdserverpb.KV/DeleteRange',
  txn: '/etcdserverpb.KV/Txn',
} as const;

/** A new client needs this long to connect. */
const CONNECT_US = 200_000;
/** As the clients of case files have it. */
const TIMEOUT_US = 20_000_000;

/** One simulated client for each member and user, and their requests. No other input may open a client. */
export function inputsOf(requests: readonly RealRequest[]): Omit<JournalEntry, 'event'>[] {
  const clients = new Map<string, number>();
  return requests.flatMap(({atUs, member, login, input}) => {
    const name = JSON.stringify([member, login]);
    const isNew = !clients.has(name);
    const client = clients.getOrInsertComputed(name, () => clients.size);
    const open: Input = {
      do: 'open-client',
      options: {endpoints: [clientAddress(member)], requestTimeoutUs: TIMEOUT_US, ...login},
    };
    return [...(isNew ? [{atUs: Math.max(1, atUs - CONNECT_US), input: open}] : []), {atUs, input: {...input, client}}];
  });
}
