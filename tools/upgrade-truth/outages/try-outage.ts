// tools/upgrade-truth/outages/try-outage.ts: one real outage: the answer of `recover`, its printed steps, and what they keep.
import {existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {startWatchdog} from '../../../cluster/binary/watchdog.ts';
import {reservePorts} from '../../../cluster/real/free-ports.ts';
import {temporaryRoot} from '../../../cluster/real/temporary-root.ts';
import type {RecoveryAnswer, TriedRecovery} from '../../../reports/recover/recovery-answer.ts';
import {partsText} from '../../../reports/upgrade/upgrade-page.ts';
import {ROOT} from '../../source-files.ts';
import {listsAreRight} from '../clients.ts';
import {hasImage} from '../config-forms.ts';
import {copyFolder, RealMachines, run} from '../machines.ts';
import {partsOf} from '../printed-plan.ts';
import type {TrialOptions} from '../trial.ts';
import {CannotGoOn, RealFailure} from '../waiting.ts';
import {backupOf, breakCluster} from './break-cluster.ts';
import {Follower} from './follow-steps.ts';
import {lossesOfGuide} from './guide.ts';
import type {Outage} from './outage.ts';
import {type Kept, Writer} from './writer.ts';

export interface OutageResult {
  /** The last two say nothing about the answer. */
  readonly judgement:
    | 'right'
    | 'no answer'
    | 'the steps fail'
    | 'another loss'
    | 'a hidden loss'
    | 'the guide keeps more'
    | 'the outage fails'
    | 'the tool fails';
  readonly text: string;
}

const PORT_COUNT = 20;

function questionOf(cluster: RealMachines, {damages, givesConfig, past}: Outage, asksBinary: boolean): string[] {
  const given = cluster.members.filter((_, at) => damages[at] !== 'gone');
  const logs = given.flatMap(({walDir}) => (walDir !== undefined && existsSync(walDir) ? [walDir] : []));
  const configs = givesConfig ? [...new Set(cluster.members.map(({givenPath}) => givenPath))] : [];
  const release = hasImage(past.form) ? [] : ['--release', past.created];
  return [
    ...[...given.map(({dataDir}) => dataDir), ...logs, backupOf(cluster)].filter(existsSync),
    ...configs.flatMap((path) => ['--config', path]),
    ...(asksBinary ? ['--binary', join(cluster.folderOf(past.created), 'etcd')] : release),
  ];
}

/** A string: what the command has said in place of an answer. */
async function ask(cluster: RealMachines, question: readonly string[]): Promise<RecoveryAnswer | string> {
  const running = run(join(ROOT, 'bin/etcdsim'), ['recover', ...question, '--json'], {maxBuffer: 1 << 26});
  cluster.site.watchdog.guard(running.child);
  const {stdout, stderr} = await running.catch((error: {stdout: string; stderr: string}) => error);
  writeFileSync(join(cluster.site.root, 'logs', 'answer.json'), stdout);
  return stdout.startsWith('{') ? (JSON.parse(stdout) as RecoveryAnswer) : stderr.trim().slice(-1000);
}

/** Undefined: the members have kept what the answer said. Committed writes need not have been acknowledged. */
function mistakeIn(
  {revision, loss, possibleLoss, doubts}: TriedRecovery,
  kept: Kept,
  openCount: number,
): string | undefined {
  const [certain, possible] = [loss?.keyCount ?? 0, possibleLoss?.keyCount ?? 0];
  if (kept.revision !== revision) return `revision ${kept.revision} is kept, and not ${revision}`;
  // The writes that fill the quota have one key, and the writer does not note them.
  const isExpected =
    kept.lostCount >= certain - openCount - 1 && (doubts.length > 0 || kept.lostCount <= certain + possible);
  return isExpected
    ? undefined
    : `${kept.lostCount} acknowledged writes are lost, and not ${certain} to ${certain + possible}`;
}

async function followed(cluster: RealMachines, writer: Writer, steps: readonly string[]): Promise<Kept> {
  await new Follower(cluster).follow(partsOf(steps));
  cluster.expectsExits = false;
  await listsAreRight(cluster);
  const all = await Promise.all(
    cluster.members.map((one) => cluster.until('a read', () => writer.keptBy(cluster, one))),
  );
  return all.reduce((worst, one) => (one.lostCount > worst.lostCount ? one : worst));
}

async function measure(cluster: RealMachines, outage: Outage, asksBinary: boolean): Promise<OutageResult> {
  const writer = new Writer();
  await breakCluster(cluster, outage, writer);
  const broken = join(cluster.site.root, 'asked');
  await copyFolder(cluster.folder, broken);
  cluster.expectsExits = true;
  const question = questionOf(cluster, outage, asksBinary);
  const answer = question[0]?.startsWith('--') === false ? await ask(cluster, question) : undefined;
  if (typeof answer === 'string') return {judgement: 'no answer', text: answer};
  const chosen = answer?.recoveries.find(({name}) => name === answer.chosen);
  const total = writer.acknowledged.size;
  let lostCount = total;
  if (answer !== undefined && chosen !== undefined) {
    if (typeof answer.steps === 'string') return {judgement: 'no answer', text: answer.steps};
    const kept = await followed(cluster, writer, partsText(answer.steps)).catch((error: unknown) => {
      if (error instanceof RealFailure) return `${chosen.name}: ${error.message}`;
      throw error;
    });
    if (typeof kept === 'string') return {judgement: 'the steps fail', text: kept};
    ({lostCount} = kept);
    if (answer.verdict === 'loses-nothing' && lostCount > 0)
      return {judgement: 'a hidden loss', text: `${lostCount} writes`};
    const mistake = mistakeIn(chosen, kept, writer.openCount);
    if (mistake !== undefined) return {judgement: 'another loss', text: `${chosen.name}: ${mistake}`};
  }
  const text = `${answer?.verdict ?? 'no input is left'}; ${chosen?.name ?? 'nothing'} loses ${lostCount} of ${total} writes`;
  cluster.expectsExits = true;
  const better = Object.entries(lostCount > 0 ? await lossesOfGuide(cluster, writer, broken) : {}).find(
    ([, count]) => count < lostCount,
  );
  return better === undefined
    ? {judgement: 'right', text}
    : {judgement: 'the guide keeps more', text: `${text}, ${better[0]} ${better[1]}`};
}

export async function tryOutage(
  outage: Outage,
  {binaries, keepIn, asksBinaries = false}: TrialOptions,
): Promise<OutageResult> {
  const root = mkdtempSync(join(temporaryRoot(), 'etcdsim-truth-'));
  const watchdog = startWatchdog(root);
  const {ports, release} = await reservePorts(PORT_COUNT);
  const cluster = new RealMachines(outage.past, {root, binaries, ports, watchdog});
  try {
    const result = await measure(cluster, outage, asksBinaries).catch((error: unknown): OutageResult => {
      if (error instanceof RealFailure) return {judgement: 'the outage fails', text: error.message};
      if (error instanceof CannotGoOn) return {judgement: 'the tool fails', text: error.message};
      throw error;
    });
    await cluster.killAll();
    rmSync(keepIn, {recursive: true, force: true});
    if (result.judgement === 'right') return result;
    mkdirSync(keepIn, {recursive: true});
    for (const name of ['logs', 'asked', 'backup.db'].filter((one) => existsSync(join(root, one))))
      await copyFolder(join(root, name), join(keepIn, name));
    return result;
  } finally {
    watchdog.close();
    release();
  }
}
