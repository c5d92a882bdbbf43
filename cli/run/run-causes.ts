// cli/run/run-causes.ts: the causes of a campaign in the form in which `etcdsim run` prints them, as text and as JSON.

import {join, relative} from 'node:path';
import {must} from '../../base/assert.ts';
import {listedName} from '../../base/case-path.ts';
import type {Diagnosis} from '../../explain/cause/failure.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {rankOfSeverity, type Severity} from '../../history/findings/severities.ts';
import {oldSignatureOf} from '../../history/legacy/findings.ts';
import type {CampaignReport, ReportedRun} from '../../reports/campaign/campaign-report.ts';
import {counted} from '../../reports/format.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {failedLine} from '../../reports/story/story-text.ts';
import {conditionOf, type WholeCampaign} from '../../runs/causes/condition.ts';
import {factsOf} from '../../runs/causes/describe.ts';
import {entriesOf, groupsOf} from '../../runs/causes/entries.ts';
import {printedNameOf} from '../../runs/causes/names.ts';
import {keyOfRun} from '../../runs/causes/run-key.ts';
import type {CampaignResults} from '../../runs/results/campaign-results.ts';
import type {FailedRun, Tally} from '../../runs/results/tally.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {programName} from '../program-name.ts';

const SEEDS_SHOWN = 12;
const SIGNATURE_LENGTH_MAX = 120;

export interface ListedCause {
  /** As in reports and accept files. */
  readonly name: string;
  /** The run that stands for the cause comes first, then the others by seed. */
  readonly runs: readonly [FailedRun, ...FailedRun[]];
  /** The runs that no experiment has confirmed, or that also fail without this cause. */
  readonly doubtful: readonly FailedRun[];
  /** Undefined: there was no experiment. */
  readonly diagnosis: Diagnosis | undefined;
  readonly explanation: {readonly title: string; readonly lines: readonly string[]; readonly page: string} | undefined;
  readonly severity: Severity;
  /** Which runs fail; undefined: no property decides it. */
  readonly condition: string | undefined;
}

/** The causes of the report with their runs, the worst first, and then the largest. `explained`: keyOfRun() of those runs. */
export function listedCauses(
  {causes, tally, options}: CampaignResults,
  explained: ReadonlySet<string>,
  campaign: Omit<WholeCampaign, 'tally'>,
): ListedCause[] {
  const {found} = causes;
  const confirmed = new Set(found.decided.flatMap(([key, , hasOther]) => (hasOther ? [] : [key])));
  const named = tally.failures.flatMap((run) =>
    causes
      .failuresOf(run.line)
      .map(({name, finding}) => ({run: isIndependent(finding) ? {...run, finding} : run, group: name})),
  );
  const rankOf = (run: FailedRun): number => (explained.has(keyOfRun(run)) ? 0 : 1);
  return entriesOf({...options, found})
    .flatMap((entry): ListedCause[] => {
      const groups = groupsOf(entry);
      const [first, ...others] = named
        .flatMap(({run, group}) => (groups.some(({name}) => name === group) ? [run] : []))
        .sort((a, b) => rankOf(a) - rankOf(b) || a.seed - b.seed);
      if (first === undefined) return [];
      const runs = [first, ...others] as const;
      const saved = groups.find((group) => group.explanation !== undefined)?.explanation;
      const condition = conditionOf(runs, {...campaign, tally});
      const explanation = saved && {
        title: saved.title,
        lines: condition === undefined ? saved.lines : saved.lines.with(0, failedLine(saved, condition)),
        page: join(options.out, saved.folder, 'index.html'),
      };
      const doubtful = runs.filter((run) => !confirmed.has(keyOfRun(run)));
      const {severity} = factsOf(entry);
      return [{name: entry.name, severity, runs, doubtful, diagnosis: groups[0]?.diagnosis, explanation, condition}];
    })
    .sort((a, b) => rankOfSeverity(a.severity) - rankOfSeverity(b.severity) || b.runs.length - a.runs.length);
}

/** Adds what only `run` knows to a report: the page of each failed run, and which runs a cause makes fail. */
export function withRunDetails(
  report: CampaignReport,
  {tally, options}: CampaignResults,
  causes: readonly ListedCause[],
): CampaignReport {
  const pages = new Map(tally.failures.map((run) => [keyOfRun(run), run.saved?.page]));
  const withPage = (run: ReportedRun): ReportedRun => {
    const page = pages.get(keyOfRun(run));
    return {...run, page: page && relative(options.out, page).replaceAll('\\', '/')};
  };
  return {
    ...report,
    causes: report.causes.map((cause) => {
      const runs = cause.runs?.map(withPage);
      const {condition} = causes.find(({name}) => name === cause.name) ?? {};
      const detail = [cause.detail, condition && `Fails in ${condition}`].filter(Boolean).join('. ');
      return {...cause, runs, page: cause.page ?? runs?.[0]?.page, detail: detail || undefined};
    }),
    trust: {...report.trust, undecidedRuns: report.trust.undecidedRuns?.map(withPage)},
  };
}

/**
 * What the JSON of `run` calls a cause: the known bug, the defect, or what failed and how. Users' programs compare it.
 */
export function labelOf({diagnosis, runs: [{finding}]}: ListedCause): string {
  const cure = diagnosis?.cure;
  if (cure?.kind === 'no-defect') return `deliberate defect ${diagnosis?.plant}`;
  if (cure?.kind === 'fixes') return cure.ids.map((id) => `known bug ${id}: ${KNOWN_BUGS.get(id)?.title}`).join('; ');
  if (cure?.kind === 'later-release')
    return `fixed in ${cure.release}${cure.change === undefined ? '' : ` by ${cure.change}`}`;
  // Two unknown causes can have the same title, so the signature tells them apart.
  return `${guaranteeOf(finding).title} (${oldSignatureOf(finding).slice(0, SIGNATURE_LENGTH_MAX)})`;
}

const isUnproven = ({diagnosis}: ListedCause): boolean => diagnosis?.certainty === 'possible';

export function causeDocument(cause: ListedCause): object {
  const {explanation, condition, runs} = cause;
  return {
    name: labelOf(cause),
    severity: cause.severity,
    title: explanation && `${explanation.title}${condition === undefined ? '' : ` (${condition})`}`,
    page: explanation?.page,
    isUnproven: isUnproven(cause),
    runs: runs.map(({scenario, seed}) => ({scenario, seed})),
  };
}

/** `isOver`: the time limit permits no further explanation. */
export function causeLines(causes: readonly ListedCause[], tally: Tally, isOver: boolean): string[] {
  const share = `${tally.total('violationCount')} of ${counted(tally.total('runCount'), 'run')}`;
  const lines = [`FAILED  ${counted(causes.length, 'cause')} in ${share}`];
  for (const cause of causes) lines.push('', ...linesOf(cause).toSpliced(1, 0, ...differenceFrom(causes, cause)));
  const rest = causes.filter(({explanation}) => explanation === undefined).length;
  if (rest > 0 && (rest < causes.length || isOver)) {
    const why = isOver ? ', because the time was over' : '';
    lines.push('', `${counted(rest, 'cause')} without an explanation${why}: the commands above explain them.`);
  }
  return lines;
}

/** A cause without an explanation shows its message anyway. */
function differenceFrom(causes: readonly ListedCause[], cause: ListedCause): string[] {
  const {name, explanation, runs} = cause;
  const hasTwin = causes.some((other) => other !== cause && other.explanation?.title === explanation?.title);
  return explanation !== undefined && hasTwin ? [`This one is ${printedNameOf(name)}: ${runs[0].finding.message}`] : [];
}

function linesOf(cause: ListedCause): string[] {
  const {runs, doubtful, diagnosis, explanation, condition} = cause;
  const [first, ...others] = runs;
  const rest =
    others.length === 0
      ? []
      : [`  also fails with ${others.length === 1 ? 'seed' : 'seeds'} ${seedsText(others, first)}`];
  // A run of an old release can have several bugs.
  if (others.length > 0 && diagnosis?.cure?.kind === 'fixes' && doubtful.length > 0)
    rest.push(`  these runs can have other failures too: ${seedsText(doubtful, first)}`);
  if (explanation !== undefined) return [...explanation.lines, ...rest];
  const {finding, line, saved} = first;
  const title = diagnosis?.cure === undefined || isUnproven(cause) ? guaranteeOf(finding).title : labelOf(cause);
  return [
    `${title}: ${condition ?? counted(runs.length, 'run')}`,
    `  ${finding.check}: ${finding.message}`,
    ...(isUnproven(cause) ? [`  possibly ${labelOf(cause)}`] : []),
    saved?.record === undefined
      ? `  reproduce    ${must(line.reproduce, 'a failed run has a command')}`
      : `  explain      ${programName()} explain ${shellWord(saved.record)}`,
    ...rest,
  ];
}

/** Runs of another scenario than that of `first` have its name. */
function seedsText(runs: readonly FailedRun[], first: FailedRun): string {
  const names = runs.map(({scenario, seed}) =>
    scenario === first.scenario ? `${seed}` : `${listedName(scenario)} ${seed}`,
  );
  return `${names.slice(0, SEEDS_SHOWN).join(' ')}${names.length > SEEDS_SHOWN ? ' …' : ''}`;
}
