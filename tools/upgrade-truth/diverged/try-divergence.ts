// tools/upgrade-truth/diverged/try-divergence.ts: one real cluster whose members differ: the answers of `upgrade` and `recover`,
// and what the steps keep.
import {readFileSync, statSync, writeFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {isDeepStrictEqual} from 'node:util';
import {Random} from '../../../base/random.ts';
import {ask} from '../ask.ts';
import {memberAt} from '../build-past.ts';
import {listsAreRight, put} from '../clients.ts';
import type {RealMachine} from '../machines.ts';
import {foldersIn} from '../outages/break-cluster.ts';
import {copyFolders} from '../outages/damage-files.ts';
import {type Advice, Operator} from '../outages/operate.ts';
import {hasAny, quorumOf} from '../outages/outage.ts';
import {NoAnswer} from '../outages/question.ts';
import type {Score} from '../outages/score.ts';
import {scoreOnMachines} from '../outages/try-outage.ts';
import {Writer} from '../outages/writer.ts';
import type {TrialOptions} from '../trial.ts';
import {RealFailure} from '../waiting.ts';
import {ConditionalClients, type Contents, fromBase64} from './conditional-clients.ts';
import {type Diverging, diverge, membersWithQuorum, reconnect, sideOf} from './diverge.ts';
import type {Divergence} from './draw-divergence.ts';
import {judgeDivergence, judgeUpgrade, type Observed, type SavedKey} from './judge-divergence.ts';

interface Trial extends Diverging {
  readonly score: Score;
}

const LATER_WRITE_COUNT = 10;

const givenMembers = ({cluster, divergence}: Trial): RealMachine[] =>
  cluster.members.filter((_, at) => !hasAny(divergence.damages[at], 'gone'));

const contentsOf = (trial: Trial, machine: RealMachine): Promise<Contents> =>
  trial.clients.contentsOf(machine, membersWithQuorum(trial).includes(machine));

/** If the side that is to write has no quorum, the clients go to the other. */
async function goOnWriting(trial: Trial, count: number): Promise<void> {
  const {clients, divergence} = trial;
  const serving = membersWithQuorum(trial);
  const ofSide = serving.filter((one) => sideOf(trial, one) === divergence.writingSide);
  const used = ofSide.length > 0 ? ofSide : serving;
  await clients.write(used, count / 2);
  for (const machine of divergence.compacts ? used : []) await clients.compact(machine);
  await clients.write(used, count / 2);
}

/** The members that return equal keys, if they are a majority and their directories are given. All members run. */
async function majorityOf(trial: Trial): Promise<RealMachine[]> {
  const given = givenMembers(trial);
  const all = await Promise.all(given.map((one) => contentsOf(trial, one)));
  const groups = all.map((contents) => given.filter((_, at) => isDeepStrictEqual(all[at], contents)));
  if (groups[0]?.length === given.length) throw new RealFailure('data', 'the members have not diverged');
  return groups.find(({length}) => length >= quorumOf(trial.cluster.members.length)) ?? [];
}

async function askUpgrade({cluster, score}: Trial, option: string, values: readonly string[]): Promise<void> {
  const {created, route} = cluster.past;
  const question = ['--from', created, '--to', ...route, ...values.flatMap((value) => [option, value])];
  judgeUpgrade(score, option, await ask(question, cluster.site.watchdog));
}

async function askUpgradeOfCopies(trial: Trial): Promise<void> {
  const folders: string[] = [];
  for (const machine of givenMembers(trial)) {
    const copy = foldersIn(trial.cluster, 'upgrade', machine);
    await copyFolders(machine, copy);
    folders.push(copy.dataDir);
  }
  await askUpgrade(trial, '--data-dir', folders);
}

function savedIn(path: string | undefined): Pick<Observed, 'saved' | 'mode'> {
  if (path === undefined) return {saved: [], mode: undefined};
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  const saved = lines.map((line): SavedKey => {
    const {key, value, fate}: SavedKey = JSON.parse(line);
    return {key: fromBase64(key), value: value === undefined ? undefined : fromBase64(value), fate};
  });
  return {saved, mode: statSync(path).mode & 0o777};
}

/** Throws NoAnswer. */
function adviceOf({advice}: Operator): Advice {
  if (advice?.chosen === undefined) throw new NoAnswer(`no recovery: ${advice?.answer.advice.join(' ')}`);
  return advice;
}

/** Returns what each member has afterwards. Throws RealFailure. */
async function followSteps({cluster, clients}: Trial, operator: Operator): Promise<Contents[]> {
  await operator.follow(undefined);
  adviceOf(operator);
  await listsAreRight(cluster);
  for (const machine of cluster.members) await cluster.until('a write', () => put(cluster, machine, 'probe', ''));
  return Promise.all(cluster.members.map((one) => clients.contentsOf(one)));
}

async function judgeRecovery(
  trial: Trial,
  operator: Operator,
  before: Pick<Observed, 'majority' | 'copiedCount'>,
): Promise<void> {
  const {cluster, clients, score} = trial;
  const {confirmed} = clients;
  const {root} = cluster.site;
  writeFileSync(join(root, 'logs', 'confirmed.jsonl'), confirmed.map((one) => `${JSON.stringify(one)}\n`).join(''));
  const after = await followSteps(trial, operator).catch((error: unknown) => {
    if (!(error instanceof RealFailure)) throw error;
    return error.message;
  });
  const {answer, exitCode} = adviceOf(operator);
  // An answer without sides claims that the other members are only behind, as after a forced start.
  const {rule = 'every-write', sides = [], savedIn: path} = answer.divergence ?? {};
  score.judge('answer', false);
  score.judge('end', typeof after === 'string' && after);
  score.outcome += `; ${rule}; exit code ${exitCode}; ${answer.chosen}`;
  score.note('a side with every write', rule === 'every-write');
  score.note('a majority that decides', rule === 'majority');
  if (typeof after === 'string') return;
  const counts = sides.find(({isKept}) => isKept);
  judgeDivergence(score, {
    confirmed,
    ...before,
    after,
    rule,
    exitCode,
    counts,
    ...savedIn(path && resolve(root, path)),
  });
}

function noteDivergence({divergence, score}: Trial): void {
  const {way, past, writingSide, compacts, lagging, damages, end, writesOn} = divergence;
  score.outcome = `${way}; ${past.size} members of ${past.created}`;
  score.note(way);
  score.note('clients of every member', writingSide === undefined);
  score.note('compactions', compacts);
  score.note('a member that stops earlier', lagging !== undefined);
  score.note('members that are killed', end === 'kill');
  score.note('a directory that is not given', damages.flat().length > 0);
  score.note('writes after the copy', writesOn);
}

async function measure(trial: Trial, asksBinary: boolean): Promise<void> {
  const {cluster, divergence, score} = trial;
  const {lagging, end, writeCounts, writesOn} = divergence;
  const signal = end === 'kill' ? 'SIGKILL' : 'SIGTERM';
  noteDivergence(trial);
  await diverge(trial);
  await goOnWriting(trial, writeCounts[2]);
  const agreeing = await majorityOf(trial);
  const contentsOfMajority = async (): Promise<Contents | undefined> => {
    const running = agreeing.find((one) => one.running !== undefined);
    return running && contentsOf(trial, running);
  };
  await askUpgrade(trial, '--endpoints', [cluster.members.map(({clientUrl}) => clientUrl).join()]);
  if (lagging !== undefined) await cluster.stop(memberAt(cluster, lagging), signal);
  await goOnWriting(trial, LATER_WRITE_COUNT);
  const majority = await contentsOfMajority();
  cluster.expectsExits = true;
  if (end !== 'none') await Promise.all(cluster.members.map((one) => cluster.stop(one, signal)));
  await askUpgradeOfCopies(trial);
  const operator = new Operator(cluster, divergence, new Writer(), score, asksBinary);
  await operator.ask();
  const copiedCount = trial.clients.confirmed.length;
  if (writesOn) await goOnWriting(trial, LATER_WRITE_COUNT);
  const before = {copiedCount, majority: writesOn ? await contentsOfMajority() : majority};
  await reconnect(trial);
  await judgeRecovery(trial, operator, before);
}

export function tryDivergence(divergence: Divergence, options: TrialOptions): Promise<Score> {
  return scoreOnMachines(divergence, options, (cluster, score) => {
    const clients = new ConditionalClients(cluster, Random.fromSeed(divergence.seed).stream('clients'));
    return measure({cluster, divergence, clients, score}, options.asksBinaries === true);
  });
}
