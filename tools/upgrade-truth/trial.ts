// tools/upgrade-truth/trial.ts: one real cluster: its past, the answer about it, the plain upgrade, and the printed plan.
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {startWatchdog} from '../../cluster/engines/binary/watchdog.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {temporaryRoot} from '../../cluster/engines/real/temporary-root.ts';
import {ask, binaryOptions, type PrintedAnswer, questionOf} from './ask.ts';
import {buildPast, MANY, memberAt, write} from './build-past.ts';
import {allServe, type Belongings, belongingsAt, examine, listsAreRight} from './clients.ts';
import {followRestore, followRollback, followUpgrade} from './follow-plan.ts';
import {type Failure, type Judgement, judge, type PlanResult, type Truth} from './judge.ts';
import {type Binaries, copyFolder, MissingRelease, type RealMachine, RealMachines} from './machines.ts';
import {Operator} from './operator.ts';
import {presentRelease, type RealPast} from './past.ts';
import {upgradePlainly} from './plain-upgrade.ts';
import {type Part, partsOf} from './printed-plan.ts';
import {CannotGoOn, RealFailure} from './waiting.ts';

export interface Measured {
  readonly judgement: Judgement;
  readonly past: RealPast;
  /** The options of the command, and the folder that its paths begin with. */
  readonly question: readonly string[];
  readonly folder: string;
  readonly answer: Omit<PrintedAnswer, 'plan' | 'script'>;
  readonly truth: Truth;
  readonly plan: PlanResult;
  readonly rollback: PlanResult;
  readonly restore: PlanResult;
  /** The answer of `upgrade --binary`. */
  readonly withBinaries?: Pick<Measured, 'answer' | 'judgement'> | undefined;
}

/** `the past fails`: real servers did not get as far as the question. */
export type Result =
  Measured | {readonly judgement: 'the past fails' | 'the tool fails'; readonly past: RealPast; readonly why: string};

export interface TrialOptions {
  readonly binaries: Binaries;
  /** Gets the directories, logs and plan, unless the answer is right. */
  readonly keepIn: string;
  readonly asksBinaries?: boolean;
}

export const isWrongWithBinaries = (result: Result): boolean =>
  'truth' in result && (result.withBinaries?.judgement ?? 'right') !== 'right';

const PORT_COUNT = 60;
/** Members commit their database every 100 ms. */
const COMMIT_MS = 300;

/** A failure that can come from a busy machine, or from the start of the copies, counts only if it happens again. */
export async function tryPast(past: RealPast, options: TrialOptions): Promise<Result> {
  let result = await tryOnce(past, options, false);
  if (isDoubtful(result)) result = await tryOnce(past, options, false);
  const mayBeRepaired = 'truth' in result && result.judgement === 'wrong NOT SAFE' && result.plan !== 'none';
  return mayBeRepaired ? tryOnce(past, options, true) : result;
}

function isDoubtful(result: Result): boolean {
  if (!('truth' in result)) return result.judgement === 'the past fails';
  const outcomes: PlanResult[] = [result.truth.plain, result.plan, result.rollback, result.restore];
  return outcomes.some((one) => typeof one === 'object' && ['timeout', 'command'].includes(one.kind));
}

async function tryOnce(
  past: RealPast,
  {binaries, keepIn, asksBinaries = false}: TrialOptions,
  isPlainFirst: boolean,
): Promise<Result> {
  const root = mkdtempSync(join(temporaryRoot(), 'etcdsim-truth-'));
  const watchdog = startWatchdog(root);
  const {ports, release} = await reservePorts(PORT_COUNT);
  const cluster = new RealMachines(past, {root, binaries, ports, watchdog});
  try {
    const result = await measure(cluster, isPlainFirst, asksBinaries).catch((error: unknown): Result => {
      if (error instanceof RealFailure) return {judgement: 'the past fails', past, why: error.message};
      if (error instanceof CannotGoOn) return {judgement: 'the tool fails', past, why: error.message};
      throw error;
    });
    await cluster.killAll();
    rmSync(keepIn, {recursive: true, force: true});
    if (result.judgement === 'right' && !isWrongWithBinaries(result)) return result;
    mkdirSync(keepIn, {recursive: true});
    await copyFolder(join(root, 'logs'), join(keepIn, 'logs'));
    if ('truth' in result) await copyFolder(join(root, 'asked'), join(keepIn, 'machines'));
    writeFileSync(join(keepIn, 'result.json'), JSON.stringify(result, undefined, 2));
    return result;
  } finally {
    watchdog.close();
    release();
  }
}

async function measure(cluster: RealMachines, isPlainFirst: boolean, asksBinaries: boolean): Promise<Measured> {
  const {past, folder, site} = cluster;
  await buildPast(cluster);
  await listsAreRight(cluster);
  const had = await cluster.until('reading', () => belongingsAt(cluster, memberAt(cluster, 0)));
  await sleep(COMMIT_MS);
  // The files are those of a disk snapshot, and the members continue afterwards without a restart.
  cluster.signalAll('SIGSTOP');
  await copyFolder(folder, join(site.root, 'asked'));
  const question = questionOf(cluster);
  const whole = await ask(question, site.watchdog);
  const {plan: lines, script = '', ...answer} = whole;
  writeFileSync(join(site.root, 'logs', 'plan.txt'), `${lines.join('\n')}\n`);
  const ofBinaries = asksBinaries ? await ask([...question, ...binaryOptions(cluster)], site.watchdog) : undefined;
  cluster.signalAll('SIGCONT');
  // With an alarm, the plan ends at its first step.
  const hasPlan = lines.length > 0 && had.alarms.length === 0;
  const [parts, members] = [partsOf(lines), [...cluster.members]];
  const plainly = () => outcomeOf(cluster, () => upgradePlainly(cluster).then(() => examineTwice(cluster, had)));
  const byPlan = () => withOperator(cluster, script, (operator) => planResults(operator, parts, had));
  const rollBack = () => withOperator(cluster, script, (operator) => rollbackResult(operator, parts, had));
  // A restart can repair a member. So the members that never stopped get the upgrade that the answer calls safe, and the copies get the other.
  let plain: Truth['plain'];
  let followed: Followed = {plan: 'none', restore: 'none'};
  if (!hasPlan || isPlainFirst || answer.safety === 'no-problem-found') {
    plain = await plainly();
    if (hasPlan) followed = await startCopies(cluster, members).then(byPlan);
  } else {
    followed = await byPlan();
    plain = await startCopies(cluster, members).then(plainly);
  }
  // A single member has passed the point of no return as soon as it serves.
  const canRollBack = followed.plan === 'passes' && members.length > 1;
  const rollback = canRollBack ? await startCopies(cluster, members).then(rollBack) : 'none';
  const truth = {alarms: had.alarms, plain};
  const withBinaries = ofBinaries && {answer: ofBinaries, judgement: judge(ofBinaries, truth, 'none')};
  let judgement = judge(whole, truth, followed.plan);
  if (judgement === 'right' && typeof rollback === 'object') judgement = 'the rollback fails';
  if (judgement === 'right' && typeof followed.restore === 'object') judgement = 'the restore fails';
  return {judgement, past, question, folder, answer, truth, ...followed, rollback, withBinaries};
}

/** `members`: those of the question. */
async function startCopies(cluster: RealMachines, members: readonly RealMachine[]): Promise<void> {
  await cluster.killAll();
  await copyFolder(join(cluster.site.root, 'asked'), cluster.folder);
  cluster.members = [...members];
  for (const machine of cluster.members) {
    machine.release = presentRelease(cluster.past);
    cluster.start(machine);
  }
}

async function outcomeOf(cluster: RealMachines, upgrade: () => Promise<void>): Promise<Failure | 'passes'> {
  await allServe(cluster);
  try {
    await upgrade();
    return 'passes';
  } catch (error) {
    if (error instanceof RealFailure) return {kind: error.kind, message: error.message};
    throw error;
  }
}

/**
 * The cluster must be whole, also after its next snapshot and restart. The log hides an outdated database until that snapshot, and a member
 * that starts repairs its entry in the others. So the one that started last goes first.
 */
async function examineTwice(cluster: RealMachines, had: Belongings): Promise<void> {
  await examine(cluster, had);
  if ('snapshot-count' in cluster.past.settings && had.alarms.length === 0) await write(cluster, MANY, 'later');
  for (const machine of cluster.members.toSorted((one, other) => other.lastStart - one.lastStart)) {
    await cluster.stop(machine);
    cluster.start(machine);
    await allServe(cluster);
    await listsAreRight(cluster);
  }
  await examine(cluster, had);
}

function withOperator<T>(cluster: RealMachines, script: string, work: (operator: Operator) => Promise<T>): Promise<T> {
  const operator = new Operator(cluster, script);
  return work(operator).finally(() => operator.close());
}

function requireRelease({members}: RealMachines, release: string | undefined): void {
  const other = members.find(({running}) => running?.release !== release);
  if (other !== undefined) throw new RealFailure('command', `in the end, ${other.name} does not run ${release}`);
}

const withoutV2 = (had: Belongings): Belongings => ({...had, v2Value: undefined});

type Followed = Pick<Measured, 'plan' | 'restore'>;

/** The whole upgrade, and then the restore of its backup. */
async function planResults(operator: Operator, parts: readonly Part[], had: Belongings): Promise<Followed> {
  const {cluster} = operator;
  const original = [...cluster.members];
  const plan = await outcomeOf(cluster, async () => {
    await followUpgrade(operator, parts);
    requireRelease(cluster, cluster.past.route.at(-1));
    await examineTwice(cluster, operator.hasLeftV2 ? withoutV2(had) : had);
  }).catch((error: unknown): PlanResult => {
    if (error instanceof MissingRelease) return 'missing-release';
    throw error;
  });
  const part = parts.find(({title}) => title.startsWith('Only to restore'));
  if (plan !== 'passes' || part === undefined) return {plan, restore: 'none'};
  const restore = await outcomeOf(cluster, async () => {
    // Only a cluster that is really restored lacks this write.
    await write(cluster, 1);
    await followRestore(operator, part, original);
    if (!operator.wasWarned) throw new RealFailure('command', 'the restore drops a later write without asking');
    requireRelease(cluster, presentRelease(cluster.past));
    await examine(cluster, withoutV2(had));
  });
  return {plan, restore};
}

function rollbackResult(operator: Operator, parts: readonly Part[], had: Belongings): Promise<PlanResult> {
  const {cluster} = operator;
  return outcomeOf(cluster, async () => {
    requireRelease(cluster, await followRollback(operator, parts));
    await examine(cluster, operator.hasLeftV2 ? withoutV2(had) : had);
  });
}
