// cluster/evidence/specification/seen-calls.ts: what clients have sent to binaries and received from them, each with the part of
// the log within which the member must have answered. Every attempt of a call counts by itself.
import type {ByteString} from '../../../base/byte-string.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import type {AuthenticateRequest, AuthenticateResponse} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {StatusResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {RAFT_CHANGES} from '../../../server-core/release/ledger/raft.ts';
import {type Answer, ok} from '../../../server-core/rpctypes/error.ts';
import {bytesOf} from '../../protocol/wire/wire-bytes.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import type {CommittedLog} from '../committed-log.ts';
import type {ModelSettings} from './model-state.ts';

/** A member has applied at least this entry, and has at least this revision. */
export interface Progress {
  readonly index: number;
  readonly revision: number;
}

/** One process of a member, and what its clients have seen. */
export interface SeenProcess {
  readonly member: string;
  readonly settings: ModelSettings;
  readonly log: Pick<CommittedLog, 'commit' | 'writtenIndex' | 'awaitingWrite'>;
  /** The least progress among the members that run. */
  readonly slowest: () => Progress;
  /** What its responses have shown so far. */
  progress: Progress;
  readonly calls: SeenCall[];
  readonly watchStreams: SeenWatchStream[];
}

/** What was known when a request was sent. */
export interface Sent<Request> {
  readonly request: Request;
  readonly progress: Progress;
  readonly slowest: Progress;
  readonly commit: number;
}

/** What was known when a response arrived. */
export interface Arrival {
  readonly atUs: number;
  /** No member can have applied more. */
  readonly writtenIndex: number;
}

export interface SeenCall extends Sent<object>, Arrival {
  readonly method: Method;
  readonly token: string | undefined;
  readonly answer: Answer<object>;
}

export interface SeenWatchStream {
  readonly token: string | undefined;
  /** Requests and responses in the order in which the client has handled them. */
  readonly messages: (Sent<WatchRequest> | (Arrival & {readonly response: WatchResponse}))[];
}

interface OpenCall {
  readonly method: Method;
  readonly token: string | undefined;
  /** Each gets one response. */
  readonly unanswered: Sent<object>[];
  readonly stream: SeenWatchStream | undefined;
}

/** Listens to one connection to the process. `owners` learns the user of each token that a member gives out. */
export function tapCalls(process: SeenProcess, owners: Map<string, ByteString>, nowUs: () => number): PayloadTap {
  const open = new Map<number, OpenCall>();
  const {acknowledgesBeforeStored} = switchesOf(RAFT_CHANGES, process.settings.release);
  const arrived = <T extends object>(what: T): T & Arrival => {
    const seen = {...what, atUs: nowUs(), writtenIndex: process.log.writtenIndex};
    // A single member of such a release can be one write ahead of its WAL.
    if (acknowledgesBeforeStored) process.log.awaitingWrite.push(seen);
    return seen;
  };
  const request = (id: number, message: object): void => {
    const call = open.get(id);
    // Who sends bytes compares the responses himself.
    if (call === undefined || bytesOf(message) !== undefined) return void open.delete(id);
    const sent = {request: message, progress: process.progress, slowest: process.slowest(), commit: process.log.commit};
    if (call.stream === undefined) call.unanswered.push(sent);
    else call.stream.messages.push(sent as Sent<WatchRequest>);
  };
  const respond = (id: number, answer: Answer<object>): void => {
    const call = open.get(id);
    if (call === undefined) return;
    const {method, token, stream} = call;
    const sent = call.unanswered.shift();
    if (sent !== undefined) process.calls.push(arrived({...sent, method, token, answer}));
    if (answer.kind === 'error') return;
    stream?.messages.push(arrived({response: answer.response as WatchResponse}));
    process.progress = progressAfter(process.progress, answer.response);
    if (method === '/etcdserverpb.Auth/Authenticate' && sent !== undefined)
      owners.set((answer.response as AuthenticateResponse).token, (sent.request as AuthenticateRequest).name);
  };
  return {
    sent(payload: ClientPayload): void {
      if (payload.kind === 'call' || payload.kind === 'open') {
        const {id, method, metadata: {token} = {}} = payload;
        const stream = method === '/etcdserverpb.Watch/Watch' ? {token, messages: []} : undefined;
        if (stream !== undefined) process.watchStreams.push(stream);
        open.set(id, {method, token, unanswered: [], stream});
      }
      if (payload.kind === 'call') request(payload.id, payload.request);
      if (payload.kind === 'message') request(payload.id, payload.message);
      if (payload.kind === 'cancel') open.delete(payload.id);
    },
    received(payload: ClientPayload): void {
      if (payload.kind === 'message') respond(payload.id, ok(payload.message));
      if (payload.kind === 'reply') respond(payload.id, ok(payload.response));
      if (payload.kind === 'failure') respond(payload.id, payload.error);
      if (payload.kind === 'end' && payload.error !== undefined) respond(payload.id, payload.error);
      if (payload.kind === 'reply' || payload.kind === 'failure' || payload.kind === 'end') open.delete(payload.id);
    },
  };
}

function progressAfter(before: Progress, {header, raftAppliedIndex = 0}: Partial<StatusResponse>): Progress {
  const revision = header?.revision ?? 0;
  if (revision <= before.revision && raftAppliedIndex <= before.index) return before;
  return {index: Math.max(before.index, raftAppliedIndex), revision: Math.max(before.revision, revision)};
}
