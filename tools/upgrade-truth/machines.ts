// tools/upgrade-truth/machines.ts: the machines of one real cluster on loopback: their files, and their etcd processes.

import {type ChildProcess, execFile} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {promisify} from 'node:util';
import {lastWordsIn, reasonIn} from '../../cluster/binary/last-words.ts';
import type {Watchdog} from '../../cluster/binary/watchdog.ts';
import {isPortTaken} from '../../cluster/real/free-ports.ts';
import {startEtcd} from '../../cluster/real/start-etcd.ts';
import {configText, FILE_NAMES, launchOf} from './config-forms.ts';
import {type RealPast, type Settings, settingsOn} from './past.ts';
import {CannotGoOn, eventually, RealFailure} from './waiting.ts';

/** Folders with etcd and etcdctl, by release. */
export type Binaries = ReadonlyMap<string, string>;

export interface RealMachine {
  readonly name: string;
  readonly clientUrl: string;
  readonly dataDir: string;
  readonly walDir: string | undefined;
  readonly configPath: string;
  peerUrl: string;
  /** The binary that is installed. */
  release: string;
  /** Greater for a later start. */
  lastStart: number;
  /** How it joined. */
  initial: Settings;
  running?: {readonly child: ChildProcess; readonly release: string; readonly log: string; token?: string} | undefined;
}

export interface Site {
  readonly root: string;
  readonly binaries: Binaries;
  readonly ports: readonly number[];
  readonly watchdog: Watchdog;
}

export class MissingRelease extends CannotGoOn {}

export const run = promisify(execFile);

/** Segments of the WAL are 64 MB of mostly nothing. */
export async function copyFolder(from: string, to: string): Promise<void> {
  rmSync(to, {recursive: true, force: true});
  await run('cp', ['-a', '--sparse=always', from, to]);
}

export class RealMachines {
  members: RealMachine[] = [];
  /** Of root, once authentication is on. */
  password: string | undefined;
  readonly past: RealPast;
  readonly site: Site;
  /** The files of all machines. */
  readonly folder: string;
  private readonly ports: number[];
  private madeCount = 0;
  private startCount = 0;

  constructor(past: RealPast, site: Site) {
    this.past = past;
    this.site = site;
    this.ports = [...site.ports];
    this.folder = join(site.root, 'machines');
    mkdirSync(join(site.root, 'logs'), {recursive: true});
  }

  newUrl(): string {
    const port = this.ports.shift();
    if (port === undefined) throw new CannotGoOn('the past needs more ports than a cluster has');
    return `http://127.0.0.1:${port}`;
  }

  /** It is not a member yet. */
  newMachine(release: string): RealMachine {
    const name = `m${++this.madeCount}`;
    const path = (part: string): string => join(this.folder, name, part);
    return {
      name,
      release,
      clientUrl: this.newUrl(),
      peerUrl: this.newUrl(),
      dataDir: path('data'),
      walDir: this.past.hasWalDir ? path('wal') : undefined,
      configPath: path(FILE_NAMES[this.past.form]),
      lastStart: 0,
      initial: {},
    };
  }

  /** Writes the file with the settings that the installed release accepts. */
  configure(machine: RealMachine, more: Settings = {}): void {
    const settings = {
      name: machine.name,
      'data-dir': machine.dataDir,
      ...(machine.walDir === undefined ? {} : {'wal-dir': machine.walDir}),
      'listen-client-urls': machine.clientUrl,
      'advertise-client-urls': machine.clientUrl,
      'listen-peer-urls': machine.peerUrl,
      'initial-advertise-peer-urls': machine.peerUrl,
      ...machine.initial,
      'heartbeat-interval': '200',
      'election-timeout': '1000',
      ...settingsOn(machine.release, this.past.settings),
      ...more,
    };
    mkdirSync(dirname(machine.configPath), {recursive: true});
    writeFileSync(machine.configPath, configText(this.past.form, settings, machine.release));
  }

  /** Another binary or image, and no other change. */
  install(machine: RealMachine, release: string): void {
    machine.release = release;
    const text = readFileSync(machine.configPath, 'utf8');
    writeFileSync(machine.configPath, text.replace(/(image: \S+:)\S+/, `$1${release}-0`));
  }

  folderOf(release: string): string {
    const folder = this.site.binaries.get(release);
    if (folder === undefined) throw new MissingRelease(`there is no binary of ${release}`);
    return folder;
  }

  /** etcdutl, or etcdctl where that did its work. */
  fileTool(release: string): string {
    const path = join(this.folderOf(release), 'etcdutl');
    return existsSync(path) ? path : join(this.folderOf(release), 'etcdctl');
  }

  start(machine: RealMachine): void {
    if (machine.running !== undefined) return;
    const {args, env, release = machine.release} = launchOf(this.past.form, machine.configPath);
    const program = join(this.folderOf(release), 'etcd');
    const log = join(this.site.root, 'logs', `${++this.startCount}-${machine.name}-${release}.log`);
    // More threads only cost time where many members share few cores.
    const variables = {...env, GOMAXPROCS: '1'};
    const child = startEtcd(program, args, {
      cwd: this.folder,
      variables,
      log: {path: log},
      watchdog: this.site.watchdog,
    });
    machine.release = release;
    machine.lastStart = this.startCount;
    machine.running = {child, release, log};
  }

  async stop(machine: RealMachine, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (signal === 'SIGTERM') this.watch();
    const child = machine.running?.child;
    machine.running = undefined;
    if (child === undefined || hasEnded(child)) return;
    const ended = once(child, 'exit');
    child.kill(signal);
    // As systemd does after TimeoutStopSec.
    const timer = setTimeout(() => child.kill('SIGKILL'), 90_000);
    await ended;
    clearTimeout(timer);
  }

  async killAll(): Promise<void> {
    await Promise.all(this.members.map((machine) => this.stop(machine, 'SIGKILL')));
  }

  signalAll(signal: 'SIGSTOP' | 'SIGCONT'): void {
    for (const {running} of this.members) running?.child.kill(signal);
  }

  /** Throws if a member has exited by itself. */
  watch(): void {
    for (const {running} of this.members) {
      if (running === undefined || !hasEnded(running.child)) continue;
      const reason = reasonIn(lastWordsIn(readFileSync(running.log, 'utf8')));
      throw isPortTaken(reason) ? new CannotGoOn(reason) : new RealFailure('exit', `${running.release}: ${reason}`);
    }
  }

  until<T>(what: string, attempt: () => Promise<T>, seconds?: number): Promise<T> {
    return eventually(what, attempt, {watch: () => this.watch(), ...(seconds === undefined ? {} : {seconds})});
  }
}

const hasEnded = (child: ChildProcess): boolean => child.exitCode !== null || child.signalCode !== null;
