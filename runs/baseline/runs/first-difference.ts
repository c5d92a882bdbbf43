// runs/baseline/runs/first-difference.ts: where the same run on two builds parts, and what clients and databases show of it.
// Two schedules can part long before a client notices, and it may then get another result that is just as right. So a
// result counts as different only if the members were still in step when they were asked for it.

import {isDeepStrictEqual} from 'node:util';
import {withoutDefaults} from '../../../cluster/evidence/specification/compare-responses.ts';
import {
  firstDifference,
  kindOfField,
  type Mismatch,
  mismatch,
} from '../../../cluster/evidence/specification/first-difference.ts';
import type {Received, RunView} from '../../../cluster/evidence/specification/run-view.ts';
import {differenceOfStored} from '../../../cluster/evidence/specification/stored-state.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import {NR} from '../../../sim/linux/processors/processors.ts';

/** Of the tested build, and of the baseline. */
export type Views = readonly [own: RunView, baseline: RunView];

/** The first moment at which a member sends or stores something on one build, and not on the other. */
export interface Parting {
  readonly atUs: number;
  readonly member: string;
  /** One of the two writes to its database. */
  readonly isAtDatabase: boolean;
}

/** A result that differs. `got` is that of the tested build, and `expected` that of the baseline. */
export interface PairDifference extends Mismatch {
  /** The call and the field, without anything that was drawn: `KV/Range kvs.lease`. */
  readonly kind: string;
  /** The call with its request, or the database. */
  readonly subject: string;
  readonly member: string;
  /** The builds were in step until then at least. */
  readonly sinceUs: number;
  readonly atUs: number;
}

/** A message of a stream has no request, so the members must have been in step until shortly before it. */
const STREAM_LEAD_US = 5_000;
/** If only contents differ, the builds stay in step, and every later response can differ too. */
const DIFFERENCES_MAX = 100;
/** These describe the build or its file. */
const OF_BUILD: ReadonlySet<string> = new Set(['version', 'dbSize', 'dbSizeInUse', 'blob', 'remainingBytes']);

const OF_DATABASE = 'database ';

export const isOfDatabase = ({kind}: Pick<PairDifference, 'kind'>): boolean => kind.startsWith(OF_DATABASE);

/** Undefined: they are in step to the end. */
export function partingOf([{outputs: own}, {outputs: other}]: Views): Parting | undefined {
  for (let at = 0; at < Math.max(own.atUs.length, other.atUs.length); at++) {
    if (own.atUs[at] === other.atUs[at] && own.members[at] === other.members[at] && own.calls[at] === other.calls[at])
      continue;
    const first =
      (own.atUs[at] ?? Number.POSITIVE_INFINITY) <= (other.atUs[at] ?? Number.POSITIVE_INFINITY) ? own : other;
    const isAtDatabase = [own, other].some(({calls}) => calls[at] === NR.pwrite64);
    return {atUs: first.atUs[at] ?? 0, member: first.members[at] ?? '', isAtDatabase};
  }
  return undefined;
}

/** Go's protobuf chooses these spaces by a hash of the binary, so that nobody relies on its texts. */
const plain = (text: string): string => text.replaceAll('\u00a0', ' ');

/** A body that is no JSON, such as the metrics, describes the build. */
function bodyOf(text: string): unknown {
  try {
    return JSON.parse(text, (name, value: unknown) =>
      name === 'etcdserver' || isOfBuild(name, value) ? undefined : value,
    );
  } catch {
    return undefined;
  }
}

/** The version of a key is a number, in JSON as a string of digits. */
const isOfBuild = (name: string, value: unknown): boolean =>
  OF_BUILD.has(name) && !(name === 'version' && /^\d+$/.test(String(value)));

export function resultOf({payload}: Received): {readonly outcome: string; readonly content?: unknown} {
  const ofMessage = (message: object) =>
    'body' in message && typeof message.body === 'string'
      ? bodyOf(message.body)
      : Object.fromEntries(Object.entries(message).filter(([name, value]) => !isOfBuild(name, value)));
  if (payload.kind === 'reply') return {outcome: 'success', content: ofMessage(payload.response)};
  if (payload.kind === 'message') return {outcome: 'success', content: ofMessage(payload.message)};
  if (payload.kind === 'http-reply') return {outcome: `status ${payload.status}`, content: bodyOf(payload.body)};
  const error = 'error' in payload ? payload.error : undefined;
  return {outcome: error === undefined ? 'the end of the stream' : plain(`${error.code}: ${error.message}`)};
}

const NO_RESPONSE = 'no response';

export const lacksResponse = ({got, expected}: Mismatch): boolean => [got, expected].includes(show(NO_RESPONSE));

/** etcd makes the ids of leases and members from its clock and a counter. */
const ID_FIELD = /(?:^|\.)(?:id|ID|lease|member_?[iI]d|leader)$/;
const SOME_ID = /^"?0*[1-9a-f][\da-f]*"?$/;

/** Has one build only another id than the other, or another revision in a header that is read at any moment? */
export function isOfTiming({kind, field, got, expected}: PairDifference): boolean {
  if (/(?:^|\.)header\.revision$/.test(field)) return !kind.startsWith('KV/');
  return ID_FIELD.test(field) && SOME_ID.test(got) && SOME_ID.test(expected);
}

export function mismatchOf(own: Received | undefined, other: Received | undefined): Mismatch | undefined {
  const [got, expected] = [own, other].map((one) => (one === undefined ? {outcome: NO_RESPONSE} : resultOf(one)));
  if (got?.outcome !== expected?.outcome) return mismatch('the result', got?.outcome, expected?.outcome);
  const onlyInOther = (): Mismatch | undefined => {
    const found = firstDifference(expected?.content, got?.content);
    return found && {field: found.field, got: found.expected, expected: found.got};
  };
  return firstDifference(got?.content, expected?.content) ?? onlyInOther();
}

/** How many responses both builds gave alike, at the same times, before the first that they did not. */
export function sharedCount([{received: own}, {received: other}]: Views): number {
  const at = own.findIndex((one, index) => {
    const twin = other[index];
    return one.id !== twin?.id || one.atUs !== twin.atUs || mismatchOf(one, twin) !== undefined;
  });
  return at < 0 ? own.length : at;
}

/** Have clients received the same on both builds, at the same times? */
export const isSameForClients = (views: Views): boolean =>
  views.every(({received}) => received.length === sharedCount(views));

/** The call with its request. */
export function subjectOf({method, request = {}}: Received): string {
  const shown = show('password' in request ? {...request, password: undefined} : withoutDefaults(request));
  return shown === '{}' ? method : `${method} ${shown}`;
}

/** Results of calls come first, because the events of a stream mostly follow from one of them. */
function differencesForClients(views: Views, partedUs: number): PairDifference[] {
  const [ofCalls, ofStreams]: [PairDifference[], PairDifference[]] = [[], []];
  const count = sharedCount(views);
  const [own = [], other = []] = views.map(({received}) => received.slice(count));
  const [ownById, otherById] = [own, other].map((all) => new Map(all.map((one) => [one.id, one])));
  for (const [index, one] of [...own, ...other].sort((a, b) => a.atUs - b.atUs).entries()) {
    const sinceUs = one.isOfStream ? Math.max(one.sinceUs, one.atUs - STREAM_LEAD_US) : one.sinceUs;
    const pair = [ownById?.get(one.id), otherById?.get(one.id)] as const;
    // Once one response is late, a fault or a timeout can prevent any other.
    if (sinceUs > partedUs || (index > 0 && pair.includes(undefined))) continue;
    // Clients that have seen something else, if only another order, may ask something else.
    if (!pair.includes(undefined) && !isDeepStrictEqual(pair[0]?.request, pair[1]?.request)) break;
    const found = mismatchOf(...pair);
    if (found === undefined) continue;
    const {method, member} = one;
    const subject = subjectOf(one);
    const atUs = (pair[0] ?? one).atUs;
    const kind = `${method} ${kindOfField(found.field)}`;
    (one.isOfStream ? ofStreams : ofCalls).push({...found, kind, subject, member, sinceUs, atUs});
    if (ofCalls.length + ofStreams.length === DIFFERENCES_MAX) break;
  }
  const firstUs = Math.min(
    ofCalls[0]?.atUs ?? Number.POSITIVE_INFINITY,
    ofStreams[0]?.atUs ?? Number.POSITIVE_INFINITY,
  );
  const causing = ofCalls.filter(({sinceUs}) => sinceUs <= firstUs);
  return [...causing, ...ofStreams, ...ofCalls.filter((one) => !causing.includes(one))];
}

/** `untilUs`: a database that was read later may have got other entries. */
function differenceInDatabases([own, baseline]: Views, untilUs: number): PairDifference | undefined {
  for (const {member, atUs, state} of own.stored.filter((one) => one.atUs <= untilUs)) {
    const other = baseline.stored.find((one) => one.member === member && one.atUs === atUs)?.state;
    const found = other?.consistentIndex === state.consistentIndex ? differenceOfStored(state, other) : undefined;
    if (found === undefined) continue;
    const subject = `the database of ${member} at the consistent index ${state.consistentIndex}`;
    return {...found, kind: `${OF_DATABASE}${kindOfField(found.field)}`, subject, member, sinceUs: atUs, atUs};
  }
  return undefined;
}

/** The results that differ although the builds were in step when they were asked for, beginning with the first. */
export function differencesOf(views: Views): PairDifference[] {
  const partedUs = partingOf(views)?.atUs ?? Number.POSITIVE_INFINITY;
  const storedUs = isSameForClients(views) ? Number.POSITIVE_INFINITY : (views[0].options.storedAtUs ?? partedUs);
  const [seen, stored] = [differencesForClients(views, partedUs), differenceInDatabases(views, storedUs)];
  if (stored === undefined) return seen;
  return seen.some(({atUs}) => atUs <= stored.atUs) ? [...seen, stored] : [stored, ...seen];
}

export const differenceOf = (views: Views): PairDifference | undefined => differencesOf(views)[0];

/** One sentence, without a full stop. */
export const differenceText = ({subject, field, got, expected}: PairDifference): string =>
  `${subject}: ${field} is ${got}; on the baseline it is ${expected}`;
