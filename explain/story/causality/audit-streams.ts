// explain/story/causality/audit-streams.ts: the watch whose response an audit has rejected. An audit judges its streams itself, so they are not in the record,
// and are taken from what the network carried.
import type {Exchange, Transit} from '../../../cluster/evidence/client-exchanges.ts';
import type {WatchLog, WatchLogEntry} from '../../../history/watch-log.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {Seen} from '../seen.ts';

const responseOf = ({body}: Transit): Partial<WatchResponse> => body;

function entryOf(transit: Transit): WatchLogEntry {
  const {header, created, canceled, compactRevision = 0, cancelReason, events = []} = responseOf(transit);
  const at = {atUs: transit.receivedUs ?? transit.sentUs, revision: header?.revision ?? 0};
  if (compactRevision > 0) return {kind: 'compacted', ...at, compactRevision};
  if (canceled) return {kind: 'cancelled', ...at, reason: cancelReason || 'no reason is given'};
  if (created) return {kind: 'created', ...at};
  if (events.length === 0) return {kind: 'progress', ...at};
  const told = events.flatMap(({type, kv}) => {
    if (kv === undefined) return [];
    const {key, value, modRevision, createRevision, version} = kv;
    return [
      {
        type: type === 'delete' ? ('delete' as const) : ('put' as const),
        key,
        value,
        modRevision,
        createRevision,
        version,
      },
    ];
  });
  return {kind: 'events', ...at, events: told};
}

/** A member answers the requests for new watches of a stream in their order. */
function watchOf({member, requests, responses}: Exchange, last: Transit, client: number): WatchLog | undefined {
  const {watchId} = responseOf(last);
  const until = responses.slice(0, responses.indexOf(last) + 1);
  const creations = until.filter((one) => responseOf(one).created);
  const at = creations.findLastIndex((one) => responseOf(one).watchId === watchId);
  const asked = requests.filter(({body}) => (body as WatchRequest).create !== undefined)[at];
  const create = (asked?.body as WatchRequest | undefined)?.create;
  if (asked === undefined || create === undefined) return undefined;
  const {key, rangeEnd, startRevision, prevKv, fragment} = create;
  const filters = create.filters.flatMap((name) => (name === 'no-put' || name === 'no-delete' ? [name] : []));
  const own = until.filter((one) => one.sentUs >= asked.sentUs && responseOf(one).watchId === watchId);
  const request = {key, rangeEnd, startRevision, prevKv, fragment, filters};
  return {id: -1, client, request, openedUs: asked.sentUs, endpoint: member, entries: own.map(entryOf)};
}

/** The watch of an audit that received a response last before this time, if its stream was still open. */
export function auditedWatch({steps, record}: Seen, atUs: number): WatchLog | undefined {
  const last = steps.calls.all
    .filter(({method}) => method === '/etcdserverpb.Watch/Watch')
    .flatMap((exchange) => {
      const transit = exchange.responses.findLast(
        (one) => (one.receivedUs ?? Number.POSITIVE_INFINITY) <= atUs && responseOf(one).header,
      );
      return transit === undefined ? [] : [{exchange, transit}];
    })
    .toSorted((a, b) => (a.transit.receivedUs ?? 0) - (b.transit.receivedUs ?? 0))
    .at(-1);
  // The auditor is the only client that sends requests.
  const client = record.operations.findLast(({callUs}) => callUs <= atUs)?.client ?? 0;
  return last && watchOf(last.exchange, last.transit, client);
}
