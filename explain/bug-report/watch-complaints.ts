// explain/bug-report/watch-complaints.ts: which difference in what watches have delivered is the failure of a rule. A stream
// can differ from the model's in several ways at once, above all behind a proxy.

import type {Finding} from '../../history/findings/finding.ts';
import type {RuleName} from '../../history/findings/rules.ts';

/** Both are lines of eventsFact(). */
type Complaint = (right: readonly string[], got: readonly string[]) => boolean;

const more = (some: readonly string[], others: readonly string[], words: RegExp): boolean =>
  some.some((line) => words.test(line) && !others.includes(line));

const EVENT = /^watch -?\d+: (?:PUT|DELETE) /;
const END = /^watch -?\d+: (?:compacted|cancelled)/;
const CREATED = /^watch -?\d+: created/;
const watchOf = (line: string): string => line.slice(0, line.indexOf(':') + 1);
const withoutPrevious = (lines: readonly string[]): string[] => lines.map((line) => line.replace(/, was .*/s, ''));

const endsWrongly: Complaint = (right, got) => more(got, right, END);
const createdDiffers: Complaint = (right, got) => more(got, right, CREATED);

/** A watch that has been ended owes no event. */
const lacksEvent: Complaint = (right, got) => {
  const ended = got.filter((line) => END.test(line)).map(watchOf);
  const owed = right.filter((line) => !ended.some((watch) => line.startsWith(watch)));
  return more(withoutPrevious(owed), withoutPrevious(got), EVENT);
};

/** The lines have a notification of progress only in an event that it has overtaken. */
const isOvertaken: Complaint = (right, got) => more(got, right, /, after a notification of progress$/);

const hasOtherEvent: Complaint = (right, got) => more(withoutPrevious(got), withoutPrevious(right), EVENT);
const hasOtherPrevious: Complaint = (right, got) => more(got, right, /, was /) && !hasOtherEvent(right, got);
const repeatsEvent: Complaint = (_, got) => got.some((line, at) => EVENT.test(line) && got.indexOf(line) < at);

const isOutOfOrder: Complaint = (right, got) => {
  const places = got.map((line) => right.indexOf(line)).filter((at) => at >= 0);
  return !repeatsEvent(right, got) && places.some((place, at) => place < (places[at - 1] ?? 0));
};

const goesOnAfterEnd: Complaint = (_, got) =>
  got.some((line, at) => {
    const next = got[at + 1] ?? '';
    // Its id is free for a new watch.
    return END.test(line) && next.startsWith(watchOf(line)) && !CREATED.test(next);
  });

const hasSilentWatch: Complaint = (right, got) =>
  got.filter((line) => CREATED.test(line) || END.test(line)).length < right.filter((line) => CREATED.test(line)).length;

const COMPLAINTS: Readonly<Partial<Record<RuleName, Complaint>>> = {
  'watch-compacted-needlessly': endsWrongly,
  'watch-compacted-without-compaction': endsWrongly,
  'watch-id-replaced': createdDiffers,
  'revision-before-write': createdDiffers,
  'revision-never-reached': createdDiffers,
  'event-never-delivered': lacksEvent,
  'event-missed': lacksEvent,
  'event-missed-at-start': lacksEvent,
  'event-missed-in-revision': lacksEvent,
  'event-missed-before-progress': lacksEvent,
  'put-skipped': lacksEvent,
  'creation-skipped': lacksEvent,
  'deletion-skipped': lacksEvent,
  'version-skipped': lacksEvent,
  'event-after-progress': isOvertaken,
  'progress-went-back': isOvertaken,
  'progress-below-event': isOvertaken,
  'progress-below-start': isOvertaken,
  'event-below-start': hasOtherEvent,
  'event-despite-filter': hasOtherEvent,
  'event-of-other-key': hasOtherEvent,
  'event-beyond-store': hasOtherEvent,
  'event-without-write': hasOtherEvent,
  'event-of-other-type': hasOtherEvent,
  'event-differs': hasOtherEvent,
  'event-repeated': repeatsEvent,
  'event-out-of-order': isOutOfOrder,
  'response-after-end': goesOnAfterEnd,
  'watch-never-created': hasSilentWatch,
  'compaction-not-reported': (right, got) => more(right, got, END),
  'compaction-skipped': (right, got) => more(right, got, END),
  'prev-kv-differs': hasOtherPrevious,
  'prev-kv-does-not-follow': hasOtherPrevious,
  'events-differ': () => true,
  'prev-kv-missing': (right, got) => more(right, got, /, was /) && !lacksEvent(right, got),
  'events-against-api': (right, got) => more(got, right, EVENT),
  'prev-kv-not-requested': (right, got) => more(got, right, /, was /),
};

/** The comparison with the committed entries has one rule for all fields, and names the field in its detail. */
export const watchRuleOf = ({rule, detail}: Finding): RuleName =>
  rule === 'events-against-api' && detail === 'events.prevKv' ? 'prev-kv-missing' : rule;

export const isAboutWatches = ({check, rule, watch}: Finding): boolean =>
  rule in COMPLAINTS || check.startsWith('watch-') || (check === 'protocol' && watch !== undefined);

/** Something has never arrived. */
export const isAboutSilence = (rule: RuleName): boolean =>
  COMPLAINTS[rule] === lacksEvent || COMPLAINTS[rule] === hasSilentWatch;

/** The lines of its watches then have the revision in the header of `created`. */
export const isAboutHeaders = (rule: RuleName): boolean => rule.startsWith('revision-') && rule in COMPLAINTS;

/** The lines cannot show a rule that the table lacks, such as one about fragments. */
export const showsRule = (rule: RuleName, right: readonly string[], got: readonly string[]): boolean =>
  COMPLAINTS[rule]?.(right, got) ?? false;
