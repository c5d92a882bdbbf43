// tools/upgrade-truth/outages/try-outage.ts: one real outage: the answer of `recover`, its printed steps, and what they keep.
import {existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {startWatchdog} from '../../../cluster/engines/binary/watchdog.ts';
import {reservePorts} from '../../../cluster/engines/real/free-ports.ts';
import {temporaryRoot} from '../../../cluster/engines/real/temporary-root.ts';
import {listsAreRight, put} from '../clients.ts';
import {copyFolder, type RealMachine, RealMachines} from '../machines.ts';
import type {TrialOptions} from '../trial.ts';
import {CannotGoOn, RealFailure} from '../waiting.ts';
import {breakCluster} from './break-cluster.ts';
import {type Broken, lossesOfGuide, PLAIN_START} from './guide.ts';
import {judgeLoss} from './judge-loss.ts';
import {Operator} from './operate.ts';
import {hasAny, type Outage} from './outage.ts';
import {NoAnswer} from './question.ts';
import {Score} from './score.ts';
import {Client, servingMembers} from './serving.ts';
import {hasV2Key, type Kept, missingIn, Writer} from './writer.ts';

const PORT_COUNT = 20;
const LATER_WRITE_COUNT = 10;

interface Trial {
  readonly cluster: RealMachines;
  readonly outage: Outage;
  readonly writer: Writer;
  readonly score: Score;
}

const isHealthy = ({damages, alarm, hasUnstarted}: Outage): boolean =>
  damages.flat().length === 0 && alarm === undefined && hasUnstarted !== true;

function noteOutage({cluster, outage, score}: Trial, hasWrittenSince: boolean): void {
  const {damages, restart, oldCopies, given} = outage;
  const all = damages.flat();
  score.note('a healthy cluster', isHealthy(outage));
  score.note('two damages on one member', Math.max(...damages.map(({length}) => length)) > 1);
  score.note('damage under a running member', outage.end === 'none');
  score.note('a restart after the damage', restart !== undefined);
  score.note('writes after that restart', hasWrittenSince);
  score.note('writes after a restart with a torn WAL', hasWrittenSince && hasAny(all, 'cut-wal', 'zeroed-wal'));
  score.note('disks from old snapshots', hasAny(all, 'old-disk'));
  score.note('old copies beside the fresh ones', oldCopies?.are === 'beside');
  score.note('old copies in place of the fresh ones', oldCopies?.are === 'instead');
  score.note('inputs as copies', given === 'copies');
  score.note('inputs as archives', given === 'archives');
  score.note('machines that stay away', hasAny(all, 'away'));
  score.note('keys in the v2 API', hasV2Key(cluster));
  score.note('an alarm', outage.alarm !== undefined);
}

/** Members that differ keep only what all have. */
async function keptByAll({cluster, writer}: Trial, machines: readonly RealMachine[], seconds?: number): Promise<Kept> {
  const all = await Promise.all(
    machines.map((one) => cluster.until('a read', () => writer.keptBy(cluster, one), seconds)),
  );
  return all.reduce((worst, one) => (missingIn(one) > missingIn(worst) ? one : worst));
}

/** Follows the steps while a client uses the members that serve. Undefined: they do not end with a serving cluster. */
async function recover(trial: Trial, operator: Operator, serving: readonly RealMachine[]): Promise<Kept | undefined> {
  const {cluster, outage, writer, score} = trial;
  const running = new Map(cluster.members.flatMap((one) => (one.running ? [[one, one.running] as const] : [])));
  const client = serving.length > 0 ? new Client(cluster, serving, outage.writesOn ? writer : undefined) : undefined;
  try {
    await operator.follow(client).finally(() => client?.close());
    if (operator.advice?.chosen === undefined) return undefined;
    await listsAreRight(cluster);
    // The key is not among those that the writer reads.
    for (const machine of cluster.members) await cluster.until('a write', () => put(cluster, machine, 'probe', ''));
    const kept = await keptByAll(trial, cluster.members);
    score.judge('end', false);
    return kept;
  } catch (error) {
    if (!(error instanceof RealFailure)) throw error;
    score.judge('end', error.message);
    return undefined;
  } finally {
    const after = client?.lostQuorumAfter;
    if (client !== undefined) score.judge('quorum', after !== undefined && `no member serves after ${after}`);
    if (isHealthy(outage) && operator.advice?.isBest === true)
      for (const [machine, process] of running) score.judge('healthy', machine.running !== process && machine.name);
  }
}

/** `lostCount`: by the best recovery. `lostAsItWas`: by the cluster that still served. */
async function compare(
  trial: Trial,
  broken: Broken,
  lostCount: number,
  lostAsItWas: number | undefined,
): Promise<void> {
  const {cluster, writer, score} = trial;
  const {[PLAIN_START]: lostByStart, ...others} = lostCount > 0 ? await lossesOfGuide(cluster, writer, broken) : {};
  const least = Math.min(lostAsItWas ?? lostCount, lostByStart ?? lostCount);
  score.judge('nothing', least < lostCount && `it loses ${lostCount} writes, and doing nothing loses ${least}`);
  const [name, count] = Object.entries(others).find(([, one]) => one < lostCount) ?? [];
  score.judge('guide', name !== undefined && `it loses ${lostCount} writes, and ${name} loses ${count}`);
}

async function measure(trial: Trial, asksBinary: boolean): Promise<void> {
  const {cluster, outage, writer, score} = trial;
  noteOutage(trial, await breakCluster(cluster, outage, writer));
  // A member with a damaged database can crash when it reads all keys, and then it has not served.
  const answering = await servingMembers(cluster, outage);
  const asItWas = answering.length > 0 ? await keptByAll(trial, answering, 2).catch(() => undefined) : undefined;
  const serving = asItWas === undefined ? [] : answering;
  score.note('a cluster that still serves', serving.length > 0);
  const operator = new Operator(cluster, outage, writer, score, asksBinary);
  cluster.members = cluster.members.filter((_, at) => !hasAny(outage.damages[at], 'away'));
  await operator.ask();
  if (serving[0] !== undefined && outage.writesOn) {
    await writer.write(cluster, serving[0], LATER_WRITE_COUNT);
    score.note('writes after the copy');
  }
  const broken = {folder: join(cluster.site.root, 'broken'), writeCount: writer.acknowledged.size};
  cluster.signalAll('SIGSTOP');
  await copyFolder(cluster.folder, broken.folder);
  cluster.signalAll('SIGCONT');
  await operator.stopBrokenMembers(serving);
  const kept = await recover(trial, operator, serving);
  const {advice, abandoned} = operator;
  score.judge('answer', false);
  score.outcome = `${advice?.answer.verdict ?? 'no input is left'}; ${advice?.chosen?.name ?? 'nothing'}`;
  if (kept === undefined && advice?.chosen !== undefined) return;
  const total = writer.acknowledged.size + Number(hasV2Key(cluster));
  const lostCount = kept === undefined ? total : missingIn(kept);
  score.outcome += ` loses ${lostCount} of ${total} writes`;
  score.note('a loss of writes', lostCount > 0);
  if (kept !== undefined) judgeLoss(score, [abandoned ?? [], advice ?? []].flat(), kept, writer);
  if (advice?.isBest !== false) await compare(trial, broken, lostCount, asItWas && missingIn(asItWas));
}

export const tryOutage = (outage: Outage, options: TrialOptions): Promise<Score> =>
  scoreOnMachines(outage, options, (cluster, score) =>
    measure({cluster, outage, writer: new Writer(), score}, options.asksBinaries === true),
  );

/** The files of a trial that is not right are kept. */
export async function scoreOnMachines(
  outage: Pick<Outage, 'past'>,
  {binaries, keepIn}: TrialOptions,
  work: (cluster: RealMachines, score: Score) => Promise<void>,
): Promise<Score> {
  const root = mkdtempSync(join(temporaryRoot(), 'etcdsim-truth-'));
  const watchdog = startWatchdog(root);
  const {ports, release} = await reservePorts(PORT_COUNT);
  const cluster = new RealMachines(outage.past, {root, binaries, ports, watchdog});
  const score = new Score();
  try {
    await work(cluster, score).catch((error: unknown) => {
      if (error instanceof NoAnswer) score.judge('answer', error.message);
      else if (error instanceof RealFailure) score.problem = {of: 'the outage', text: error.message};
      else if (error instanceof CannotGoOn) score.problem = {of: 'the tool', text: error.message};
      else throw error;
    });
    await cluster.killAll();
    rmSync(keepIn, {recursive: true, force: true});
    if (score.isRight) return score;
    mkdirSync(keepIn, {recursive: true});
    for (const name of ['logs', 'broken', 'copies', 'backup.db', 'etcdsim-out'].filter((one) =>
      existsSync(join(root, one)),
    ))
      await copyFolder(join(root, name), join(keepIn, name));
    writeFileSync(join(keepIn, 'outage.json'), JSON.stringify(outage, undefined, 2));
    return score;
  } finally {
    watchdog.close();
    release();
  }
}
