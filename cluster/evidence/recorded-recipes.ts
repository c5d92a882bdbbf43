// cluster/evidence/recorded-recipes.ts: locks and elections that a client implements itself, with clientv3/concurrency. Members see only the requests
// that they consist of, so the history gets a call for its result: the client has the lock, or it leads.
import type {Fiber} from '../../base/env/fiber.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import type {CallContext} from '../../server-core/client/call-context.ts';
import type {CallError, Client} from '../../server-core/client/client.ts';
import type {Election, Mutex} from '../../server-core/client/concurrency.ts';
import type {Session} from '../../server-core/client/session.ts';
import {callOutcomeOf} from './record-call.ts';
import {RecordedClient} from './recorded-client.ts';

/** Waits for the lock with this name. */
export function* recordedLock(
  mutex: Mutex,
  {lease, recipe}: Session,
  name: string,
  context: CallContext,
): Fiber<CallError | undefined> {
  const returned = logOf(recipe.client, 'concurrency/Mutex.Lock', {name, lease});
  const failure = yield* mutex.lock(context);
  returned(failure ?? {key: mutex.key, header: mutex.header});
  return failure;
}

/** Waits until the candidate is elected. */
export function* recordedCampaign(
  election: Election,
  {lease, recipe}: Session,
  {name, value}: {readonly name: string; readonly value: string},
  context: CallContext,
): Fiber<CallError | undefined> {
  const returned = logOf(recipe.client, 'concurrency/Election.Campaign', {name, lease, value});
  const failure = yield* election.campaign(value, context);
  const {key, revision} = election;
  returned(failure ?? {leader: {name, key, revision, lease}});
  return failure;
}

/** A client that is not recorded has no log. */
function logOf(client: Client, method: string, request: LoggedFields): (result: CallError | LoggedFields) => void {
  const returned = client instanceof RecordedClient ? client.log(method, request) : undefined;
  return (result) => returned?.(isFailure(result) ? callOutcomeOf(result) : {kind: 'ok', response: result});
}

const isFailure = (result: CallError | LoggedFields): result is CallError => 'effect' in result;
