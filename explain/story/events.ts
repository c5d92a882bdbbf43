// explain/story/events.ts: the events of a run that explain its failure. causality/ makes events of everything that happened, and
// follows back what the finding depends on. Nothing is invented: each sentence is filled in from this run.

import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import type {Operation} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Picture, StoryEvent} from '../../reports/story/story.ts';
import {actsOf, withActsMerged} from './causality/acts.ts';
import {appliedTwice, secondApplication} from './causality/applied-twice.ts';
import {functionHappenings, stallHappenings, writtenHappenings} from './causality/binaries.ts';
import {type Blamed, blamedChanges} from './causality/differences.ts';
import {failureNeeds, findingHappening} from './causality/failure.ts';
import {followBack, Thing, withoutEchoes} from './causality/happening.ts';
import {awaitedHappenings, snapshotHappenings, unfinishedHappenings} from './causality/interrupted.ts';
import {expiryHappenings, tokenHappenings} from './causality/leases-and-tokens.ts';
import {type AppliedEntry, appliedEntries, entryHappenings} from './causality/log.ts';
import {shortened} from './causality/phrases.ts';
import {
  beginningOf,
  exitHappenings,
  faultHappenings,
  isLostFromLog,
  type Restart,
  restartHappenings,
  restartsOf,
  storageHappenings,
} from './causality/processes.ts';
import {raceHappenings} from './causality/races.ts';
import {appendHappenings, breakingMessage, earlyAnswers, electionHappenings, readHappenings} from './causality/raft.ts';
import {
  callHappenings,
  contradiction,
  operationHappenings,
  renewalHappenings,
  watchHappenings,
} from './causality/requests.ts';
import {stepHappenings} from './causality/steps.ts';
import {subjectOf} from './causality/subject.ts';
import {touchingHappenings} from './causality/touching.ts';
import {clientName, type Seen} from './seen.ts';

/** The events in order of time. `hasAllTouching`: with each request that touches the subject of the finding. */
export function eventsOf(seen: Seen, hasAllTouching = false): StoryEvent[] {
  const subject = subjectOf(seen);
  const {lostWrite, topic} = subject;
  const entries = appliedEntries(seen);
  const restarts = restartsOf(seen);
  const written = entryOf(lostWrite, entries)?.change;
  const isOutOfLog = written !== undefined && isLostFromLog(seen, restarts, written.entry);
  const early =
    lostWrite !== undefined && written !== undefined && isOutOfLog ? earlyAnswers(seen, lostWrite, written) : [];
  // States differ as a consequence if the log itself has lost the write.
  const blamed: Blamed = isOutOfLog ? new Map() : blamedChanges(seen, subject);
  const contradicted = subject.operations.filter((one) => contradiction(one, seen, subject) !== undefined);
  const reads = isOutOfLog || blamed.size > 0 ? [] : contradicted.flatMap((read) => readHappenings(seen, read));
  const steps = stepHappenings(seen);
  const isStep = ({member, atUs, before}: Restart) =>
    steps.some(
      (step) =>
        step.touches.includes(Thing.start(member)) &&
        step.atUs <= atUs &&
        step.atUs >= (before?.atUs ?? 0) - STOP_US_MAX,
    );
  const exits = exitHappenings(seen, subject);
  const races = raceHappenings(seen);
  const isTold =
    races.length > 0 ||
    contradicted.length > 0 ||
    (topic === 'exit' && exits.length > 0) ||
    (seen.finding.check === 'state-agreement' && blamed.size > 0);
  const acted = actsOf(seen, written);
  const twice = appliedTwice(seen, subject);
  const storage = storageHappenings(seen, subject, blamed);
  const isOutage = checkNamed(seen.finding.check).harm === 'outage';
  const all = [
    ...beginningOf(seen),
    ...steps,
    ...awaitedHappenings(seen),
    ...faultHappenings(seen, subject),
    ...functionHappenings(seen),
    ...stallHappenings(seen, subject),
    ...writtenHappenings(seen),
    ...electionHappenings(seen, subject),
    ...appendHappenings(seen, subject),
    ...breakingMessage(seen, subject),
    ...tokenHappenings(seen, subject),
    ...expiryHappenings(seen),
    ...early,
    ...reads,
    ...acted.map(({event}) => event),
    ...restartHappenings(restarts, subject, {
      blamed,
      lostIndex: isOutOfLog ? written.index : undefined,
      isStep,
      isOutage,
    }),
    ...storage,
    ...snapshotHappenings(seen, storage),
    ...unfinishedHappenings(seen, subject),
    ...entryHappenings(entries, blamed),
    ...(twice === undefined ? [] : [secondApplication(twice)]),
    ...operationHappenings(
      seen,
      subject,
      entries,
      (one) => (one === lostWrite ? early : contradicted.includes(one) ? reads : []).length > 0,
    ),
    ...callHappenings(seen, subject),
    ...renewalHappenings(seen),
    ...watchHappenings(seen, subject),
    ...exits,
    ...races,
    ...(isTold ? [] : [findingHappening(seen, subject)]),
  ];
  const merged = withActsMerged(withoutEchoes(all), acted);
  const needed = followBack(merged, failureNeeds(seen, subject, entries));
  const chosen = [
    ...(hasAllTouching ? touchingHappenings(seen, subject, entries, {all: merged, told: needed}) : []),
    ...needed,
  ].toSorted((a, b) => a.atUs - b.atUs);
  return chosen.map(({touches: _touches, needs: _needs, deed: _deed, action: _action, ...event}) => ({
    ...event,
    text: shortened(event.text, seen.steps),
  }));
}

/** A member that the operator restarts still works while it stops. */
const STOP_US_MAX = 2_000_000;

const entryOf = (operation: Operation | undefined, entries: readonly AppliedEntry[]): AppliedEntry | undefined =>
  operation && entries.find((entry) => entry.operation === operation);

/** The entry of the write that the story is about, for the logs in the picture. */
export function entryOfStory(seen: Seen): Picture['entry'] {
  const entries = appliedEntries(seen);
  for (const operation of subjectOf(seen).operations) {
    const entry = entryOf(operation, entries)?.change.entry;
    if (entry !== undefined)
      return {index: entry.index, term: entry.term, text: `the write of ${clientName(operation.client)}`};
  }
  return undefined;
}

/** How soon after its start a member exits that cannot use its data. */
const START_US = 500_000;

/** The title, as headline() takes it, for a member that exits soon after its binary was replaced; undefined: none did. */
export function startFailure(record: RunRecord, found: Finding): string | undefined {
  if (checkNamed(found.check).topic !== 'exit' || isIndependent(found)) return undefined;
  const {timeline} = record;
  for (const event of timeline) {
    if (event.kind !== 'stop' || event.how !== 'panic') continue;
    const starts = timeline.filter(
      (one) => one.kind === 'start' && one.member === event.member && one.atUs <= event.atUs,
    );
    const [last, before] = [starts.at(-1), starts.at(-2)];
    if (last?.kind !== 'start' || before?.kind !== 'start' || last.release === before.release) continue;
    if (event.atUs - last.atUs < START_US)
      return `etcd ${last.release} *does not start* on the data of ${before.release}`;
  }
  return undefined;
}
