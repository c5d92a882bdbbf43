// cli/upgrade/upgrade-fleet.ts: `etcdsim upgrade` for configurations that show several clusters, or a change.
// Guarantee: each cluster has a row, also one that could not be examined.
import {dirname, join} from 'node:path';
import {requireFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {AnswerCache, folderOfAnswers} from '../../commands/upgrade/fleet/answer-cache.ts';
import {NOT_EXAMINED} from '../../commands/upgrade/gate.ts';
import {pagePath} from '../../commands/upgrade/page/write-page.ts';
import {Differences} from '../../deployment/config/change/differences.ts';
import {pairsOf} from '../../deployment/config/change/pairs.ts';
import type {ConfiguredCluster} from '../../deployment/config/clusters.ts';
import {listed} from '../../reports/format.ts';
import {tellExitCode} from '../exit-code.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {fleetInputsOf, NotExamined, type Past} from './fleet-inputs.ts';
import {type Judged, reportFleet} from './fleet-output.ts';
import {type Asked, answerTo, ask, type UpgradeGiven} from './upgrade-answer.ts';
import type {Builds} from './upgrade-binaries.ts';
import {type Deployed, deployedBefore} from './upgrade-config.ts';
import type {Facts, GivenFacts} from './upgrade-facts.ts';
import {conclusionOf, Gatekeeper} from './upgrade-gate.ts';
import {ofKubernetes} from './upgrade-releases.ts';

const NAMES_SHOWN = 3;

const REMOVAL = {
  name: 'cluster-removed',
  text: 'the change removes this cluster. One that it adds under another name begins without data',
};

/** The first of the given options that describes one cluster. */
export function optionOfOneCluster(given: UpgradeGiven): string | undefined {
  const {dataDir, walDir, snapshot, endpoints, fetchSnapshot, rehearse, cost} = given;
  const options = {'data-dir': dataDir, 'wal-dir': walDir, snapshot, endpoints, 'fetch-snapshot': fetchSnapshot};
  return Object.entries({...options, rehearse, cost}).find(([, value]) => value !== undefined)?.[0];
}

/** Throws InputError. */
export function requireFleetOptions(given: UpgradeGiven, clusters: readonly ConfiguredCluster[]): void {
  const option = optionOfOneCluster(given);
  if (given.before !== undefined && clusters.length === 0)
    throw new InputError('--before has the files before a change; add --config with the files after it');
  if (given.before !== undefined && option !== undefined)
    throw new InputError(`--${option} and --before cannot be combined; give the running cluster's files with --config`);
  if (given.before === undefined && (given.to ?? given.kubernetes) === undefined)
    throw new InputError(
      'upgrade: say where the clusters should go, as in --to 3.6, or add --before to judge a change',
    );
  if (option === undefined) return;
  const names = clusters.slice(0, NAMES_SHOWN).map(({name}) => name);
  const others = clusters.length > NAMES_SHOWN ? [`${clusters.length - NAMES_SHOWN} more`] : [];
  throw new InputError(
    printable(
      `--${option} is about one cluster, but --config shows ${clusters.length}: ${listed([...names, ...others])}. Give only the configuration of that one`,
    ),
  );
}

interface Fleet {
  readonly given: UpgradeGiven;
  readonly builds: Builds;
  /** Sentences for each answer. */
  readonly notes: readonly string[];
}

/** A string says why the cluster cannot be examined. Throws InputError. */
async function askFor(
  cluster: ConfiguredCluster,
  past: Past | undefined,
  own: Facts,
  {given: general, builds, notes: common}: Fleet,
): Promise<Asked | string> {
  try {
    const {given, configs, change, notes} = fleetInputsOf(cluster, past, general, own);
    const {circumstances, ...asked} = await ask(given, {configs, change, builds, isInFleet: true});
    return {...asked, circumstances: {...circumstances, notes: [...common, ...notes, ...(circumstances.notes ?? [])]}};
  } catch (error) {
    if (error instanceof NotExamined) return printable(error.message);
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`the cluster ${printable(cluster.name)}: ${error.message}`);
  }
}

/** --kubernetes can name the present release, which must then only fill gaps, as --from does. */
function fleetOf(typed: UpgradeGiven, builds: Builds): Fleet {
  const notes: string[] = [];
  const {kubernetes: _kubernetes, ...others} = typed;
  return {given: {...others, ...ofKubernetes(typed, notes)}, builds, notes};
}

/** Prints the table, and returns the exit code of the worst cluster. Throws InputError. */
export async function fleetCommand(
  given: UpgradeGiven,
  facts: GivenFacts,
  {clusters, documents}: Deployed,
  builds: Builds,
): Promise<number> {
  const before = given.before === undefined ? undefined : deployedBefore(given, builds);
  const pairs = before && pairsOf(clusters, before.clusters);
  const differences = before && new Differences(before.documents, documents);
  const page = given.out === undefined ? undefined : pagePath(given.out);
  const out = page === undefined ? DEFAULT_OUT : dirname(page);
  if (page !== undefined) requireFolder(join(out, 'clusters'), '--out');
  const [fleet, keeper, cache] = [fleetOf(given, builds), new Gatekeeper(given), new AnswerCache(folderOfAnswers())];
  const questions = new Map<string, Asked | string>();
  for (const cluster of clusters) {
    const past = differences && {predecessor: pairs?.predecessors.get(cluster), differences};
    questions.set(cluster.name, await askFor(cluster, past, facts.of(cluster.name), fleet));
  }
  for (const asked of questions.values())
    if (typeof asked !== 'string') await keeper.newerPatchFor(asked.question.upgrade.route.at(-1)?.release ?? '');
  const judged: Judged[] = [];
  for (const [name, asked] of questions) {
    if (typeof asked === 'string') {
      judged.push({name, answer: undefined, gate: keeper.judgeGaps([{name: NOT_EXAMINED, text: asked}], name)});
      continue;
    }
    const answer = await answerTo(asked, out, cache.remember);
    const gate = await keeper.judge(answer, name);
    const hasNoTarget = gate.result === 'up-to-date' && fleet.given.to === undefined;
    judged.push({name, asked, answer, gate: hasNoTarget ? {...gate, result: 'same-release'} : gate});
  }
  const removed = (pairs?.removed ?? []).map(({name}) => ({name, unjudged: [REMOVAL]}));
  for (const {name, unjudged} of [...removed, ...(differences?.ofOtherDocuments() ?? [])])
    judged.push({name, answer: undefined, gate: keeper.judgeGaps(unjudged, name)});
  const change = pairs && {
    added: clusters.filter((one) => pairs.predecessors.get(one) === 'new').map(({name}) => name),
    removed: pairs.removed.map(({name}) => name),
  };
  await reportFleet(judged, {given, page, cache, change});
  keeper.warnOfUnused();
  return tellExitCode(conclusionOf(judged));
}
