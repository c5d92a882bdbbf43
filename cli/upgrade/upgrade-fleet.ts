// cli/upgrade/upgrade-fleet.ts: `etcdsim upgrade` for configurations that show several clusters.
import {dirname, join, relative, sep} from 'node:path';
import {requireFolder, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import {answerDocument} from '../../commands/upgrade/document/answer-document.ts';
import {verdictOf} from '../../commands/upgrade/document/verdict.ts';
import {AnswerCache, folderOfAnswers} from '../../commands/upgrade/fleet/answer-cache.ts';
import {
  type FleetRow,
  fleetJunit,
  fleetLines,
  fleetPage,
  resultOfFleet,
} from '../../commands/upgrade/fleet/fleet-report.ts';
import type {Gate} from '../../commands/upgrade/gate-result.ts';
import {pagePath} from '../../commands/upgrade/page/write-page.ts';
import type {ConfiguredCluster} from '../../deployment/config/clusters.ts';
import {renderUpgradePage} from '../../reports/bundle.ts';
import {listed} from '../../reports/format.ts';
import {wrapped} from '../../reports/wrap.ts';
import {tellExitCode} from '../exit-code.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {type Asked, answerTo, ask, jsonOf, type UpgradeGiven} from './upgrade-answer.ts';
import type {Builds} from './upgrade-binaries.ts';
import {conclusionOf, Gatekeeper, rowOf} from './upgrade-gate.ts';
import {writeUpgradeScript} from './upgrade-steps.ts';

interface Judged {
  readonly answer: UpgradeAnswer;
  readonly gate: Gate;
  readonly row: FleetRow;
}

const NAMES_SHOWN = 3;

/** Throws InputError if an option describes one cluster. */
export function requireFleetOptions(given: UpgradeGiven, clusters: readonly ConfiguredCluster[]): void {
  const {dataDir, walDir, snapshot, endpoints, fetchSnapshot, check: rehearse, cost} = given;
  const options = {'data-dir': dataDir, 'wal-dir': walDir, snapshot, endpoints, 'fetch-snapshot': fetchSnapshot};
  const [option] = Object.entries({...options, rehearse, cost}).find(([, value]) => value !== undefined) ?? [];
  if (option === undefined) return;
  const names = clusters.slice(0, NAMES_SHOWN).map(({name}) => name);
  const others = clusters.length > NAMES_SHOWN ? [`${clusters.length - NAMES_SHOWN} more`] : [];
  throw new InputError(
    printable(
      `--${option} is about one cluster, but --config shows ${clusters.length}: ${listed([...names, ...others])}. Give only the configuration of that one`,
    ),
  );
}

async function askFor({name, configs}: ConfiguredCluster, given: UpgradeGiven, builds: Builds): Promise<Asked> {
  try {
    return await ask(given, {configs, builds});
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`the cluster ${printable(name)}: ${error.message}`);
  }
}

/** The number keeps apart names that differ only in what a file name cannot have. */
const fileNameOf = (name: string, at: number): string => `${at + 1}-${name.replace(/[^\w.-]+/g, '-').slice(-80)}.txt`;

async function writeReports(page: string, rows: readonly FleetRow[], json: string): Promise<void> {
  const folder = dirname(page);
  const hrefOf = (path: string): string => `./${relative(folder, path).split(sep).map(encodeURIComponent).join('/')}`;
  writeText(page, await renderUpgradePage(fleetPage(rows, hrefOf), fleetLines(rows).join('\n')));
  writeText(join(folder, 'junit.xml'), fleetJunit(rows));
  writeText(page.replace(/\.html?$/i, '.json'), `${json}\n`);
}

function closingLines(rows: readonly FleetRow[], {simulatedCount, storedCount}: AnswerCache, page?: string): string[] {
  const scripts = rows.flatMap(({name, script}) => (script === undefined ? [] : printable(`  ${name}: ${script}`)));
  const canAccept = rows.some(({items}) => items.some(({name, fails}) => fails && name !== undefined));
  const sentences = [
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

/** Prints the table, and returns the exit code of the worst cluster. Throws InputError. */
export async function fleetCommand(
  given: UpgradeGiven,
  clusters: readonly ConfiguredCluster[],
  builds: Builds,
): Promise<number> {
  const page = given.out === undefined ? undefined : pagePath(given.out);
  const out = page === undefined ? DEFAULT_OUT : dirname(page);
  if (page !== undefined) requireFolder(join(out, 'clusters'), '--out');
  const [keeper, cache] = [new Gatekeeper(given), new AnswerCache(folderOfAnswers())];
  const questions: {readonly name: string; readonly asked: Asked}[] = [];
  for (const cluster of clusters) questions.push({name: cluster.name, asked: await askFor(cluster, given, builds)});
  for (const {asked} of questions) await keeper.newerPatchFor(asked.question.upgrade.route.at(-1)?.release ?? '');
  const judged: Judged[] = [];
  for (const [at, {name, asked}] of questions.entries()) {
    const answer = await answerTo(asked, out, cache.remember);
    const gate = await keeper.judge(answer, name);
    const circumstances = {...asked.circumstances, gate};
    const script = given.plan === true ? writeUpgradeScript(answer, page, [])?.path : undefined;
    const answerPath = page && join(out, 'clusters', fileNameOf(name, at));
    if (answerPath !== undefined)
      writeText(answerPath, `${upgradeLines(answerDocument(answer, circumstances)).join('\n')}\n`);
    const row = rowOf(name, answer, {verdict: verdictOf(answer, circumstances)}, gate);
    judged.push({answer, gate, row: {...row, answerPath, script}});
  }
  const rows = judged.map(({row}) => row);
  const json = (): string => {
    const all = judged.map(({row, answer}) => ({...row, answer: jsonOf(answer)}));
    return JSON.stringify({result: resultOfFleet(rows), clusters: all}, undefined, 2);
  };
  if (page !== undefined) await writeReports(page, rows, json());
  console.log(given.json === true ? json() : [...fleetLines(rows), ...closingLines(rows, cache, page)].join('\n'));
  keeper.warnOfUnused();
  return tellExitCode(conclusionOf(judged));
}
