// reports/campaign-page.ts: the results of many runs, for a page and for a terminal: a table by scenario, failures in
// groups, marks.
import {availabilityText, counted, grouped, longDuration} from './format.ts';

/** All runs of one scenario. */
export interface CampaignScenario {
  readonly scenario: string;
  readonly runs: number;
  readonly ok: number;
  readonly violations: number;
  /** Runs with failures that are known and do not count; absent: none. */
  readonly accepted?: number;
  readonly errors: number;
  readonly unknown: number;
  readonly simulatedUs: number;
  readonly operationCount: number;
  readonly eventCount?: number | undefined;
  readonly leaderChangeCount: number;
  readonly leaderlessUs: number;
  readonly rejectedCount: number;
}

/** One run with a finding. */
export interface CampaignFailure {
  readonly scenario: string;
  readonly seed: number;
  readonly check: string;
  readonly message: string;
  /** The command that reproduces it. */
  readonly reproduce: string;
  /** Its page, relative to the campaign's page. */
  readonly page?: string | undefined;
  /** Failures with the same cause are one group. Absent: there were no experiments. */
  readonly cause?: string | undefined;
}

/** What failed, as a user sees it, and the page that explains it, relative to the campaign's page. */
export interface ExplainedGroup {
  /** Absent: there was no time for an explanation. */
  readonly title?: string | undefined;
  readonly page?: string | undefined;
  /** The cause is a known bug, but the experiments did not prove it. */
  readonly isUnproven?: boolean;
}

/** The heading of a group. */
export const groupName = (cause: string, group: ExplainedGroup | undefined): string =>
  group?.isUnproven === true ? `possibly ${cause}` : cause;

export interface CampaignSummary {
  /** The command line of the campaign. */
  readonly startedWith: string;
  /** Version and commit of etcdsim. */
  readonly codeVersion?: string;
  readonly scenarios: readonly CampaignScenario[];
  readonly failures: readonly CampaignFailure[];
  /** Failures in addition to those above: a page lists a limited number. results.jsonl has all. */
  readonly moreFailureCount?: number | undefined;
  /** By cause. */
  readonly explanations?: Readonly<Record<string, ExplainedGroup>> | undefined;
  /** How often each mark was hit in all runs; 0: never, so this part was not tested. */
  readonly marks: Readonly<Record<string, number>>;
}

/** Failures with one cause, or of one check in one scenario: they probably have one cause. */
export interface FailureGroup {
  /** 'durability in power-loss', or the cause. */
  readonly title: string;
  /** By seed. */
  readonly failures: readonly CampaignFailure[];
}

/** The groups, the largest first. */
export function groupFailures(failures: readonly CampaignFailure[]): FailureGroup[] {
  const groups = new Map<string, CampaignFailure[]>();
  for (const failure of failures) {
    const title = failure.cause ?? `${failure.check} in ${failure.scenario}`;
    const known = groups.get(title);
    if (known === undefined) groups.set(title, [failure]);
    else known.push(failure);
  }
  return [...groups]
    .sort(([a, one], [b, other]) => other.length - one.length || (a < b ? -1 : 1))
    .map(([title, group]) => ({title, failures: [...group].sort((a, b) => a.seed - b.seed)}));
}

/** Sums over all scenarios. */
export function campaignTotal(scenarios: readonly CampaignScenario[]): CampaignScenario {
  const sum = (of: (row: CampaignScenario) => number) => scenarios.reduce((total, row) => total + of(row), 0);
  return {
    scenario: 'all',
    runs: sum(({runs}) => runs),
    ok: sum(({ok}) => ok),
    violations: sum(({violations}) => violations),
    accepted: sum(({accepted = 0}) => accepted),
    errors: sum(({errors}) => errors),
    unknown: sum(({unknown}) => unknown),
    simulatedUs: sum(({simulatedUs}) => simulatedUs),
    operationCount: sum(({operationCount}) => operationCount),
    eventCount: sum(({eventCount = 0}) => eventCount),
    leaderChangeCount: sum(({leaderChangeCount}) => leaderChangeCount),
    leaderlessUs: sum(({leaderlessUs}) => leaderlessUs),
    rejectedCount: sum(({rejectedCount}) => rejectedCount),
  };
}

/** Marks by name: those never hit, and those that were. */
export function splitMarks(marks: Readonly<Record<string, number>>): {
  readonly never: readonly string[];
  readonly hit: readonly (readonly [string, number])[];
} {
  const entries = Object.entries(marks).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    never: entries.filter(([, count]) => count === 0).map(([name]) => name),
    hit: entries.filter(([, count]) => count > 0),
  };
}

/** The text after a list that does not have all failures. */
export const moreFailuresText = (count: number): string =>
  `${counted(count, 'failure')} more: results.jsonl in the same folder lists all of them`;

/** The campaign in lines of plain text. */
export function campaignText({
  startedWith,
  scenarios,
  failures,
  moreFailureCount = 0,
  explanations = {},
  marks,
}: CampaignSummary): string[] {
  const lines = [startedWith, ''];
  for (const row of [...scenarios, campaignTotal(scenarios)]) {
    lines.push(
      `${row.scenario.padEnd(20)} ${counted(row.runs, 'run')}: ${row.ok} ok, ${row.violations} with violations, ${row.accepted ? `${row.accepted} with accepted failures, ` : ''}${row.errors} with errors of etcdsim, ${row.unknown} unknown; ${counted(row.operationCount, 'operation')} in ${longDuration(row.simulatedUs)} of virtual time; ${availabilityText(row)}`,
    );
  }
  for (const group of groupFailures(failures)) {
    const explained = explanations[group.title];
    lines.push('', `${groupName(group.title, explained)}: ${counted(group.failures.length, 'run')}`);
    if (explained?.title !== undefined) lines.push(`  ${explained.title}`);
    for (const {seed, message, reproduce} of group.failures)
      lines.push(`  seed ${grouped(seed)}: ${message}`, `    reproduce: ${reproduce}`);
  }
  if (moreFailureCount > 0) lines.push('', moreFailuresText(moreFailureCount));
  const {never} = splitMarks(marks);
  if (never.length > 0) lines.push('', `marks never hit: ${never.join(', ')}`);
  return lines;
}
