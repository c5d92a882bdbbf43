// runs/causes/describe.ts: a cause as the report shows it, in a user's words.

import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {listedName} from '../../base/case-path.ts';
import type {Cure, Diagnosis} from '../../explain/cause/failure.ts';
import {cutInside} from '../../explain/story/causality/phrases.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {componentOf} from '../../history/findings/component.ts';
import {isIndependent, isSeenThrough} from '../../history/findings/independent.ts';
import {assertionOf} from '../../history/findings/same-failure.ts';
import {type Severity, worstOf} from '../../history/findings/severities.ts';
import {isNameOfVulnerability} from '../../history/findings/severity.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {baselinePagePath} from '../../reports/baseline/baseline-page.ts';
import type {BaselineComparison, ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {TITLE_LENGTH_MAX} from '../../reports/campaign/cause-words.ts';
import {isActive} from '../../reports/campaign/failing.ts';
import {dayText} from '../../reports/campaign/words.ts';
import {counted} from '../../reports/format.ts';
import {guaranteeOf, headline} from '../../reports/guarantees.ts';
import {replayLine, shellWord} from '../../reports/reproduce.ts';
import {clipped} from '../../reports/wrap.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {versionOf} from '../../server-core/release/release.ts';
import {RELEASED} from '../../server-core/release/released.ts';
import {notCompared} from '../baseline/runs/compare-failure.ts';
import type {Manifest} from '../output/manifest.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import {isWithheld} from '../secrecy/withhold.ts';
import {type CampaignSpec, isReview} from '../spec.ts';
import {comparisonOf, isFinal} from '../trials/review.ts';
import {blamedFinding, severityOfCause} from './culprits.ts';
import type {Entry} from './entries.ts';
import {groupsOf, isDifferenceEntry, isUndated} from './entries.ts';
import type {Alike, Found, KeptRun} from './found.ts';
import {runCountOf} from './found.ts';
import {findingNamesOf, KEPT_MAX, shortestFirst} from './groups.ts';
import {fixesOf, nameOfFinding, printedNameOf, reportedNames} from './names.ts';
import {titleOf, withoutPreamble} from './titles.ts';

/** Where commands are run. */
export interface Place {
  readonly out: string;
  readonly program: string;
}

const BY_NUMBER = new Intl.Collator('en', {numeric: true});
const ERROR_LENGTH_MAX = 160;
/** Its message ends with the two values. */
const DIFFERENCE_LENGTH_MAX = 300;

export const inOrder = (releases: Iterable<string>): string[] => [...new Set(releases)].sort(BY_NUMBER.compare);

const likesOf = (entry: Entry): KeptRun[] => groupsOf(entry).flatMap(({counts}) => counts.map(({like}) => like));

const explanationOf = (entry: Entry) =>
  groupsOf(entry).find(({explanation}) => explanation)?.explanation ?? entry.unseen?.explanation;

/** What is known of it from tonight and from earlier nights. */
export function factsOf(entry: Entry) {
  const {own, earlier} = entry;
  const [first] = own?.runs ?? likesOf(entry);
  const explanation = explanationOf(entry);
  const diagnosis: Pick<Diagnosis, 'cure' | 'certainty'> | undefined =
    (explanation === undefined || own === undefined) && earlier?.cure !== undefined && earlier.name === entry.name
      ? {cure: earlier.cure, certainty: earlier.certainty}
      : own?.diagnosis;
  const releases = inOrder(likesOf(entry).flatMap((run) => run.releases));
  return {
    title: titleOfEntry(entry, first, diagnosis?.certainty === 'proven' ? diagnosis.cure : undefined),
    check: earlier?.check ?? first?.finding.check ?? '',
    severity: severityOfEntry(entry, diagnosis?.cure),
    component:
      first === undefined || isWithheld(first.finding) ? earlier?.component : componentOf(blamedFinding(first)),
    cure: diagnosis?.cure,
    certainty: diagnosis?.certainty ?? 'unknown',
    releases: releases.length > 0 ? releases : (earlier?.releases ?? []),
    isExplained: explanation !== undefined || (earlier?.isExplained === true && earlier.name === entry.name),
  };
}

/** It falls only with its rule, because a later night may see only a milder symptom of the bug. */
function severityOfEntry(entry: Entry, cure: Cure | undefined): Severity {
  const {earlier} = entry;
  const groups = groupsOf(entry);
  if (fixesOf({cure}).some(isNameOfVulnerability)) return 'security';
  if (groups.length === 0) return must(earlier, 'a cause has a run or a past').severity;
  const stored = earlier?.name === entry.name ? earlier : undefined;
  const isRankedAgain =
    stored?.hasSeverityOfCheck === true &&
    stored.findingNames.every((name) => groups.flatMap(findingNamesOf).includes(name));
  return worstOf([...groups.map(severityOfCause), isRankedAgain ? undefined : stored?.severity]);
}

/** Only a `proven` bug gives its title to a failure. */
function titleOfEntry(entry: Entry, first: KeptRun | undefined, proven: Cure | undefined): string {
  const {earlier} = entry;
  const stored = earlier?.title;
  if (first === undefined)
    return stored ?? headline(checkNamed(must(earlier, 'a cause has a run or a past').check).title).title;
  // A title that readers know stays.
  const known = (earlier?.isExplained === true ? stored : undefined) ?? explanationOf(entry)?.title ?? stored;
  const finding = blamedFinding(first);
  const {title, isForClients} = guaranteeOf(finding);
  const told = known === title ? undefined : known;
  // A rule between members says little to a user.
  const ofBug = isForClients ? undefined : knownBugOf(proven, [])?.title;
  return ofBug && (told ?? ofBug) === ofBug ? ofBug : titleOf(finding, first.scenario, told);
}

function knownBugOf(cure: Cure | undefined, releases: readonly string[]): ReportedCause['knownBug'] {
  if (cure?.kind === 'later-release')
    return cure.change === undefined ? undefined : {ids: [cure.change], fixedIn: cure.release};
  return cure?.kind === 'fixes' ? reportedBug(cure.ids, releases) : undefined;
}

function reportedBug(ids: readonly string[], releases: readonly string[]): ReportedCause['knownBug'] {
  const bugs = ids.flatMap((id) => KNOWN_BUGS.get(id) ?? []);
  const affected = bugs.flatMap((bug) => releasesIn(bug.releases, bug.title));
  const last = releases.map(versionOf).findLast((release) => affected.includes(release));
  const later = last === undefined ? [] : RELEASED.slice(RELEASED.findIndex(({release}) => release === last));
  const fixedIn = later.find(({release}) => !affected.includes(release))?.release;
  return {ids, title: bugs.map(({title}) => title).join('; '), fixedIn};
}

/** Sentences, without the last full stop. */
function detailOf(entry: Entry, {cure, title}: ReturnType<typeof factsOf>, date: string): string {
  const {name, own, resembling, past, status} = entry;
  const likes = likesOf(entry);
  const finding = likes[0]?.finding;
  const hasWholeMessage =
    isDifferenceEntry(entry) ||
    (finding !== undefined && isIndependent(finding) && !isSeenThrough(finding) && finding.error === undefined);
  const said =
    cure === undefined &&
    likes.every(({experiment}) => experiment === undefined) &&
    finding &&
    (hasWholeMessage ? finding.message : (assertionOf(finding) ?? finding.error));
  const lengthMax = hasWholeMessage ? DIFFERENCE_LENGTH_MAX : ERROR_LENGTH_MAX;
  const unsure = runCountOf(resembling.filter((one) => one.name !== name).flatMap(({counts}) => counts));
  const withOther = own?.counts.filter(({like}) => like.hasOther === true) ?? [];
  const example = withOther[0]?.like;
  const ofRequest = isDifferenceEntry(entry) && finding !== undefined ? nameOfFinding(finding, '') : name;
  return [
    said &&
      !clipped(title, TITLE_LENGTH_MAX).includes(withoutPreamble(said)) &&
      `Message: ${cutInside(said, lengthMax)}`,
    ofRequest !== name && `To accept it for this request only, use ${printedNameOf(ofRequest)}`,
    status === 'new' &&
      past?.resolvedOn !== undefined &&
      `It is back: it was resolved on ${dayText(past.resolvedOn, date)}`,
    unsure > 0 && `No experiment has confirmed ${counted(unsure, 'run that looks', 'runs that look')} like it`,
    example !== undefined &&
      `A second bug may make ${counted(Math.max(1, runCountOf(withOther)), 'run')} fail even if this one is fixed or accepted, such as ${listedName(example.scenario)} seed ${example.seed}. ` +
        'To see that bug alone, run the seed on a release that has this fix',
  ]
    .filter(Boolean)
    .join('. ');
}

/** Says so if the time limit or a signal is why the entry has no explanation. */
function earlyEndOf(entry: Entry, {endedBy}: Found, comparison: BaselineComparison | undefined): string {
  const isWanted =
    isActive(entry) &&
    entry.unseen === undefined &&
    !isDifferenceEntry(entry) &&
    comparison?.verdict !== 'old' &&
    !likesOf(entry).some(({finding}) => isWithheld(finding));
  if (endedBy === undefined || !isWanted || explanationOf(entry) !== undefined) return '';
  const search = entry.own === undefined ? 'the search for its cause' : 'the shrinking and the proof';
  return `${endedBy === 'time' ? 'The time limit' : 'A signal'} ended ${search}`;
}

/** A failure without a finished comparison is undecided, whatever has prevented it. */
function reviewedOf({own}: Entry, {endedBy}: Found, spec: CampaignSpec): BaselineComparison {
  const comparison = own && comparisonOf(own, spec);
  if (comparison !== undefined && isFinal(comparison)) return comparison;
  const end =
    endedBy === undefined ? 'the campaign stopped' : `${endedBy === 'time' ? 'the time limit' : 'a signal'} came`;
  const why = `${end} before the comparison had finished`;
  return {...(comparison ?? notCompared(why)), why, isUnfinished: true};
}

/** If the only build of the state is tonight's, each cause is as old as that. */
function ageOf(entry: Entry, {past}: CampaignSpec): ReportedCause['age'] {
  const {age, status} = entry;
  const isSameBuild = past?.change === 'none';
  if (age?.verdict === 'undecided' && isUndated(entry)) {
    const isEarlier = age.isTried && (age.isEarlier || status === 'open' || isSameBuild);
    const lack = age.isTried || past?.whyLacking === undefined ? undefined : notCompared(past.whyLacking);
    return {verdict: 'undecided', comparison: lack ?? age.comparison, isEarlier};
  }
  const isOld = age?.verdict === 'old' || (age === undefined && isSameBuild);
  return status === 'new' && !isDifferenceEntry(entry) && isOld ? {verdict: 'old'} : undefined;
}

function regressionOf(entry: Entry): ReportedCause['regression'] {
  if (entry.age?.verdict !== 'regression' || !isActive(entry)) return undefined;
  const {regression} = entry.age;
  // Its minimal reproduction executes fewer of them.
  return {...regression, functions: explanationOf(entry)?.changed ?? regression.functions};
}

/** What other builds say about it. */
function comparedOf(
  entry: Entry,
  found: Found,
  spec: CampaignSpec,
): Pick<ReportedCause, 'comparison' | 'regression' | 'age' | 'bothBuilds'> {
  const {name} = entry;
  const comparison = isReview(spec) && isActive(entry) ? reviewedOf(entry, found, spec) : undefined;
  const regression = regressionOf(entry);
  const mayBeNew = regression !== undefined || (comparison !== undefined && comparison.verdict !== 'old');
  return {
    comparison,
    regression,
    age: regression === undefined ? ageOf(entry, spec) : undefined,
    ...(mayBeNew && found.shown?.includes(name) === true && {bothBuilds: baselinePagePath(printedNameOf(name))}),
  };
}

const scenariosIn = (counts: readonly Alike[]): ReportedCause['scenarios'] =>
  [...Map.groupBy(counts, ({like}) => like.scenario)]
    .map(([scenario, own]) => ({scenario, runCount: runCountOf(own)}))
    .filter(({runCount}) => runCount > 0);

export function reportedCause(
  entry: Entry,
  {out, program, found, accepted: list}: Place & {readonly found: Found; readonly accepted: AcceptedFailures},
  {date, spec, privateCommand}: Pick<Manifest, 'spec' | 'privateCommand'> & {readonly date: string},
): ReportedCause {
  const {name, status, past, accepted, inDoubt} = entry;
  const isReal = spec.binaries.length > 0;
  const facts = factsOf(entry);
  const explanation = explanationOf(entry);
  const groups = groupsOf(entry);
  const counts = groups.flatMap((one) => one.counts);
  const shown = counts.filter((one) => (status === 'accepted' ? !inDoubt.includes(one) : !accepted.includes(one)));
  const kept = groups.flatMap((one) => one.runs.toSorted(shortestFirst)).slice(0, KEPT_MAX);
  // Whoever has the seed of a run can repeat it.
  const runs = kept.filter(({finding}) => !isWithheld(finding));
  const isSecret = runs.length < kept.length;
  const encrypted = kept.find((one) => one.encrypted !== undefined)?.encrypted;
  const [first] = runs;
  const isDifference = isDifferenceEntry(entry);
  const compared = comparedOf(entry, found, spec);
  const {comparison} = compared;
  const experiment = first?.experiment ?? comparison?.experiment;
  const small = explanation && `${explanation.folder}/small.json`;
  const firstPage = groups.find((one) => one.firstPage !== undefined)?.firstPage ?? entry.unseen?.firstPage;
  // A command must be about this failure, whatever else its run has.
  const record = isReal
    ? undefined
    : (firstPage?.record ?? (first?.isAmongOthers === true ? undefined : first?.record));
  const lead = explanation?.lead ?? firstPage?.lead;
  // The records of an earlier night replay only on its build, so the command takes tonight's run of the same plan, or else any.
  const ofReplay = likesOf(entry).find(({replayOf, isAmongOthers}) => replayOf === name && !isAmongOthers)?.record;
  const replayed = (explanation?.reused === 'other-programs' ? (ofReplay ?? record) : undefined) ?? small ?? record;
  const ofRun = isSecret ? privateCommand : first?.reproduce;
  const {faults, operations, steps, requests} = ([small, ofReplay].includes(replayed) ? explanation : undefined) ?? {};
  const {cure, releases} = facts;
  const publicBug = (entry.own ?? entry.unseen)?.publicBug;
  const intermediary = likesOf(entry).map(blamedFinding)[0]?.program;
  return {
    ...reportedNames(name),
    status,
    title: facts.title,
    check: facts.check,
    severity: facts.severity,
    component: facts.component,
    ...lead,
    ...(isSecret && {withheld: {record: encrypted}}),
    ...(intermediary !== undefined && {intermediary}),
    detail: [
      detailOf(entry, facts, date),
      isReal || comparison?.isUnfinished ? '' : earlyEndOf(entry, found, comparison),
    ]
      .filter(Boolean)
      .join('. '),
    hasNoCauseYet: status === 'new' && entry.own === undefined && facts.cure === undefined,
    knownBug: publicBug === undefined ? knownBugOf(cure, releases) : reportedBug([publicBug], releases),
    link: list.linkOf(name),
    ...(explanation?.bugsOnModel && {bugOnModel: reportedBug(explanation.bugsOnModel, releases)}),
    ...(cure?.kind === 'later-release' && cure.change === undefined && {fixedIn: cure.release}),
    ...(cure?.kind === 'no-defect' && {defect: likesOf(entry)[0]?.plant ?? name}),
    releases,
    certainty: publicBug === undefined ? facts.certainty : 'proven',
    isExplained: explanation !== undefined || status === 'resolved',
    ...(isDifference ? {isDifference} : {}),
    ...compared,
    ...(entry.unseen && {isUnseen: true}),
    ...(experiment && {experiment}),
    ...(first?.finding.accesses && {accesses: first.finding.accesses}),
    isReal,
    scenarios: scenariosIn(shown),
    firstSeen: past?.firstSeen ?? date,
    record: replayed,
    command: replayed === undefined ? ofRun : replayLine({program, record: join(out, replayed)}),
    ...(small === undefined &&
      record !== undefined &&
      !isDifference && {explain: `${program} explain ${shellWord(join(out, record))}`}),
    page: explanation === undefined ? firstPage?.page : `${explanation.folder}/index.html`,
    events: explanation === undefined ? firstPage?.events : undefined,
    small:
      small === undefined
        ? undefined
        : {path: small, faults, operations, steps, requests, isCutShort: explanation?.isCutShort},
    runs: runs.map(({scenario, seed, finding, reproduce}) => ({
      scenario,
      seed,
      message: finding.message,
      command: reproduce,
    })),
    lines: explanation?.lines,
    binary: explanation?.binary,
  };
}
