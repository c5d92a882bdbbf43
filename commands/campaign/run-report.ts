// commands/campaign/run-report.ts: the results of `etcdsim run` as the report of a campaign without earlier nights.
import {relative} from 'node:path';
import {groupBy} from '../../base/group-by.ts';
import {codeName} from '../../explain/repeat/code-commit.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {CampaignReport, Outcome, ReportedCause, ReportedRun} from '../../reports/campaign-report.ts';
import {counted} from '../../reports/format.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {ExplainedCause} from './causes/explain-causes.ts';
import {causeMessages, isUnproven} from './causes/explain-causes.ts';
import {KNOWN_MARKS} from './results/known-marks.ts';
import type {CampaignSummary, FailedSeed} from './summary.ts';

export interface RunFacts {
  readonly command: string;
  /** The folder of the page. */
  readonly out: string;
  /** The command that repeats a run. */
  readonly reproduce: (failure: {readonly scenario: string; readonly seed: number}) => string;
  readonly isInterrupted: boolean;
  /** Absent: there were no experiments, so runs are grouped by their signature. */
  readonly causes?: readonly ExplainedCause[] | undefined;
}

export function runReport(summary: CampaignSummary, facts: RunFacts): CampaignReport {
  const {command, isInterrupted} = facts;
  const violations = summary.failures.filter(({verdict}) => verdict === 'violation');
  const causes = facts.causes ?? [...groupBy(violations, signatureOf).values()].map(unexplained);
  const undecided = summary.failures.filter(({verdict}) => verdict !== 'violation');
  const {marks} = summary;
  const outcome = outcomeOf(summary, isInterrupted);
  return {
    outcome,
    reason: outcome === 'interrupted' ? `after ${counted(summary.runCount, 'run')}` : undefined,
    failOn: 'any',
    command,
    codeVersion: codeName(),
    releases: summary.releases,
    causes: causes.map((cause) => reportedCause(cause, facts)),
    scenarios: summary.scenarios,
    nights: [],
    trust: {
      isInterrupted,
      undecidedRuns: undecided.map((run) => reportedRun(run, run.message, facts)),
      pairCount: summary.pairCount,
      // Real binaries have no marks.
      situations:
        Object.keys(marks).length === 0
          ? undefined
          : {count: KNOWN_MARKS.length, neverReached: KNOWN_MARKS.filter((name) => !marks[name])},
    },
  };
}

function outcomeOf({verdict, scenarios}: CampaignSummary, isInterrupted: boolean): Outcome {
  if (verdict === 'violation') return 'failed';
  if (verdict === 'error') return 'etcdsim-failed';
  if (isInterrupted) return 'interrupted';
  if (scenarios.some(({runCount}) => runCount === 0)) return 'not-enough';
  return verdict === 'ok' ? 'passed' : 'undecided';
}

/** Runs that failed in the same way, before any experiment. */
export const unexplained = (runs: readonly FailedSeed[]): ExplainedCause => ({
  runs,
  failure: undefined,
  explained: undefined,
  condition: undefined,
  doubtful: runs,
  findings: new Map(),
});

function reportedCause(cause: ExplainedCause, facts: RunFacts): ReportedCause {
  const {runs, failure, explained, condition} = cause;
  const [first] = runs as [FailedSeed];
  const finding = cause.findings.get(first) ?? first;
  const cure = failure?.cure;
  const ids = cure?.kind === 'fixes' ? cure.ids : undefined;
  const details = [
    cure?.kind === 'no-defect' && `The deliberate defect ${failure?.plant}`,
    cure?.kind === 'later-release' && `${isUnproven(cause) ? 'Possibly fixed' : 'Fixed'} in ${cure.release}`,
    explained !== undefined && cure === undefined && failure?.isUndecided !== true && 'No known bug explains it',
    condition !== undefined && `Fails in ${condition}`,
  ].filter((detail) => detail !== false);
  const messageOf = causeMessages([cause]);
  return {
    name: cause.name ?? `${first.scenario}-${first.seed}`,
    status: 'new',
    title: explained?.title ?? guaranteeOf(finding).title,
    check: finding.check,
    detail: details.length === 0 ? undefined : details.join('. '),
    knownBug: ids && {ids, title: ids.map((id) => KNOWN_BUGS.get(id)?.title ?? id).join('; ')},
    certainty: failure?.certainty ?? 'unknown',
    isExplained: explained !== undefined,
    isReal: facts.reproduce(first).includes(' --etcd '),
    scenarios: [...groupBy(runs, ({scenario}) => scenario)].map(([scenario, own]) => ({
      scenario,
      runCount: own.length,
    })),
    command: facts.reproduce(first),
    page: linkTo(explained?.page ?? first.saved?.page, facts),
    runs: runs.map((run) => reportedRun(run, messageOf(run), facts)),
    lines: explained?.lines,
  };
}

function reportedRun(run: FailedSeed, message: string, facts: RunFacts): ReportedRun {
  const {scenario, seed, saved} = run;
  return {scenario, seed, message, command: facts.reproduce(run), page: linkTo(saved?.page, facts)};
}

const linkTo = (page: string | undefined, {out}: RunFacts): string | undefined =>
  page && relative(out, page).replaceAll('\\', '/');
