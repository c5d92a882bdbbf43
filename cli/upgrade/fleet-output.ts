// cli/upgrade/fleet-output.ts: prints the table of a fleet, and writes its page, its scripts and the text of each answer.
import {basename, dirname, join, relative, sep} from 'node:path';
import {writeText} from '../../base/host/files.ts';
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import {moveOf} from '../../commands/upgrade/change.ts';
import {answerDocument} from '../../commands/upgrade/document/answer-document.ts';
import {counts} from '../../commands/upgrade/document/gate-section.ts';
import type {AnswerCache} from '../../commands/upgrade/fleet/answer-cache.ts';
import {type ClusterOnPage, fleetPage} from '../../commands/upgrade/fleet/fleet-page.ts';
import {type FleetRow, fleetJunit, fleetLines, resultOfFleet} from '../../commands/upgrade/fleet/fleet-report.ts';
import type {Gate} from '../../commands/upgrade/gate-result.ts';
import {runbookIn} from '../../commands/upgrade/plan/plan-of.ts';
import {renderUpgradePage} from '../../reports/bundle.ts';
import {listed} from '../../reports/format.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {wrapped} from '../../reports/wrap.ts';
import {folderForFiles} from '../output/files-folder.ts';
import {writeScript} from '../output/steps-output.ts';
import {type Asked, jsonOf, type UpgradeGiven} from './upgrade-answer.ts';
import {releasesOf, rowOf} from './upgrade-gate.ts';

export type Judged = {readonly name: string; readonly gate: Gate} & (
  | {readonly asked: Asked; readonly answer: UpgradeAnswer}
  | {readonly answer: undefined}
);

interface Output {
  readonly given: UpgradeGiven;
  readonly page: string | undefined;
  readonly cache: AnswerCache;
  /** The names of the clusters that only --config or only --before has. Undefined: no change is judged. */
  readonly change: {readonly added: readonly string[]; readonly removed: readonly string[]} | undefined;
}

type Steps = Pick<FleetRow, 'script'> & Pick<ClusterOnPage, 'firstStep'>;

/** The number keeps apart names that differ only in what a file name cannot have. */
const fileNameOf = (name: string, at: number): string => `${at + 1}-${name.replace(/[^\w.-]+/g, '-').slice(-80)}.txt`;

const commandOf = (words: readonly string[]): string =>
  printable(words.map((word) => shellWord(word, false)).join(' '));

const STEP_OF_CHANGE =
  'Before you apply the change, resolve what this answer names, and run `etcdctl snapshot save backup.db`. ' +
  'There is no script, because a script makes its own changes to the files from before.';

/** Writes the script, if the answer has one. */
function stepsOf({change}: Asked, answer: UpgradeAnswer, page: string | undefined): Steps {
  if (change !== undefined && moveOf(change) !== undefined) return {firstStep: STEP_OF_CHANGE};
  if (answer.isUpToDate === true) return {};
  const runbook = runbookIn(answer);
  if (typeof runbook === 'string') return {firstStep: runbook.replaceAll('\n', ' ')};
  const script = writeScript(runbook, folderForFiles(page, []))?.path;
  if (script === undefined) return {};
  const command = commandOf(['bash', basename(script), '1', runbook.members[0]?.name ?? 'MEMBER']);
  return {
    script,
    firstStep: `Copy the script to where it runs, and read its steps. The first command is \`${command}\`.`,
  };
}

/** Writes the files of one cluster. */
function written(judged: Judged, at: number, {given, page}: Output): ClusterOnPage {
  const {name, gate} = judged;
  if (judged.answer === undefined) {
    const headline = 'NOT EXAMINED. etcdsim cannot say whether this cluster is safe.';
    return {row: {name, from: undefined, to: undefined, headline, remarks: [], ...gate}, route: []};
  }
  const {asked, answer} = judged;
  const document = answerDocument(answer, {...asked.circumstances, gate});
  const {script, firstStep} = given.steps === true || page !== undefined ? stepsOf(asked, answer, page) : {};
  const answerPath = page && join(dirname(page), 'clusters', fileNameOf(name, at));
  if (answerPath !== undefined) writeText(answerPath, `${upgradeLines(document).join('\n')}\n`);
  const row = {...rowOf(name, answer, document, gate), answerPath, script};
  return {row, route: releasesOf(answer), document, firstStep};
}

function closingLines(
  clusters: readonly ClusterOnPage[],
  notes: readonly string[],
  {given, page, cache}: Output,
): string[] {
  const {simulatedCount, storedCount} = cache;
  const wanted = given.steps === true ? clusters.filter(({firstStep}) => firstStep !== undefined) : [];
  const scripts = wanted.map(({row: {name, script}, firstStep}) => printable(`  ${name}: ${script ?? firstStep}`));
  const items = clusters.flatMap(({row}) => row.items);
  const canAccept = items.some((item) => counts(item) && !item.isAccepted && item.name !== undefined);
  const sentences = [
    ...notes,
    ...(canAccept ? ['To let the job pass all the same, add --accept NAME, or --accept CLUSTER:NAME.'] : []),
    ...(storedCount === 0 ? [] : [`${storedCount} of ${storedCount + simulatedCount} results came from the cache.`]),
    page === undefined ? 'Add --out for a page, JUnit, and the whole answer of each cluster.' : `Page: ${page}`,
  ];
  return [
    ...(scripts.length === 0 ? [] : ['', 'The scripts:', ...scripts]),
    '',
    ...sentences.flatMap((one) => wrapped(one)),
  ];
}

export async function reportFleet(judged: readonly Judged[], output: Output): Promise<void> {
  const {given, page, change} = output;
  const clusters = judged.map((one, at) => written(one, at, output));
  const rows = clusters.map(({row}): FleetRow => row);
  const sentence = (verb: string, names: readonly string[] = []): string[] =>
    names.length === 0 ? [] : [printable(`The change ${verb} ${listed(names)}.`)];
  const notes = [...sentence('adds', change?.added), ...sentence('removes', change?.removed)];
  const json = (): string => {
    const all = judged.map(({answer}, at) => ({...rows[at], answer: answer && jsonOf(answer)}));
    return JSON.stringify({result: resultOfFleet(rows), clusters: all, ...change}, undefined, 2);
  };
  if (page !== undefined) {
    const folder = dirname(page);
    const hrefOf = (path: string): string => `./${relative(folder, path).split(sep).map(encodeURIComponent).join('/')}`;
    writeText(page, await renderUpgradePage(fleetPage(clusters, notes, hrefOf), fleetLines(rows).join('\n')));
    writeText(join(folder, 'junit.xml'), fleetJunit(rows));
    writeText(page.replace(/\.html?$/i, '.json'), `${json()}\n`);
  }
  console.log(
    given.json === true ? json() : [...fleetLines(rows), ...closingLines(clusters, notes, output)].join('\n'),
  );
}
