// tools/upgrade-truth/machines.ts: the machines of one real cluster on loopback: their files, and their etcd processes.

import {type ChildProcess, execFile} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {get} from 'node:http';
import {Agent, get as getWithTls} from 'node:https';
import {dirname, join} from 'node:path';
import {promisify} from 'node:util';
import {lastWordsIn, reasonIn} from '../../cluster/engines/binary/last-words.ts';
import type {Watchdog} from '../../cluster/engines/binary/watchdog.ts';
import {isPortTaken} from '../../cluster/engines/real/free-ports.ts';
import {startEtcd} from '../../cluster/engines/real/start-etcd.ts';
import {issue, type Pki, pkiIn, tlsSettings} from './certificates.ts';
import {composeFile, configText, FILE_NAMES, servicesIn, unitBefore} from './config-forms.ts';
import {IMAGE_RELEASE, launchOf} from './launch.ts';
import {type RealPast, type Settings, settingsOn} from './past.ts';
import {CannotGoOn, eventually, RealFailure} from './waiting.ts';

/** Folders with etcd and etcdctl, by release. */
export type Binaries = ReadonlyMap<string, string>;

export interface RealMachine {
  readonly name: string;
  readonly clientUrl: string;
  /** For clients, with TLS. */
  readonly agent: Agent | undefined;
  /** The folder with its files. */
  readonly home: string;
  readonly dataDir: string;
  readonly walDir: string | undefined;
  /** The file with its settings. */
  readonly configPath: string;
  /** For --config: that file, or the unit that leads to it. */
  readonly givenPath: string;
  /** The member of the question whose place it has taken. */
  origin?: RealMachine;
  peerUrl: string;
  /** The binary that is installed. */
  release: string;
  /** Greater for a later start. */
  lastStart: number;
  /** The file with the output of its last process. */
  lastLog?: string;
  /** A unit that requires that of etcd was stopped with it, and not started again. */
  isDependentStopped?: boolean;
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

const PROBE_MS = 2_000;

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
  /** In an outage, a member that exits is no failure by itself, and can be started again. */
  expectsExits = false;
  /** Is called before a stand-in answers. */
  beforeCommand: (() => void) | undefined;
  /** Their StatefulSet has no replicas. */
  isScaledDown = false;
  readonly past: RealPast;
  readonly site: Site;
  /** The files of all machines. */
  readonly folder: string;
  readonly pki: Pki;
  private readonly ports: number[];
  private readonly made: RealMachine[] = [];
  private readonly agent: Agent | undefined;
  private startCount = 0;
  private readonly stopping = new Map<RealMachine, Promise<unknown>>();

  constructor(past: RealPast, site: Site) {
    this.past = past;
    this.site = site;
    this.ports = [...site.ports];
    this.folder = join(site.root, 'machines');
    mkdirSync(join(site.root, 'logs'), {recursive: true});
    this.pki = pkiIn(join(this.folder, 'pki'));
    if (past.tls === undefined) return;
    // The tool's clients keep a certificate that every release accepts.
    issue(this.pki, false);
    const [ca, cert, key] = [this.pki.ca, this.pki.cert, this.pki.key].map((path) => readFileSync(path));
    this.agent = new Agent({ca, cert, key, keepAlive: true});
    issue(this.pki, past.tls.hasNegativeSerial);
  }

  newUrl(): string {
    const port = this.ports.shift();
    if (port === undefined) throw new CannotGoOn('the past needs more ports than a cluster has');
    return `${this.past.tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
  }

  /** It is not a member yet. */
  newMachine(release: string): RealMachine {
    const name = `m${this.made.length + 1}`;
    const home = join(this.folder, name);
    const configPath = join(home, FILE_NAMES[this.past.form]);
    const unit = unitBefore(this.past.form, configPath);
    const machine = {
      name,
      release,
      clientUrl: this.newUrl(),
      peerUrl: this.newUrl(),
      agent: this.agent,
      home,
      dataDir: join(home, 'data'),
      walDir: this.past.hasWalDir ? join(home, 'wal') : undefined,
      configPath,
      givenPath: unit === undefined ? configPath : join(home, 'etcd.service'),
      lastStart: 0,
      initial: {},
    };
    for (const folder of [home, dirname(configPath)]) mkdirSync(folder, {recursive: true});
    if (unit !== undefined) writeFileSync(machine.givenPath, unit);
    this.made.push(machine);
    return machine;
  }

  /** A new machine with a copy of the file of `old`, in which only its name and addresses differ. */
  successorOf(old: RealMachine): RealMachine {
    const machine = this.newMachine(old.release);
    machine.origin = old.origin ?? old;
    machine.initial = initialOf([...this.members, machine], 'existing', 'first');
    const renamed = (text: string): string =>
      text
        .replaceAll(old.clientUrl, machine.clientUrl)
        .replaceAll(old.peerUrl, machine.peerUrl)
        .replaceAll(new RegExp(`\\b${old.name}\\b`, 'g'), machine.name)
        .replace(/(?<=cluster.state\W+)new/i, 'existing');
    const aroundList = this.textOf(old).split(`${old.initial['initial-cluster']}`);
    this.write(machine, aroundList.map(renamed).join(machine.initial['initial-cluster']));
    return machine;
  }

  /** It is about to be removed, so it may exit. */
  forget(machine: RealMachine): void {
    this.members = this.members.filter((one) => one !== machine);
  }

  /** Its file, or its service of the Compose file. */
  textOf({name, configPath}: RealMachine): string {
    const text = readFileSync(configPath, 'utf8');
    return this.past.form === 'compose' ? (servicesIn(text).get(name) ?? '') : text;
  }

  /** `others`: the machines that keep their services in a Compose file. */
  write({name, configPath}: RealMachine, text: string, others: readonly RealMachine[] = this.made): void {
    if (this.past.form !== 'compose') return writeFileSync(configPath, text);
    const services = servicesIn(existsSync(configPath) ? readFileSync(configPath, 'utf8') : '');
    const kept = [...services].filter(([service]) => others.some((one) => one.name === service));
    writeFileSync(configPath, composeFile(new Map(kept).set(name, text).values()));
  }

  /** Writes the file with the settings that the installed release accepts. */
  configure(machine: RealMachine, more: Settings = {}): void {
    const {past, pki} = this;
    const settings = {
      ...ownSettings(machine),
      ...(past.tls === undefined ? {} : tlsSettings(pki, past.tls)),
      'heartbeat-interval': '200',
      'election-timeout': '1000',
      ...settingsOn(machine.release, past.settings),
      ...more,
    };
    this.write(machine, configText(past.form, settings, {...machine, pki: pki.folder}), this.members);
  }

  /** Another binary or image, and no other change. */
  install(machine: RealMachine, release: string): void {
    machine.release = release;
    this.write(machine, this.textOf(machine).replace(IMAGE_RELEASE, release));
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
    const text = this.textOf(machine);
    const {args, env} = launchOf(this.past.form, text, {...machine, annotations: ownSettings(machine)});
    const release = IMAGE_RELEASE.exec(text)?.[0] ?? machine.release;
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
    machine.lastLog = log;
    machine.running = {child, release, log};
    const probes = setInterval(() => this.probe(machine), PROBE_MS).unref();
    child.once('exit', () => {
      clearInterval(probes);
      if (this.expectsExits && machine.running?.child === child) machine.running = undefined;
    });
  }

  /** As a load balancer does, whatever the answer is. */
  private probe({clientUrl, agent}: RealMachine): void {
    const options = {agent, signal: AbortSignal.timeout(PROBE_MS)};
    (clientUrl.startsWith('https:') ? getWithTls : get)(`${clientUrl}/health`, options, (response) =>
      response.resume(),
    ).on('error', () => undefined);
  }

  async stop(machine: RealMachine, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (signal === 'SIGTERM') this.watch();
    const child = machine.running?.child;
    machine.running = undefined;
    // After an interrupted stop, the next one waits for the same process.
    if (child === undefined || hasEnded(child)) return void (await this.stopping.get(machine));
    const ended = once(child, 'exit');
    child.kill(signal);
    // As systemd does after TimeoutStopSec.
    const timer = setTimeout(() => child.kill('SIGKILL'), 90_000);
    this.stopping.set(machine, ended);
    await ended;
    this.stopping.delete(machine);
    clearTimeout(timer);
  }

  /** A member that is shutting down still has its ports, and its manager still lists it. */
  hasProcess(machine: RealMachine): boolean {
    return machine.running !== undefined || this.stopping.has(machine);
  }

  async killAll(): Promise<void> {
    await Promise.all(this.made.map((machine) => this.stop(machine, 'SIGKILL')));
  }

  signalAll(signal: 'SIGSTOP' | 'SIGCONT'): void {
    for (const {running} of this.members) running?.child.kill(signal);
  }

  /** Throws if a member has exited by itself. */
  watch(): void {
    for (const {running} of this.expectsExits ? [] : this.members) {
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

export const initialOf = (members: readonly RealMachine[], state: string, token: string): Settings => ({
  'initial-cluster': members.map(({name, peerUrl}) => `${name}=${peerUrl}`).join(),
  'initial-cluster-state': state,
  'initial-cluster-token': token,
});

const ownSettings = ({name, dataDir, walDir, clientUrl, peerUrl, initial}: RealMachine): Settings => ({
  name,
  'data-dir': dataDir,
  ...(walDir === undefined ? {} : {'wal-dir': walDir}),
  'listen-client-urls': clientUrl,
  'advertise-client-urls': clientUrl,
  'listen-peer-urls': peerUrl,
  'initial-advertise-peer-urls': peerUrl,
  ...initial,
});
