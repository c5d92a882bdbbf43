// tools/upgrade-truth/outages/question.ts: collects what the operator has, and runs the command `etcdsim recover` on it.
import {existsSync, mkdirSync, readdirSync, writeFileSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import {ROOT} from '../../source-files.ts';
import {hasImage} from '../config-forms.ts';
import {type RealMachine, type RealMachines, run} from '../machines.ts';
import {backupOf, foldersIn, oldCopyOf} from './break-cluster.ts';
import {copyFolders, type Folders} from './damage-files.ts';
import {parkedPathOf} from './kubelet.ts';
import {hasAny, type Outage} from './outage.ts';

export interface Answered {
  readonly answer: RecoveryAnswer;
  readonly exitCode: number;
}

/** The command has printed an error in place of an answer. */
export class NoAnswer extends Error {}

async function archiveOf(folder: string): Promise<string> {
  const archive = `${folder}.tar.gz`;
  await run('tar', ['-C', dirname(folder), '-I', 'gzip -1', '-cf', archive, basename(folder)]);
  return archive;
}

const hasFiles = (folder: string): boolean =>
  existsSync(folder) && readdirSync(folder, {recursive: true, withFileTypes: true}).some((one) => one.isFile());

export class Questioner {
  private readonly cluster: RealMachines;
  private readonly outage: Outage;
  private readonly asksBinary: boolean;
  /** Also those that stay away. */
  private readonly machines: readonly RealMachine[];
  private collectionCount = 0;
  private answerCount = 0;

  constructor(cluster: RealMachines, outage: Outage, asksBinary: boolean) {
    this.cluster = cluster;
    this.outage = outage;
    this.asksBinary = asksBinary;
    this.machines = [...cluster.members];
  }

  /** The paths of the directories and the backup. Only the first collection has old copies. */
  async collect(): Promise<string[]> {
    const {cluster, outage} = this;
    const isFirst = ++this.collectionCount === 1;
    const given: Folders[] = [];
    for (const [at, machine] of this.machines.entries()) {
      const old = isFirst && outage.oldCopies?.members.includes(at) ? outage.oldCopies.are : undefined;
      const isMissing = hasAny(outage.damages[at], 'away') || (isFirst && hasAny(outage.damages[at], 'gone'));
      if (!isMissing && old !== 'instead') given.push(await this.freshOf(machine));
      if (old !== undefined) given.push(oldCopyOf(cluster, machine));
    }
    const folders = [...given.map(({dataDir}) => dataDir), ...given.flatMap(({walDir}) => walDir ?? [])];
    // Then the command has nothing to read, and rightly says so with exit code 2.
    if (!folders.some(hasFiles) && !existsSync(backupOf(cluster))) return [];
    const paths: string[] = [];
    for (const one of folders.filter(existsSync)) paths.push(outage.given === 'archives' ? await archiveOf(one) : one);
    return [...paths, backupOf(cluster)].filter(existsSync);
  }

  /** Throws NoAnswer. */
  async ask(paths: readonly string[], options: readonly string[]): Promise<Answered> {
    const {cluster} = this;
    const args = ['recover', ...paths, ...this.commonOptions(), ...options, '--json'];
    const running = run(join(ROOT, 'bin/etcdsim'), args, {maxBuffer: 1 << 26, cwd: cluster.site.root});
    cluster.site.watchdog.guard(running.child);
    const {stdout, stderr} = await running.catch((error: {stdout: string; stderr: string}) => error);
    const logs = join(cluster.site.root, 'logs', `question-${++this.answerCount}`);
    mkdirSync(logs);
    writeFileSync(join(logs, 'command'), `etcdsim ${args.join(' ')}\n`);
    writeFileSync(join(logs, 'answer.json'), stdout);
    if (!stdout.startsWith('{')) throw new NoAnswer(stderr.trim().slice(-1000));
    return {answer: JSON.parse(stdout) as RecoveryAnswer, exitCode: running.child.exitCode ?? -1};
  }

  private async freshOf(machine: RealMachine): Promise<Folders> {
    if (this.outage.given === 'in-place') return machine;
    const copy = foldersIn(this.cluster, `${this.collectionCount}`, machine);
    await copyFolders(machine, copy);
    return copy;
  }

  private commonOptions(): string[] {
    const {past, givesConfig, damages} = this.outage;
    const left = this.machines.filter((_, at) => givesConfig && !hasAny(damages[at], 'away'));
    const configs = new Set(left.map((one) => (existsSync(one.givenPath) ? one.givenPath : parkedPathOf(one))));
    const release = hasImage(past.form) ? [] : ['--release', past.created];
    return [
      ...[...configs].flatMap((path) => ['--config', path]),
      ...(this.asksBinary ? ['--binary', join(this.cluster.folderOf(past.created), 'etcd')] : release),
    ];
  }
}
