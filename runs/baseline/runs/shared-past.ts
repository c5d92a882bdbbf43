// runs/baseline/runs/shared-past.ts: the responses that both builds gave alike before a moment, and the few of them that
// show how the situation came about.
import {valuesNamed, withEachField} from '../../../base/nested-fields.ts';
import {canChange, serviceOf} from '../../../base/rpcs.ts';
import {withoutDefaults} from '../../../cluster/evidence/specification/compare-responses.ts';
import type {Received} from '../../../cluster/evidence/specification/run-view.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import type {BaselinePage, SharedRequest, ShownDifference} from '../../../reports/baseline/baseline-page.ts';
import {resultOf, sharedCount, type Views} from './first-difference.ts';

const LAST_COUNT = 5;
const RELATED_COUNT = 4;
const PENDING_COUNT = 4;
/** A request with such an error has had no effect. One that has timed out may have. */
const REJECTED = /^(?:InvalidArgument|PermissionDenied|Unauthenticated|NotFound|OutOfRange):/;
const KEY_FIELD = /(?:^|\.)(?:key|keys\[\d+\]|deleted)$/;

const keysIn = (request: object | undefined): string[] => valuesNamed(request, 'key').map((key) => JSON.stringify(key));

/** As JSON strings. A marked key is the best guess; otherwise they are those of the request and of the rows. */
function keysOf({member, sentUs, atUs, rows}: ShownDifference, views: Views): Set<string> {
  const named = rows.filter(({field}) => KEY_FIELD.test(field));
  const marked = named.filter(({isMarked}) => isMarked);
  const keys = (marked.length > 0 ? marked : named).flatMap(({own, baseline}) => [own ?? [], baseline ?? []].flat());
  const isShown = (one: Received): boolean =>
    one.member === member && one.atUs === atUs && (sentUs === undefined || one.sinceUs === sentUs);
  const shown = views.flatMap(({received}) => received).find(isShown);
  return new Set([...keys, ...(marked.length > 0 ? [] : keysIn(shown?.request))]);
}

const withoutNoise = (message: object): unknown =>
  withEachField(withoutDefaults(message), (name, value) =>
    name === 'password' || (Array.isArray(value) && value.length === 0) ? undefined : value,
  );

function resultText(received: Received): string {
  const {outcome, content} = resultOf(received);
  if (typeof content !== 'object' || content === null) return outcome;
  // The rest of the header is the same in nearly all responses.
  const {header, ...rest} = content as {readonly header?: {readonly revision?: unknown}};
  const shown = show(withoutNoise({revision: header?.revision, ...rest}));
  return shown === '{}' ? outcome : outcome === 'success' ? shown : `${outcome} ${shown}`;
}

function requestOf({member, method, request = {}}: Received, atUs: number): SharedRequest {
  const shown = show(withoutNoise(request));
  return {atUs, member, method, request: shown === '{}' ? '' : shown};
}

/** One of them often causes what a watch or a database shows. */
function pendingAt([own, baseline]: Views, atUs: number): SharedRequest[] {
  const open = own.received.filter((one) => !one.isOfStream && one.sinceUs <= atUs && one.atUs > atUs);
  return open
    .filter(({id}) => baseline.received.some((one) => one.id === id))
    .sort((a, b) => a.sinceUs - b.sinceUs)
    .slice(-PENDING_COUNT)
    .map((one) => requestOf(one, one.sinceUs));
}

/** With a difference, it also has the last writes to its keys, which other clients have often pushed out of sight. */
export function sharedPast(
  views: Views,
  untilUs: number,
  difference: ShownDifference | undefined,
): Pick<BaselinePage, 'sharedCount' | 'shared' | 'pending'> {
  const all = views[0].received.slice(0, sharedCount(views)).filter(({atUs}) => atUs <= untilUs);
  const keys = difference === undefined ? new Set<string>() : keysOf(difference, views);
  const isRelated = (one: Received): boolean =>
    serviceOf(one.method) === 'KV' &&
    canChange(one.method, 'keys') &&
    keysIn(one.request).some((key) => keys.has(key)) &&
    !REJECTED.test(resultOf(one).outcome);
  const entries = [...all.entries()];
  const related = entries.slice(0, -LAST_COUNT).filter(([, one]) => isRelated(one));
  const shared = [...related.slice(-RELATED_COUNT), ...entries.slice(-LAST_COUNT)].map(([at, one]) => ({
    number: at + 1,
    ...requestOf(one, one.atUs),
    result: resultText(one),
  }));
  return {sharedCount: all.length, shared, pending: pendingAt(views, untilUs)};
}
