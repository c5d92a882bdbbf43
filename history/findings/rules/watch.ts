// history/findings/rules/watch.ts: the rules for watches. The check of each is `watch-` and the guarantee that it belongs to.

import {describeBytes} from '../../../base/byte-string.ts';
import type {KeyValue, Operation} from '../../operation.ts';
import type {WatchLog, WatchLogEvent} from '../../watch-log.ts';
import type {CheckName} from '../checks.ts';
import {describePairDifference, fieldOfPair} from '../describe-difference.ts';
import {describeOperation} from '../describe-operation.ts';
import {describeEvent, describePlace, describeTime, describeWatch, type Stream} from '../describe-watch.ts';
import {type Names, type Numbers, type Rule, rule, withDetail} from '../rule.ts';

interface OfWatch {
  readonly log: WatchLog;
  readonly atUs: number;
  /** Absent: the rule is about all streams of the watch. */
  readonly attempt?: Stream | undefined;
  /** How often the watch broke this guarantee again. */
  readonly more?: number | undefined;
}

type One = {readonly event: WatchLogEvent};
type Two = One & {readonly other: WatchLogEvent};
type Pair = {readonly pair: KeyValue};
/** `by`: another watch that received the event. */
type Missed = One & {readonly by: WatchLog | undefined};
/** The part of a response that has its highest revision: an event, the revision of a compaction, or else the header. */
type Received = Numbers<'revision'> & Names<'kind'> & {readonly part: WatchLogEvent | 'compaction' | 'header'};

const ofWatch = <Facts>(check: CheckName, brief: (facts: Facts) => string): Rule<Facts & OfWatch> => ({
  ...rule(check, (facts: Facts & OfWatch) => {
    const {log, attempt, atUs, more = 0} = facts;
    const place = attempt === undefined ? '' : describePlace(attempt);
    return `${describeWatch(log)} ${brief(facts)}${place}, at ${describeTime(atUs)}${more > 0 ? `; and ${more} more` : ''}`;
  }),
  brief,
});

const ofEvent = <Facts>(check: CheckName, why: (facts: Facts) => string) =>
  ofWatch(check, (facts: Facts & One) => `received ${describeEvent(facts.event)}, ${why(facts)}`);

const notified = (revision: number): string => `received a progress notification at revision ${revision}`;

const missed = ({event, by}: Missed): string =>
  `never received ${describeEvent(event)}${by === undefined ? '' : ` (watch ${by.id} received it)`}`;

const after = ({event, other}: Two): string => `version ${event.version}, after ${describeEvent(other)}`;

function describeReceived({part, kind, revision}: Received): string {
  if (part === 'header') return `received a response (${kind}) whose header has revision ${revision}`;
  return part === 'compaction' ? `ended as compacted at revision ${revision}` : `received ${describeEvent(part)}`;
}

function describePair({key, value, createRevision, modRevision, version}: KeyValue): string {
  return `${describeBytes(key)}=${describeBytes(value.slice(0, 24))} (created at ${createRevision}, modified at ${modRevision}, version ${version})`;
}

function describeDisagreement(event: WatchLogEvent, other: WatchLogEvent): string {
  if (event.type !== other.type) return `type is ${event.type}, expected ${other.type}`;
  const own = describePairDifference(event, other);
  return own === '' ? `previous pair: ${describePairDifference(event.prevKv, other.prevKv)}` : own;
}

/** An event never arrived. The `revision` of the finding is that of the event. */
const MISSED_EVENT_RULES = {
  'compaction-not-reported': ofWatch(
    'watch-compaction',
    (facts: Missed & Numbers<'compaction'>) =>
      `${missed(facts)}, nor that it was compacted at revision ${facts.compaction}`,
  ),
  'event-never-delivered': ofWatch(
    'watch-delivery',
    (facts: Missed & Numbers<'idleRevision'>) =>
      `${missed(facts)}, although the cluster was idle at revision ${facts.idleRevision}`,
  ),
  'event-missed-before-progress': ofWatch(
    'watch-bookmarkable',
    (facts: Missed & Numbers<'progress'>) => `${missed(facts)}, but ${notified(facts.progress)}`,
  ),
  'event-missed-in-revision': ofWatch(
    'watch-atomic',
    (facts: Missed & Two) => `${missed(facts)}, but received ${describeEvent(facts.other)}, the same revision`,
  ),
  'compaction-skipped': ofWatch(
    'watch-compaction',
    (facts: Missed & Two & Numbers<'compaction'>) =>
      `${missed(facts)}, nor that it was compacted at revision ${facts.compaction}, and continued with ${describeEvent(facts.other)}`,
  ),
  'event-missed-at-start': ofWatch(
    'watch-resumable',
    (facts: Missed & Two & Numbers<'startRevision'>) =>
      `${missed(facts)}, but received ${describeEvent(facts.other)} after requesting revision ${facts.startRevision} and later`,
  ),
  'event-missed': ofWatch(
    'watch-reliable',
    (facts: Missed & Partial<Two>) =>
      `${missed(facts)}${facts.other === undefined ? '' : `, but received ${describeEvent(facts.other)}`}`,
  ),
};

/**
 * etcd's watch guarantees (documentation: "etcd API guarantees", watch APIs; etcd: tests/robustness/validate/watch.go) and what
 * follows from them:
 * - ordered: events are ordered by revision;
 * - unique: no event is received twice;
 * - atomic: all events of one revision are in one response;
 * - reliable: no event between two received events is missing;
 * - resumable: the first received event is the first one at or after the requested revision;
 * - bookmarkable: after a progress notification at R, every event up to R has been received, none up to R follows, and R never decreases;
 * - filter: only events of the requested keys and types;
 * - start-revision: no event below the requested revision;
 * - compaction: a watch that still needs a compacted revision ends with an existing compact revision; no other watch ends that way;
 * - is-create: an event correctly says whether it created its key;
 * - prev-kv: the previous pair is the right one, and is present exactly when it was requested and not compacted;
 * - content: an event has the type, value, create revision, version and lease that were written;
 * - agreement: two watches never receive different events for one key at one revision;
 * - header: the revision in the header of a response is not below that of its events;
 * - causality: nothing of a revision is received before the write that made it was requested;
 * - end: nothing follows the end of a watch;
 * - delivery: once the cluster is idle, an open watch has received everything.
 */
export const WATCH_RULES = {
  ...MISSED_EVENT_RULES,
  'event-out-of-order': ofWatch(
    'watch-ordered',
    ({event, other}: Two) => `received ${describeEvent(event)} after ${describeEvent(other)}`,
  ),
  'event-repeated': ofWatch('watch-unique', ({event}: One) => `received ${describeEvent(event)} twice`),
  'revision-split': ofWatch(
    'watch-atomic',
    ({event, other}: Two) => `received ${describeEvent(other)} in one response and ${describeEvent(event)} in the next`,
  ),
  'fragment-not-requested': ofWatch('watch-atomic', () => 'received a fragment, but had not requested fragments'),
  'header-below-event': ofWatch(
    'watch-header',
    ({event, header}: One & Numbers<'header'>) =>
      `received ${describeEvent(event)} in a response whose header has revision ${header}`,
  ),
  'event-after-progress': ofWatch(
    'watch-bookmarkable',
    ({event, progress}: One & Numbers<'progress'>) =>
      `received ${describeEvent(event)} after a progress notification at revision ${progress}`,
  ),
  'progress-went-back': ofWatch(
    'watch-bookmarkable',
    ({revision, before}: Numbers<'revision' | 'before'>) => `${notified(revision)} after one at ${before}`,
  ),
  'progress-below-event': ofWatch(
    'watch-bookmarkable',
    ({revision, event}: One & Numbers<'revision'>) => `${notified(revision)} after ${describeEvent(event)}`,
  ),
  'progress-below-start': ofWatch(
    'watch-bookmarkable',
    ({revision, startRevision}: Numbers<'revision' | 'startRevision'>) =>
      `${notified(revision)}; a client that resumes there requests less than revision ${startRevision}`,
  ),
  'event-despite-filter': ofWatch(
    'watch-filter',
    ({event, filters}: One & {readonly filters: readonly string[]}) =>
      `received ${describeEvent(event)}, despite its filter ${filters.join(', ')}`,
  ),
  'event-of-other-key': ofWatch(
    'watch-filter',
    ({event}: One) => `received ${describeEvent(event)}, which is outside its keys`,
  ),
  'event-below-start': ofWatch(
    'watch-start-revision',
    ({event, startRevision}: One & Numbers<'startRevision'>) =>
      `requested revision ${startRevision} and later, but received ${describeEvent(event)}`,
  ),
  'response-after-end': withDetail(
    ofWatch(
      'watch-end',
      ({end, next}: Names<'end' | 'next'>) => `ended (${end}), but then received another response (${next})`,
    ),
    ({end}) => end,
  ),
  'revision-never-reached': ofWatch(
    'watch-causality',
    (facts: Received & Numbers<'lastRevision'>) =>
      `${describeReceived(facts)}, but the last revision of the store is ${facts.lastRevision}`,
  ),
  'revision-before-write': ofWatch(
    'watch-causality',
    (facts: Received & {readonly write: Operation}) =>
      `${describeReceived(facts)} before a write up to that revision was requested: operation ${facts.write.id} (${describeOperation(facts.write)})`,
  ),
  'watch-compacted-needlessly': ofWatch(
    'watch-compaction',
    ({revision, needed}: Numbers<'revision' | 'needed'>) =>
      `ended as compacted at revision ${revision}, but needed only revision ${needed} and later`,
  ),
  'watch-compacted-without-compaction': ofWatch(
    'watch-compaction',
    ({revision}: Numbers<'revision'>) =>
      `ended as compacted at revision ${revision}, but there had been no compaction at that revision`,
  ),
  'watch-never-created': ofWatch('watch-delivery', () => 'never received a response, not even that it was created'),
  'event-beyond-store': ofEvent(
    'watch-content',
    ({lastRevision}: Numbers<'lastRevision'>) => `but the last revision of the store is ${lastRevision}`,
  ),
  'event-without-write': ofEvent(
    'watch-content',
    ({event}: One) => `but revision ${event.modRevision} did not change ${describeBytes(event.key)}`,
  ),
  'event-of-other-type': ofEvent('watch-content', ({other}: Two) => `but it was ${describeEvent(other)}`),
  'event-differs': withDetail(
    ofEvent('watch-content', ({event, other}: Two) => `but ${describePairDifference(event, other)}`),
    ({event, other}) => fieldOfPair(event, other),
  ),
  'creation-differs': ofEvent(
    'watch-is-create',
    ({event, other}: Two) => `but ${describePairDifference(event, other)}`,
  ),
  'prev-kv-not-requested': ofEvent('watch-prev-kv', () => 'with a previous pair, which it had not requested'),
  'prev-kv-missing': ofEvent('watch-prev-kv', ({pair}: Pair) => `without its previous pair ${describePair(pair)}`),
  'prev-kv-differs': withDetail(
    ofEvent(
      'watch-prev-kv',
      ({event, other}: Two) =>
        `but the previous pair ${other.prevKv === undefined ? 'is ' : 'differs: '}${describePairDifference(event.prevKv, other.prevKv)}`,
    ),
    ({event, other}) => fieldOfPair(event.prevKv, other.prevKv),
  ),
  'watches-disagree': withDetail(
    ofEvent(
      'watch-agreement',
      ({event, other, by}: Two & {readonly by: WatchLog}) =>
        `but watch ${by.id} of client ${by.client} received ${describeEvent(other)}: ${describeDisagreement(event, other)}`,
    ),
    ({event, other}) => (event.type === other.type ? (fieldOfPair(event, other) ?? 'prevKv') : 'type'),
  ),
  'deletion-with-content': ofEvent(
    'watch-content',
    ({event}: One) => `with a value, a create revision (${event.createRevision}) or a version (${event.version})`,
  ),
  'event-impossible': ofEvent(
    'watch-content',
    ({event}: One) => `with create revision ${event.createRevision} and version ${event.version}`,
  ),
  'creation-with-other-version': ofEvent(
    'watch-is-create',
    ({event}: One) => `with create revision ${event.createRevision}, but version ${event.version}`,
  ),
  'prev-kv-impossible': ofEvent(
    'watch-prev-kv',
    ({event, pair}: One & Pair) => `version ${event.version}, with the previous pair ${describePair(pair)}`,
  ),
  'put-skipped': ofEvent(
    'watch-reliable',
    ({other}: Two) => `after ${describeEvent(other)}, but no put of the key in between`,
  ),
  'creation-skipped': ofEvent('watch-reliable', (facts: Two) => `${after(facts)}, but no event that created the key`),
  'deletion-ignored': ofEvent(
    'watch-is-create',
    (facts: Two) => `${after(facts)}, but as if the key had never been deleted`,
  ),
  'deletion-skipped': ofEvent(
    'watch-reliable',
    (facts: Two) => `${after(facts)}, but no deletion of the key in between`,
  ),
  'event-does-not-follow': ofEvent(
    'watch-content',
    (facts: Two) =>
      `${after(facts)}, whose create revision is ${facts.other.createRevision} and version ${facts.other.version}`,
  ),
  'version-skipped': ofEvent(
    'watch-reliable',
    (facts: Two) => `${after(facts)}, version ${facts.other.version}, but no event in between`,
  ),
  'prev-kv-does-not-follow': ofEvent(
    'watch-prev-kv',
    ({other, pair}: Two & Pair) => `after ${describeEvent(other)}, with the previous pair ${describePair(pair)}`,
  ),
};

export type WatchRule = keyof typeof WATCH_RULES;
