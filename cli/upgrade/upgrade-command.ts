// cli/upgrade/upgrade-command.ts: `etcdsim upgrade`: is this upgrade safe for this cluster?

import {dirname, join} from 'node:path';
import {writeText} from '../../base/host/files.ts';
import {printable} from '../../base/printable.ts';
import {upgradeLines} from '../../commands/upgrade/answer-text.ts';
import {answerDocument} from '../../commands/upgrade/document/answer-document.ts';
import {fleetJunit} from '../../commands/upgrade/fleet/fleet-report.ts';
import {pagePath, writePage} from '../../commands/upgrade/page/write-page.ts';
import {planOf} from '../../commands/upgrade/plan/plan-of.ts';
import type {ConfiguredCluster} from '../../deployment/config/clusters.ts';
import {DamagedDir, damagedLines, isBroken} from '../../deployment/files/damaged-dir.ts';
import {orUndecided} from '../data-dir/unsimulated-data.ts';
import {EXIT_ERROR, EXIT_UNKNOWN, EXIT_VIOLATION, tellExitCode} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {withEnds} from '../options/release-path.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {answerTo, ask, type ClusterInputs, jsonOf, type UpgradeGiven} from './upgrade-answer.ts';
import {binariesOf, checkLines, requireCheck} from './upgrade-check.ts';
import {deployedAfter} from './upgrade-config.ts';
import {costLines, measureCost, requestCountOf} from './upgrade-cost.ts';
import {directoriesOf} from './upgrade-data.ts';
import {withEndpoints} from './upgrade-endpoints.ts';
import {type Facts, type FactsTyped, GivenFacts, withoutFacts} from './upgrade-facts.ts';
import {fleetCommand, optionOfOneCluster, requireFleetOptions} from './upgrade-fleet.ts';
import {conclusionOf, Gatekeeper, rowOf} from './upgrade-gate.ts';
import {linesWithSteps, writeUpgradeScript} from './upgrade-steps.ts';

/** Prints the answer; returns the exit code: 0 if no problem was found or all are accepted, 3 if a run has no result, else 1. */
export async function upgradeCommand(typed: Omit<UpgradeGiven, keyof Facts> & FactsTyped): Promise<number> {
  const optionsWith = (facts: Facts): UpgradeGiven => withEnds({...withoutFacts(typed), ...facts});
  const ofFiles = optionsWith(new GivenFacts(typed, []).of(undefined));
  // A mistake in a file is reported before any download.
  const found = deployedAfter(ofFiles);
  const facts = new GivenFacts(typed, found.clusters);
  const general = optionsWith(facts.of(undefined));
  const isOne = isAboutOneCluster(general, found.clusters);
  if (!isOne) requireFleetOptions(general, found.clusters);
  const builds = (general.binary ?? []).length === 0 ? [] : await buildsAt(general.binary ?? [], '--binary');
  const deployed = builds.length === 0 ? found : deployedAfter(ofFiles, builds);
  const {clusters} = deployed;
  facts.warnOfUnused();
  if (!isOne) return fleetCommand(general, facts, deployed, builds);
  for (const {unexamined} of clusters) if (unexamined) console.error(printable(`warning: ${unexamined.reason}`));
  const [{name, configs} = {name: undefined, configs: []}] = clusters;
  const given = {...general, ...(name === undefined ? {} : facts.of(name))};
  const answer = (): Promise<number> =>
    withEndpoints(given, (whole, live) => answered(whole, {configs, builds, live}, name));
  const hasData = (given.dataDir ?? given.snapshot ?? given.fetchSnapshot) !== undefined;
  try {
    return await (hasData ? orUndecided(answer, given, {safety: 'undecided'}) : answer());
  } catch (error) {
    if (!(error instanceof DamagedDir)) throw error;
    return damagedAnswer(error, given.json === true);
  }
}

/** Someone who gives the data of their one cluster does not ask about its neighbours that only look like etcd. */
function isAboutOneCluster(given: UpgradeGiven, clusters: readonly ConfiguredCluster[]): boolean {
  const readCount = clusters.filter(({unexamined}) => unexamined === undefined).length;
  if (given.before !== undefined || readCount > 1) return false;
  return readCount === clusters.length || (readCount === 1 && optionOfOneCluster(given) !== undefined);
}

/** The upgrade cannot begin, because a member does not work on its directory. */
function damagedAnswer(dir: DamagedDir, json: boolean): number {
  const [safety, headline] = isBroken(dir) ? ['not-safe', 'NOT SAFE.'] : ['undecided', 'UNDECIDED'];
  const {path, starts, damages} = dir;
  if (json) console.log(JSON.stringify({safety, directory: path, starts, damages}, undefined, 2));
  else
    for (const line of [`${headline} The data directory ${path} is damaged.`, '', ...damagedLines(dir)])
      console.log(line);
  return safety === 'not-safe' ? EXIT_VIOLATION : EXIT_UNKNOWN;
}

/** `name`: of the cluster, if it has a configuration. */
async function answered(typed: UpgradeGiven, inputs: ClusterInputs, name: string | undefined): Promise<number> {
  const etcd = binariesOf(typed.realTime);
  const asked = await ask(typed, inputs);
  const {given, question, seeds, isTried} = asked;
  const {json = false, steps = false, rehearse = false} = given;
  const requestCount = requestCountOf(given, question.upgrade.now ?? '');
  if (rehearse && isTried) await requireCheck(question.upgrade, etcd);
  const page = given.out === undefined ? undefined : pagePath(given.out);
  const keeper = new Gatekeeper(given);
  await keeper.newerPatchFor(question.upgrade.route.at(-1)?.release ?? '');
  const answer = await answerTo(asked, page === undefined ? DEFAULT_OUT : dirname(page));
  const gate = await keeper.judge(answer, name);
  const checked = rehearse && isTried ? await checkLines(answer, etcd) : undefined;
  const load = requestCount === undefined || !isTried ? undefined : await measureCost(answer, etcd, requestCount);
  const real = checked && load ? {...checked, lines: [...checked.lines, '', ...costLines(load)], load} : checked;
  const circumstances = {...asked.circumstances, gate};
  const document = answerDocument(answer, circumstances);
  const script = steps || page !== undefined ? writeUpgradeScript(answer, page, directoriesOf(given)) : undefined;
  if (json) {
    const more = {seeds, ...(real && {real}), ...(steps && {plan: planOf(answer)}), script: script?.path, gate};
    console.log(JSON.stringify({...jsonOf(answer), ...more}, undefined, 2));
  } else {
    const rehearsed = real === undefined ? [] : ['', ...real.lines];
    const lines = steps
      ? linesWithSteps(answer, document, rehearsed, script)
      : [...upgradeLines(document), ...rehearsed];
    for (const line of lines) console.log(line);
    if (!steps && script !== undefined) console.log(`\nScript: ${script.path}`);
  }
  if (page !== undefined) {
    const whole = answerDocument(answer, {...circumstances, hasPlan: true});
    await writePage(page, answer, whole, real?.lines);
    // A job that names a folder gets the same files, also if its fleet has only one cluster.
    if (page !== given.out)
      writeText(join(dirname(page), 'junit.xml'), fleetJunit([rowOf(name ?? 'the cluster', answer, document, gate)]));
    (json ? console.error : console.log)(`\nPage: ${page}`);
  }
  keeper.warnOfUnused();
  if (real?.isAsSimulated === false) return EXIT_ERROR;
  const ofReal = {lack: 'real servers have not confirmed the answer', advice: 'correct what their lines above name'};
  return tellExitCode(conclusionOf([{answer, gate}], ...(real ? [{count: real.decidedCount, ...ofReal}] : [])));
}
