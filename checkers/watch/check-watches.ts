// checkers/watch/check-watches.ts: checks every watch of a run against etcd's watch guarantees (listed in history/findings/rules/watch.ts).
// With the writes of the run, all of them are checked; without, only what the responses of the watches prove.
// Guarantee: a correct etcd causes no finding, whatever clients, faults, compactions and resumed watches do.
// Cost: n log n in received and written events, plus, once for each watched range of keys, the events in it.

import {type Finding, findingOf} from '../../history/findings/finding.ts';
import {WATCH_RULES, type WatchRule} from '../../history/findings/rules/watch.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {attemptsOf, type WatchAttempt} from './attempts.ts';
import {checkCausality, type RequestTimes} from './causality.ts';
import {checkCompacted} from './compaction.ts';
import {checkComplete, checkCreated, requiredByAttempt, type Settled} from './completeness.ts';
import {checkAgainstWrites, checkAgreement, checkAlone} from './event-content.ts';
import {type Knowledge, knowledgeOf} from './known-events.ts';
import type {PersistedWrites} from './persisted-writes.ts';
import {
  checkBookmarks,
  checkFilter,
  checkFragments,
  checkHeaders,
  checkNothingAfterEnd,
  checkOrdered,
  checkStart,
  checkUncut,
  checkUnique,
} from './stream-order.ts';
import type {WatchViolation} from './violation.ts';

/** Findings of one run at most; one for each watch and guarantee. */
const WATCH_FINDINGS_MAX = 100;

/** Violations of one check of one attempt that are counted; one broken guarantee repeats itself. */
const VIOLATIONS_MAX = 20;

/** What the watches are compared with. Whatever is undefined was not recorded. */
export interface WatchEvidence {
  readonly writes: PersistedWrites | undefined;
  readonly times: RequestTimes | undefined;
  readonly settled: Settled | undefined;
}

/** Checks all watches of a run. The `check` of a finding is `watch-` and the guarantee. */
export function checkWatches(watches: readonly WatchLog[], evidence: WatchEvidence): Finding[] {
  const attempts = watches.map(attemptsOf);
  const knowledge = knowledgeOf(evidence.writes, attempts.flat());
  const findings: Finding[] = [];
  watches.forEach((watch, i) => {
    if (findings.length >= WATCH_FINDINGS_MAX) return;
    const broken = new Map<string, WatchViolation[]>();
    for (const violation of violationsOf(watch, attempts[i] as WatchAttempt[], knowledge, evidence)) {
      const {check} = WATCH_RULES[violation.rule];
      const same = broken.get(check);
      if (same === undefined) broken.set(check, [violation]);
      else same.push(violation);
    }
    for (const same of broken.values()) findings.push(toFinding(same));
  });
  return findings.slice(0, WATCH_FINDINGS_MAX);
}

function* violationsOf(
  watch: WatchLog,
  attempts: readonly WatchAttempt[],
  knowledge: Knowledge,
  {times, settled, writes}: WatchEvidence,
): Generator<WatchViolation> {
  yield* checkFragments(watch);
  yield* checkNothingAfterEnd(watch);
  yield* checkCompacted(watch, attempts, writes?.compactions);
  if (times !== undefined) yield* some(checkCausality(watch, times, knowledge.lastRevision));
  const isOpen = watch.closedUs === undefined && !watch.entries.some(isEnd);
  // Real time continues while the run is judged: nothing waited for a watch that was opened in this time.
  const awaited = isOpen && settled !== undefined && watch.openedUs < settled.atUs ? settled : undefined;
  yield* checkCreated(watch, awaited);
  const required = requiredByAttempt(attempts);
  const lastOfKey = new Map<string, WatchLogEvent>();
  for (let i = 0; i < attempts.length; i++) {
    const attempt = attempts[i] as WatchAttempt;
    yield* some(checkOrdered(attempt));
    yield* some(checkUnique(attempt));
    yield* some(checkUncut(attempt));
    yield* some(checkHeaders(attempt));
    yield* some(checkBookmarks(attempt));
    yield* some(checkFilter(attempt));
    yield* some(checkStart(attempt));
    const isLast = i === attempts.length - 1;
    yield* some(checkComplete(attempt, required[i], knowledge.all, isLast ? awaited : undefined));
    yield* some(checkAgainstWrites(attempt, knowledge));
    if (knowledge.received === undefined) continue;
    yield* some(checkAgreement(attempt, knowledge.received));
    yield* some(checkAlone(attempt, lastOfKey));
  }
}

function isEnd({kind}: WatchLog['entries'][number]): boolean {
  return kind === 'compacted' || kind === 'cancelled';
}

function* some(violations: Generator<WatchViolation>): Generator<WatchViolation> {
  let count = 0;
  for (const violation of violations) {
    yield violation;
    if (++count === VIOLATIONS_MAX) return;
  }
}

function toFinding(same: readonly WatchViolation[]): Finding {
  const first = same.reduce((a, b) => (b.atUs < a.atUs ? b : a));
  return findingOf<WatchRule>({...first, watch: first.log.id, member: first.attempt?.endpoint, more: same.length - 1});
}
