// runs/results/make-report.ts: the report of a campaign, a shard, a merge or the seeds of `run`.

import {isCasePath} from '../../base/case-path.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {buildsIn} from '../../history/overrides.ts';
import {COST, type CostSummary} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {OWN_TESTS} from '../../reports/baseline/own-tests.ts';
import type {
  CampaignReport,
  Night,
  ReportedRun,
  ReportedScenario,
  Trust,
} from '../../reports/campaign/campaign-report.ts';
import {counted, listed} from '../../reports/format.ts';
import {untestedClientLine} from '../../reports/untested-client.ts';
import {untestedUpgradesLine} from '../../reports/untested-upgrades.ts';
import {skippedLines} from '../all.ts';
import {reportedCause} from '../causes/describe.ts';
import type {Entry} from '../causes/entries.ts';
import {entriesOf, groupsOf, isDifferenceEntry, isOpen, namesOf, replayOf} from '../causes/entries.ts';
import {runCountOf} from '../causes/found.ts';
import {findingNamesOf} from '../causes/groups.ts';
import {isAmong, nameOfReason, partsOf, printedNameOf, UNTESTED_CHANGE} from '../causes/names.ts';
import {oneForEachBug} from '../causes/same-bugs.ts';
import {withDistinctTitles} from '../causes/titles.ts';
import {countedSituations} from '../jobs/situation-counts.ts';
import type {Manifest} from '../output/manifest.ts';
import {isFinished} from '../output/manifest.ts';
import type {CampaignSpec} from '../spec.ts';
import {hasEarlierBuild, hasOnlyCost, isOwnBaseline, isPart, isReview, SEARCH, scenariosOf} from '../spec.ts';
import {nightOf} from '../state/record-night.ts';
import {nightsBefore, pastOf} from '../state/state.ts';
import {branchesOf} from './branches.ts';
import {changedLinesOf, coverageOf, missingSymbolsIn, untestedApiOf} from './coverage.ts';
import {fixesIn} from './fixes.ts';
import {KNOWN_MARKS} from './known-marks.ts';
import {outcomeOf} from './outcome.ts';
import type {ReportInput} from './report-input.ts';
import {spentTimeOf} from './spent-time.ts';
import type {Tally} from './tally.ts';

const NIGHTS_SHOWN = 30;
/** For each scenario. */
const UNDECIDED_SHOWN = 10;

export function makeReport(input: ReportInput): CampaignReport {
  const {file, tally, found, failOn, command} = input;
  const {spec, seconds} = file;
  const entries = entriesOf({...input, spec});
  const tonight = nightOf(input, entries);
  const hasState = input.stateFolder !== undefined;
  const nights = hasState ? [...earlierNights(input, entries), tonight] : [];
  const {baseline} = spec;
  const context = {date: tonight.date, spec, privateCommand: file.privateCommand};
  const bugs = new Map(entries.map(({name, own, earlier}) => [name, (own ?? earlier)?.symptomOf]));
  const reported = withDistinctTitles(entries.map((entry) => reportedCause(entry, input, context)));
  const causes = oneForEachBug(reported, (name) => bugs.get(name));
  const cost = costOf(input);
  const fixed = fixesIn(input, entries);
  return {
    ...outcomeOf(input, entries, causes, cost),
    failOn,
    failOnSeverity: input.failOnSeverity,
    past: spec.past && {isComparable: hasEarlierBuild(spec) || spec.past.change === 'none'},
    ...(file.ended === 'causes' && {stoppedAfter: spec.limits.stopAfter}),
    baseline: baseline && {
      ...baseline.build,
      changed: baseline.changed,
      newSettings: baseline.newSettings,
      ...(isOwnBaseline(spec) && {isSameFile: true}),
    },
    ...(baseline !== undefined &&
      !isOwnBaseline(spec) &&
      !hasOnlyCost(spec) && {
        change: {
          ...tally.change.summary(input.accepted, found.shown),
          ...(baseline.changed.length === 0 && {isUnlocated: true}),
        },
      }),
    ownTests: spec.ownTests,
    fixes: fixed?.map(({name}) => name),
    fixed,
    untriedFixCount: found.untriedFixCount,
    differential:
      scenariosOf(spec).includes(DIFFERENTIAL) && isPart(spec, DIFFERENTIAL) ? tally.differential.summary() : undefined,
    cost,
    command,
    codeVersion: spec.code,
    releases: tally.releases,
    ...(buildsIn(spec.overrides) && {builds: tonight.builds}),
    date: hasState ? tonight.date : undefined,
    seconds,
    time: spentTimeOf(file, tally),
    shard: spec.shard.count > 1 ? `${spec.shard.index}/${spec.shard.count}` : undefined,
    causes,
    scenarios: tally.scenarios.map((row) => withAccepted(row, entries)),
    ...skippedOf(spec, tally),
    nights: nights.map(({date, runCount, builds, scenarios, causes, differences}) => ({
      date,
      runCount,
      builds,
      scenarios,
      causes,
      differences,
    })),
    trust: trustOf(input, entries, cost),
  };
}

function trustOf(input: ReportInput, entries: readonly Entry[], cost: CostSummary | undefined): Trust {
  const {file, tally, found, interruption, doubts = []} = input;
  const {spec, selfCheck, merged: shards} = file;
  const isSimulated = spec.binaries.length === 0;
  const hasState = input.stateFolder !== undefined;
  const resultCount = (result: string) => found.replays.filter((one) => one.result === result).length;
  return {
    selfCheck: selfCheck && {
      defect: selfCheck.plant,
      isFound: selfCheck.isFound,
      runCount: selfCheck.runCount,
      failure: selfCheck.failure,
    },
    runsMin: spec.limits.minRuns,
    avoided: spec.limits.avoided,
    waiting: spec.limits.takesTurns === true ? waitingIn(spec, tally) : undefined,
    replays: hasState
      ? {count: found.replays.length, passCount: resultCount('passes'), failCount: resultCount('fails')}
      : undefined,
    shards,
    isInterrupted: !isFinished(file),
    undecidedRuns: undecidedRuns(tally),
    situationCounts: situationCountsIn(spec, tally),
    coverage: hasOnlyCost(spec) ? undefined : coverageOf(spec, tally),
    branches: branchesOf(spec, tally.decisions),
    untestedApi: untestedApiOf(spec),
    missingSymbols: missingSymbolsIn(spec),
    untestedClient: untestedClientOf(spec),
    changedLines: hasOnlyCost(spec) ? undefined : changedLinesOf(spec, tally),
    experiments: tally.experiments.summary(spec.limits.firstPart ?? 0),
    situations:
      engineOf(spec).program === 'model' && isSimulated
        ? {count: KNOWN_MARKS.length, neverReached: KNOWN_MARKS.filter((mark) => !tally.marks.has(mark))}
        : undefined,
    warnings: [
      ...[interruption ?? [], doubts].flat().map((text) => `${text}.`),
      ...(input.warnings ?? []),
      ...warningsOf(input, entries, cost),
    ],
  };
}

/** Undefined: the campaign compares none. */
function costOf({file: {spec}, tally, accepted, failsOnCost = false}: ReportInput): CostSummary | undefined {
  const isUntested = tally.skipped.has(COST) && !hasRun(COST, tally);
  const isCompared = isPart(spec, COST) && scenariosOf(spec).includes(COST) && !isUntested;
  return isCompared ? tally.cost.summary(accepted, failsOnCost) : undefined;
}

/** A scenario of which only some seeds could not run is tested, and gets a warning. */
function skippedOf(spec: Manifest['spec'], tally: Tally): Pick<CampaignReport, 'skipped' | 'untested'> {
  const lacking = [...tally.skipped].filter(([name]) => !hasRun(name, tally));
  const ofCases = new Map(lacking.filter(([name]) => isCasePath(name) && !tally.mistaken.has(name)));
  const found = lacking.filter(([name]) => !ofCases.has(name)).map(([scenario, why]) => ({scenario, why}));
  const untested = [...(spec.untested ?? []), ...found];
  return {
    skipped: ofCases.size === 0 ? spec.skipped : [...(spec.skipped ?? []), ...skippedLines(ofCases)],
    ...(untested.length > 0 && {untested}),
  };
}

/** The scenarios that have left their turn to others tonight. */
const waitingIn = (spec: CampaignSpec, tally: Tally): string[] =>
  scenariosOf(spec).filter(
    (name) => !isCasePath(name) && !isPart(spec, name) && !hasRun(name, tally) && !tally.skipped.has(name),
  );

const hasRun = (name: string, tally: Tally): boolean =>
  tally.scenarios.some(({scenario, runCount}) => scenario === name && runCount > 0);

/** Moves the runs that experiments have accepted out of the violations. */
function withAccepted(row: ReportedScenario, entries: readonly Entry[]): ReportedScenario {
  const {scenario, runCount, violationCount, acceptedCount, errorCount, unknownCount, seconds} = row;
  const accepted = entries.flatMap((entry) => (isDifferenceEntry(entry) ? [] : entry.accepted));
  const count = runCountOf(accepted.filter(({like}) => like.scenario === scenario && like.isFurther !== true));
  const counts = {violationCount: violationCount - count, acceptedCount: acceptedCount + count};
  return {scenario, runCount, ...counts, errorCount, unknownCount, seconds};
}

function undecidedRuns({failures}: Tally): ReportedRun[] {
  const undecided = failures.filter(({line}) => line.verdict !== 'violation');
  return [...Map.groupBy(undecided, ({scenario}) => scenario).values()]
    .flatMap((runs) => runs.slice(0, UNDECIDED_SHOWN))
    .map(({scenario, seed, line}) => ({scenario, seed, message: line.message, command: line.reproduce}));
}

/** The earlier campaigns for the chart. A cause that has been renamed since then is counted under its new name. */
function earlierNights({state, file}: ReportInput, entries: readonly Entry[]): Night[] {
  const today = new Map([...state.causes, ...entries].flatMap((one) => one.formerNames.map((old) => [old, one.name])));
  return nightsBefore(state, file.spec.id)
    .slice(1 - NIGHTS_SHOWN)
    .map((night) => {
      const causes = new Map<string, number>();
      for (const [old, count] of Object.entries(night.causes)) {
        const name = today.get(old) ?? old;
        causes.set(name, (causes.get(name) ?? 0) + count);
      }
      return {...night, causes: Object.fromEntries(causes)};
    });
}

/** Open causes that this night has neither found nor resolved. A shard replays only some. */
function unchecked({state, file, found}: ReportInput, entries: readonly Entry[]) {
  const nights = nightsBefore(state, file.spec.id);
  const names = entries.filter(({name, unseen}) => !unseen || replayOf(found, name) === undefined).flatMap(namesOf);
  return state.causes
    .filter((one) => isOpen(pastOf(namesOf(one), nights)) && !names.includes(one.name))
    .map(({name}) => ({name, replay: replayOf(found, name)}))
    .filter(({replay}) => file.spec.shard.count === 1 || replay !== undefined);
}

/** One sentence for each reason, because a state can have many rare causes. */
function stillOpenWarnings(causes: ReturnType<typeof unchecked>): string[] {
  const reasonOf = ({replay}: (typeof causes)[number]): string => {
    if (replay === undefined) return 'not replayed';
    if (replay.result === 'fails') return 'its reproduction fails for another reason';
    if (replay.neededCount !== undefined) return 'not seen, but too few seeds have passed for so rare a failure';
    return `its reproduction has no result${replay.why === undefined ? '' : `: ${replay.why}`}`;
  };
  return Array.from(Map.groupBy(causes, reasonOf), ([why, own]) => {
    const names = own.map(({name, replay}) => {
      const progress =
        replay?.neededCount === undefined ? '' : ` (${replay.trials?.passedCount} of ${replay.neededCount})`;
      return `${printedNameOf(name)}${progress}`;
    });
    return own.length === 1
      ? `The cause ${listed(names)} stays open: ${why}.`
      : `Each of ${listed(names)} stays open: ${why}.`;
  });
}

const untestedClientOf = (spec: CampaignSpec): string | undefined =>
  scenariosOf(spec).includes(SEARCH) ? untestedClientLine(spec.overrides) : undefined;

function warningsOf(input: ReportInput, entries: readonly Entry[], cost: CostSummary | undefined): string[] {
  const {accepted, file} = input;
  const warnings = stillOpenWarnings(unchecked(input, entries));
  const untested = untestedClientOf(file.spec);
  if (untested !== undefined) warnings.push(untested);
  // The short report of a pull request is about its change.
  const isNight = scenariosOf(file.spec).includes(SEARCH) && !isReview(file.spec);
  const withoutUpgrades = isNight ? untestedUpgradesLine(file.spec.overrides) : undefined;
  if (withoutUpgrades !== undefined) warnings.push(withoutUpgrades);
  if (file.spec.baseline?.isTooDifferent === true)
    warnings.push('The builds differ in too much of their code, so the search was not focused on the change.');
  for (const [name, why] of input.tally.skipped)
    if (hasRun(name, input.tally)) warnings.push(`Some seeds of ${name} were not tested: ${why}.`);
  const used = entries.flatMap((one) => [one.name, ...partsOf(one.name), ...groupsOf(one).flatMap(findingNamesOf)]);
  used.push(
    ...entries.flatMap(({own, unseen}) => (own ?? unseen)?.publicBug ?? []),
    ...(file.spec.past?.accepts ?? []),
  );
  const likes = entries.flatMap(groupsOf).flatMap(({counts}) => counts);
  used.push(...likes.flatMap(({like}) => nameOfReason(like.finding) ?? []));
  used.push(...input.tally.change.summary(accepted).differences.map(({name}) => name));
  used.push(UNTESTED_CHANGE, OWN_TESTS, ...(cost?.differences ?? []).map(({name}) => name));
  const unused = accepted.names.filter((name) => !used.some((one) => isAmong(one, [name])));
  if (unused.length > 0 && file.spec.shard.count === 1)
    warnings.push(`The accept file lists ${listed(unused)}, which no run had.`);
  for (const {rule, message, run, runCount} of input.tally.warnings)
    warnings.push(`${rule}, in ${counted(runCount, 'run')}, such as ${run}: ${message}.`);
  return warnings;
}

/** Undefined: members in real time show too few of them, and the lines of earlier releases have none. */
function situationCountsIn(spec: CampaignSpec, {situations}: Tally): CampaignReport['trust']['situationCounts'] {
  const engine = engineOf(spec);
  if (situations.size === 0 || !offers(engine, 'raft')) return undefined;
  return countedSituations(offers(engine, 'inside')).map((name) => ({
    name,
    count: 0,
    runCount: 0,
    ...situations.get(name),
  }));
}
