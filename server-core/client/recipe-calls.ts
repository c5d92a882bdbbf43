// server-core/client/recipe-calls.ts: the calls that locks and elections are made of. etcd: client/v3/concurrency key.go, op.go.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import {byCreation} from '../etcdserverpb/concurrency-requests.ts';
import type {
  DeleteRangeResponse,
  KeyValue,
  RangeRequest,
  RangeResponse,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../etcdserverpb/types.ts';
import {deleteRangeRequest} from '../etcdserverpb/types.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {ERR_COMPACTED, ERR_LOST_WATCHER} from '../rpctypes/errors.ts';
import type {CallContext} from './call-context.ts';
import type {CallError, Client, Success} from './client.ts';
import type {LeaseClient} from './lease-client.ts';
import type {WatchEvent, Watcher} from './watcher.ts';

/** What a recipe works with. */
export interface RecipeClient {
  readonly client: Client;
  readonly watcher: Watcher;
  readonly leases: LeaseClient;
}

/** A failure of the recipe itself, which no server gave. */
export const recipeFailure = (error: RpcError): CallError => ({...error, effect: 'none'});

export function* get(
  {client}: RecipeClient,
  request: RangeRequest,
  context: CallContext,
): Fiber<Success<RangeResponse> | CallError> {
  return yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', request, {within: context});
}

export function* deleteKey(
  {client}: RecipeClient,
  key: ByteString,
  context: CallContext,
): Fiber<Success<DeleteRangeResponse> | CallError> {
  return yield* client.ask<DeleteRangeResponse>('/etcdserverpb.KV/DeleteRange', deleteRangeRequest(key), {
    within: context,
  });
}

export function* transact(
  {client}: RecipeClient,
  request: TxnRequest,
  context: CallContext,
): Fiber<Success<TxnResponse> | CallError> {
  return yield* client.ask<TxnResponse>('/etcdserverpb.KV/Txn', request, {within: context});
}

/** The pairs that a range inside a transaction found. */
export const pairsOf = (op: ResponseOp | undefined): readonly KeyValue[] =>
  op?.kind === 'range' ? op.response.kvs : [];

/** Until no key below the prefix is left that was created at or before that revision. etcd: waitDeletes. */
export function* waitDeletes(
  recipe: RecipeClient,
  prefix: ByteString,
  maxCreateRevision: number,
  context: CallContext,
): Fiber<Success<RangeResponse> | CallError> {
  const request = byCreation(prefix, 'descend', maxCreateRevision);
  for (;;) {
    const found = yield* get(recipe, request, context);
    if (found.kind === 'error') return found;
    const last = found.response.kvs[0];
    if (last === undefined) return found;
    const failure = yield* waitDelete(recipe, last.key, found.response.header.revision, context);
    if (failure !== undefined) return failure;
  }
}

/** Waits until the key is deleted at this revision or later. etcd: waitDelete. */
function* waitDelete(
  {client, watcher}: RecipeClient,
  key: ByteString,
  startRevision: number,
  context: CallContext,
): Fiber<CallError | undefined> {
  const watch = watcher.watch({key, startRevision});
  try {
    for (;;) {
      const next = yield* select(client.env, {event: watch.receive, ended: context});
      if (next.kind === 'ended') return {...context.failure, effect: 'none'};
      const event = next.value;
      if (event.kind === 'ended') return lostWatch(event);
      if (event.kind === 'events' && event.events.some(({type}) => type === 'delete')) return undefined;
    }
  } finally {
    watch.cancel();
  }
}

function lostWatch({end}: Extract<WatchEvent, {kind: 'ended'}>): CallError {
  if (end.kind === 'failed') return {kind: 'error', code: end.code, message: end.message, effect: 'none'};
  if (end.kind === 'compacted') return recipeFailure(ERR_COMPACTED);
  return recipeFailure(ERR_LOST_WATCHER);
}
