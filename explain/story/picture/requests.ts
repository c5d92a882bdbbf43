// explain/story/picture/requests.ts: the requests of clients in a picture: their bars, the events that they belong to, and an arrow for each request and response.

import {describeBytes} from '../../../base/byte-string.ts';
import {type Exchange, HTTP, type Transit} from '../../../cluster/evidence/client-exchanges.ts';
import {callOf} from '../../../cluster/evidence/translate.ts';
import type {LoggedCall, LoggedFields} from '../../../history/call-log.ts';
import type {LeaseLog} from '../../../history/lease-log.ts';
import type {KvRequest, Operation} from '../../../history/operation.ts';
import type {WatchLog, WatchLogEntry} from '../../../history/watch-log.ts';
import {describeKeys, describeRequest} from '../../../reports/describe.ts';
import {counted} from '../../../reports/format.ts';
import type {DrawnMessage, DrawnOperation, StoryEvent} from '../../../reports/story/story.ts';
import {outcomeText, rangesOf} from '../causality/phrases.ts';
import {clientName, type Seen, withoutPadding} from '../seen.ts';
import {overlaps, type Window} from './window.ts';

/** With more, those that belong to no event are omitted. */
const REQUESTS_MAX = 60;
/** Of a request that was sent repeatedly, the first attempt and the last ones. */
const ATTEMPTS_MAX = 3;
const LIMITS = {valueSizeMax: 16, itemCountMax: 2};
const WORDS_MAX = 60;
const LABEL_MAX = 36;

/** A bar with what finds its arrows. */
export interface Request extends DrawnOperation {
  /** Of a request for keys. */
  readonly operation?: Operation | undefined;
  /** The finding is about it. */
  readonly isFailing?: boolean;
  /** It has no response. */
  readonly isOpen?: boolean;
  /** The times at which an event is about it, and about no other request that is open. */
  readonly momentsUs: readonly number[];
  readonly arrows: (event: number, events: readonly number[]) => DrawnMessage[];
}

/** The requests of the clients that the events or the finding are about. */
export function requestsIn(
  seen: Seen,
  events: readonly StoryEvent[],
  window: Window,
): {readonly requests: Request[]; readonly arrows: DrawnMessage[]} {
  const {operations, calls = [], watches = [], leases = []} = seen.record;
  const all = [
    ...operations.filter(({client}) => client >= 0).map((operation) => ofOperation(operation, seen)),
    ...calls.map((call) => ofCall(call, seen)),
    ...watches.map((watch) => ofWatch(watch, seen, events, window)),
    ...leases.flatMap((lease) => renewalsOf(lease, seen, events)),
  ].filter(({fromUs, toUs}) => overlaps(window, fromUs, toUs));
  const eventsOf = link(all, seen, events);
  const lanes = new Set([...events, ...eventsOf.keys()].map(({lane}) => lane));
  const shown = all.filter(({lane}) => lanes.has(lane));
  const drawn = shown.filter((request) => eventsOf.has(request));
  // The others are background, where their lane is free: in rows they would be too thin to see.
  for (const other of shown.length <= REQUESTS_MAX ? shown : []) {
    const isCovered = drawn.some(
      (one) => one.lane === other.lane && one.fromUs < other.toUs && other.fromUs < one.toUs,
    );
    if (!isCovered && !eventsOf.has(other)) drawn.push(other);
  }
  const requests = drawn.map((request) => {
    const own = eventsOf.get(request) ?? [];
    return {...request, event: own.findLast((event) => events[event]?.isBad) ?? own.at(-1)};
  });
  const arrows = [...eventsOf].flatMap(([request, own]) =>
    request.arrows(own.findLast((event) => events[event]?.isBad) ?? own.at(-1) ?? 0, own),
  );
  return {requests, arrows};
}

/** The events of each request that has any. */
function link(all: readonly Request[], {finding}: Seen, events: readonly StoryEvent[]): Map<Request, number[]> {
  const linked = new Map<Request, number[]>();
  const add = (request: Request, event: number) => linked.set(request, [...(linked.get(request) ?? []), event]);
  for (const [event, {lane, atUs, isBad}] of events.entries()) {
    const own = all.filter((request) => request.lane === lane);
    const exact = own.filter(({momentsUs}) => momentsUs.includes(atUs));
    // One request can begin at the moment at which another one ends; an event reports the outcome.
    const ended = exact.filter(({toUs, isFailing}) => toUs === atUs || (isFailing === true && isBad));
    const meant = ended.length > 0 ? ended : exact;
    // A client can send many at once.
    for (const request of meant.some(({isFailing}) => isFailing)
      ? meant.filter(({isFailing}) => isFailing)
      : meant.slice(-1))
      add(request, event);
    if (exact.length > 0 || !isBad) continue;
    // A check of calls gives the time of the call that broke the rule, and the event can be on the lane of its member.
    // A request that is open when a finding ends the run has no part in it.
    const broken = all.find(
      ({fromUs, toUs, isOpen}) => atUs === finding.atUs && (atUs === fromUs || (atUs === toUs && isOpen !== true)),
    );
    if (broken !== undefined) add(broken, event);
  }
  // The request that shows the failure has its arrows even if no event is about it.
  const failing = all.find(({isFailing}) => isFailing);
  if (failing !== undefined && !linked.has(failing)) {
    const distances = events.map(({atUs}) => Math.abs(atUs - failing.toUs));
    add(failing, distances.indexOf(Math.min(...distances)));
  }
  // What is wrong with a watch can be reported on the lane of its member.
  const told = events.findLastIndex(({isBad, atUs}) => isBad && atUs === finding.atUs);
  if (failing?.isWatch === true && told >= 0 && linked.get(failing)?.includes(told) !== true) add(failing, told);
  return linked;
}

const outcomeOf = ({outcome}: Operation | LoggedCall): DrawnOperation['outcome'] =>
  outcome.kind === 'ok' ? 'ok' : outcome.kind === 'error' && outcome.effect === 'none' ? 'rejected' : 'unknown';

/** etcd's message without the code of gRPC and the name of the package. */
const errorWords = (error: string): string =>
  error
    .replace(/^(\w+: )?(rpc error: code = \w+ desc = )?(etcdserver: )?/, '')
    .replaceAll(/\s+/g, ' ')
    .trim();

const arrowWords = (error: string): string => (errorWords(error).length > WORDS_MAX ? 'error' : errorWords(error));

const REQUEST_WORDS = {range: 'get', put: 'put', 'delete-range': 'delete', txn: 'txn', 'lease-revoke': 'revoke'};

/** The event has the whole request. A label that is too long for a narrow screen has only its kind and its keys. */
function labelOf(request: KvRequest): string {
  const whole = withoutPadding(describeRequest(request, LIMITS)).replaceAll(/\.×\d+/g, '');
  if (whole.length <= LABEL_MAX) return whole;
  const keys = [...new Set(rangesOf(request).map(({key}) => describeBytes(key)))];
  const short = `${REQUEST_WORDS[request.kind]}${request.kind === 'txn' ? ' on' : ''} ${keys.join(', ')}`;
  return keys.length > 0 && short.length <= LABEL_MAX ? short : REQUEST_WORDS[request.kind];
}

function ofOperation(operation: Operation, seen: Seen): Request {
  const {client, callUs, returnUs = seen.record.statistics.simulatedUs, request, outcome} = operation;
  const said = outcome.kind === 'error' ? errorWords(outcome.error) : outcomeText(operation);
  const bar = {lane: clientName(client), fromUs: callUs, toUs: returnUs};
  const isOwn = ({method, requests: [first]}: Exchange): boolean =>
    method === callOf(request).method &&
    (!('key' in request) || fieldOf(first, 'key') === request.key) &&
    (request.kind !== 'put' || fieldOf(first, 'value') === request.value);
  const answer = outcome.kind === 'ok' && request.kind === 'range' ? `revision ${outcome.response.revision}` : 'ok';
  return {
    ...bar,
    operation,
    isOpen: outcome.kind === 'open',
    isFailing: operation.id === seen.finding.operations?.[0],
    text: `${labelOf(request)} → ${said}`,
    outcome: outcomeOf(operation),
    momentsUs: [callUs, returnUs],
    arrows: (event) =>
      attemptArrows(
        attemptsOf(bar, isOwn, outcome.kind === 'ok', seen),
        bar,
        [REQUEST_WORDS[request.kind], answer],
        event,
      ),
  };
}

const fieldOf = (transit: Transit | undefined, name: string): unknown =>
  (transit?.body as Readonly<Record<string, unknown>> | undefined)?.[name];

/** The status of HTTP, the TTL of a lease, or how long its list is. */
function responseWords({status, ttl, leases, alarms, members}: LoggedFields): string {
  if (typeof status === 'number') return `${status}`;
  if (typeof ttl === 'number') return `TTL ${ttl} s`;
  const [noun, list] =
    Object.entries({lease: leases, alarm: alarms, member: members}).find(([, one]) => Array.isArray(one)) ?? [];
  return noun !== undefined && Array.isArray(list) ? counted(list.length, noun) : 'ok';
}

function ofCall(call: LoggedCall, seen: Seen): Request {
  const {client, callUs, returnUs = seen.record.statistics.simulatedUs, method, request, outcome} = call;
  const bar = {lane: clientName(client), fromUs: callUs, toUs: returnUs};
  const isV2 = method.startsWith('V2/');
  const name = method.slice(method.indexOf('/') + 1);
  const about = ['name', 'user', 'role', 'key', 'revision'].flatMap((field) => {
    const value = request[field];
    return typeof value === 'number' || (typeof value === 'string' && value !== '') ? [describeBytes(`${value}`)] : [];
  });
  const answer = outcome.kind === 'ok' ? responseWords(outcome.response) : 'ok';
  const said = outcome.kind === 'ok' ? answer : outcome.kind === 'open' ? 'no response' : errorWords(outcome.error);
  const isOwn = (one: Exchange): boolean => (isV2 ? one.method === HTTP : one.method.endsWith(`.${method}`));
  return {
    ...bar,
    text: `${[name, ...about].join(' ')} → ${said}`,
    isOpen: outcome.kind === 'open',
    outcome: outcomeOf(call),
    momentsUs: [callUs, returnUs],
    arrows: (event) => attemptArrows(attemptsOf(bar, isOwn, outcome.kind === 'ok', seen), bar, [name, answer], event),
  };
}

type Bar = Window & {readonly lane: string};

/** The network has machines, not clients. Of equal requests at that time, the client's own is the one that fits both ends of its call best. */
function attemptsOf(
  {fromUs, toUs}: Window,
  isOwn: (exchange: Exchange) => boolean,
  isAnswered: boolean,
  {steps}: Seen,
): Exchange[] {
  const byRequest = new Map<object, Exchange[]>();
  for (const exchange of steps.calls.all) {
    const [first] = exchange.requests;
    if (first === undefined || first.sentUs < fromUs || first.sentUs > toUs || !isOwn(exchange)) continue;
    const same = byRequest.get(first.body) ?? [];
    if (same.every(({host}) => host === exchange.host)) byRequest.set(first.body, [...same, exchange]);
  }
  const misfit = (attempts: readonly Exchange[]): number => {
    const answeredUs = attempts.at(-1)?.responses.at(-1)?.receivedUs ?? Number.POSITIVE_INFINITY;
    if (isAnswered && answeredUs > toUs) return Number.MAX_SAFE_INTEGER;
    return (attempts[0]?.requests[0]?.sentUs ?? toUs) - fromUs + Math.max(0, toUs - answeredUs);
  };
  const [best = []] = [...byRequest.values()].toSorted((a, b) => misfit(a) - misfit(b));
  return best.length <= ATTEMPTS_MAX ? best : [...best.slice(0, 1), ...best.slice(1 - ATTEMPTS_MAX)];
}

const arrow = (from: string, to: string, transit: Transit | undefined, text: string, event: number): DrawnMessage[] => {
  if (transit === undefined) return [];
  const {sentUs, receivedUs, error} = transit;
  return [{from, to, sentUs, receivedUs, text: error === undefined ? text : arrowWords(error), event}];
};

/** A response after the end of the call is omitted: the client has not seen it. */
const attemptArrows = (
  attempts: readonly Exchange[],
  {lane, toUs}: Bar,
  [asked, answered]: readonly [string, string],
  event: number,
): DrawnMessage[] =>
  attempts.flatMap(({member, requests, responses}) => [
    ...arrow(lane, member, requests[0], asked, event),
    ...arrow(
      member,
      lane,
      responses.findLast(({sentUs}) => sentUs <= toUs),
      answered,
      event,
    ),
  ]);

/** The message of a stream that is nearest to a time, with its exchange. `distance` is negative for those that cannot be meant. */
function nearest(
  {steps}: Seen,
  method: string,
  side: 'requests' | 'responses',
  distance: (transit: Transit, exchange: Exchange) => number,
): {readonly exchange: Exchange; readonly transit: Transit} | undefined {
  return steps.calls.all
    .filter((exchange) => exchange.method === method)
    .flatMap((exchange) => exchange[side].map((transit) => ({exchange, transit, us: distance(transit, exchange)})))
    .filter(({us}) => us >= 0)
    .toSorted((a, b) => a.us - b.us)[0];
}

const WATCH = '/etcdserverpb.Watch/Watch';

function ofWatch(watch: WatchLog, seen: Seen, events: readonly StoryEvent[], window: Window): Request {
  const {id, client, request, openedUs, entries} = watch;
  const lane = clientName(client);
  const {finding} = seen;
  const end = entries.find(({kind}) => kind === 'cancelled' || kind === 'compacted');
  const isWrong = finding.watch === id;
  const failures = events.filter((event) => isWrong && event.isBad && event.lane === lane);
  const isCreate = (transit: Transit) =>
    (fieldOf(transit, 'create') as {key?: string} | undefined)?.key === request.key;
  // Many clients can watch the same keys at the same time, through different members.
  const servesAt = ({member}: Exchange, atUs: number): boolean => {
    const resumed = entries.findLast((one) => one.kind === 'resumed' && one.atUs <= atUs);
    return member === ((resumed?.kind === 'resumed' ? resumed.endpoint : watch.endpoint) || member);
  };
  const createdAt = (atUs: number) =>
    nearest(seen, WATCH, 'requests', (transit, exchange) =>
      isCreate(transit) && servesAt(exchange, atUs) ? transit.sentUs - atUs : -1,
    );
  const arrowsAt = (event: number): DrawnMessage[] => {
    const {atUs = 0, isBad = false} = events[event] ?? {};
    // An event that is missed has no message; what the watch received last shows the gap.
    const entry = entries.findLast((one) => one.atUs === atUs || (isBad && one.atUs < atUs && one.kind !== 'resumed'));
    if (entry === undefined || entry.kind === 'resumed') {
      const sent = atUs === openedUs || entry !== undefined ? createdAt(atUs) : undefined;
      return sent === undefined ? [] : arrow(lane, sent.exchange.member, sent.transit, 'watch', event);
    }
    const got = nearest(seen, WATCH, 'responses', ({receivedUs}, exchange) =>
      receivedUs === undefined || !servesAt(exchange, entry.atUs) || !exchange.requests.some(isCreate)
        ? -1
        : entry.atUs - receivedUs,
    );
    if (got === undefined) return [];
    // A watch that is rejected at once: its request belongs to the failure.
    const asked = got.exchange.requests.findLast((one) => isCreate(one) && one.sentUs <= got.transit.sentUs);
    const isAnswer = entry.kind !== 'events' && entry.kind !== 'progress';
    return [
      ...(isAnswer ? arrow(lane, got.exchange.member, asked, 'watch', event) : []),
      ...arrow(got.exchange.member, lane, got.transit, entryWords(entry), event),
    ];
  };
  return {
    lane,
    fromUs: openedUs,
    toUs: watch.closedUs ?? Math.max(openedUs, window.toUs),
    text: `watch ${describeKeys(request.key, request.rangeEnd || undefined)}${end === undefined ? '' : ` → ${entryWords(end)}`}`,
    isOpen: watch.closedUs === undefined,
    outcome: end === undefined ? 'ok' : 'rejected',
    isWatch: true,
    isFailing: isWrong,
    momentsUs: [openedUs, ...[...entries, ...failures].map(({atUs}) => atUs)],
    arrows: (_event, own) => {
      const arrows = own.flatMap(arrowsAt);
      return arrows.filter((one, at) => arrows.findIndex(({sentUs}) => sentUs === one.sentUs) === at);
    },
  };
}

function entryWords(entry: WatchLogEntry): string {
  if (entry.kind === 'cancelled') return arrowWords(entry.reason) || 'cancelled';
  if (entry.kind === 'compacted') return `compacted at ${entry.compactRevision}`;
  if (entry.kind === 'progress') return `progress to ${entry.revision}`;
  if (entry.kind !== 'events') return entry.kind;
  const [first, last] = [entry.events[0]?.modRevision, entry.events.at(-1)?.modRevision];
  return first === last ? `revision ${first ?? entry.revision}` : `revisions ${first} to ${last}`;
}

const KEEP_ALIVE = '/etcdserverpb.Lease/LeaseKeepAlive';

/** A record does not say who renewed a lease, so only renewals that an event is about have a lane. */
const renewalsOf = ({lease, renewals}: LeaseLog, seen: Seen, events: readonly StoryEvent[]): Request[] =>
  renewals.flatMap(({sentUs, returnUs, ttl}): Request[] => {
    const lane = events.find((one) => one.lane.startsWith('client') && [sentUs, returnUs].includes(one.atUs))?.lane;
    if (lane === undefined) return [];
    const answer = ttl === 0 ? 'not found' : `TTL ${ttl} s`;
    const arrows = (event: number): DrawnMessage[] => {
      const isOwn = (transit: Transit) => fieldOf(transit, 'id') === lease;
      const got = nearest(seen, KEEP_ALIVE, 'responses', (one) =>
        isOwn(one) && one.receivedUs !== undefined ? returnUs - one.receivedUs : -1,
      );
      if (got === undefined) return [];
      const {member, requests} = got.exchange;
      const asked = requests.find((one) => isOwn(one) && one.sentUs >= sentUs);
      return [...arrow(lane, member, asked, 'keep-alive', event), ...arrow(member, lane, got.transit, answer, event)];
    };
    const text = `keep-alive → ${answer}`;
    return [{lane, fromUs: sentUs, toUs: returnUs, text, outcome: 'ok', momentsUs: [sentUs, returnUs], arrows}];
  });

/** The last request of the operator in a step that failed, with its response. */
export function lastRequestOfOperator(step: Window, event: number, {steps}: Seen): DrawnMessage[] {
  const last = steps.calls.all.findLast(
    ({host, requests: [first]}) =>
      host === 'operator' && first !== undefined && overlaps(step, first.sentUs, first.sentUs),
  );
  if (last === undefined) return [];
  const isHttp = last.method === HTTP;
  const name = isHttp ? `${fieldOf(last.requests[0], 'path')}` : last.method.slice(last.method.lastIndexOf('/') + 1);
  const answer = responseWords({...last.responses[0]?.body});
  return attemptArrows([last], {...step, lane: 'operator'}, [name, answer], event);
}
