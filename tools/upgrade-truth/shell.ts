// tools/upgrade-truth/shell.ts: runs the script of an answer on one machine, with stand-ins for its manager.
import {type ChildProcess, spawn} from 'node:child_process';
import {once} from 'node:events';
import {appendFileSync, existsSync, mkdirSync, writeFileSync} from 'node:fs';
import {type AddressInfo, createServer, type Server, type Socket} from 'node:net';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import type {RealMachine, RealMachines} from './machines.ts';
import {MANAGERS, manage, podNumberOf} from './managers.ts';
import {CannotGoOn, RealFailure} from './waiting.ts';

// A stand-in is a program, so that it can be missing or interrupted. It passes its command line to the machine.
const STAND_IN = `#!/bin/bash
exec 4<>"/dev/tcp/127.0.0.1/$MACHINE_PORT"
echo "\${0##*/} $*" >&4
exec /bin/cat <&4
`;
const STEP_SECONDS = 45;
const INTERRUPT_MS = 500;

/** The exit code with which `next` sends the operator to another machine. */
export const EXIT_ELSEWHERE = 3;

export interface Ended {
  readonly code: number;
  readonly output: string;
}

/** A command that was interrupted because it took too long has no code. */
export interface Result {
  readonly code?: number;
  readonly output: string;
}

/** The first STOP and all that follows it, on one line. Empty: there is none. */
export const stopIn = (output: string): string => /^STOP: [\s\S]*/m.exec(output)?.[0].replaceAll(/\s+/g, ' ') ?? '';

/** Adds a line to the operator's log, which is kept if the trial is not right. */
export function noteIn({site}: RealMachines, text: string): void {
  const time = new Date().toISOString().slice('2000-01-01T'.length);
  appendFileSync(join(site.root, 'logs', 'operator.log'), `${time} ${text}\n`);
}

/** Returns their folder. */
function installStandIns({site}: RealMachines): string {
  const folder = join(site.root, 'stand-ins');
  if (existsSync(folder)) return folder;
  mkdirSync(folder);
  for (const name of MANAGERS) writeFileSync(join(folder, name), STAND_IN, {mode: 0o755});
  return folder;
}

/** By the name of an argument of the script. */
export type Values = Readonly<Record<string, string | undefined>>;

export class Shell {
  /** The operator can change the password and the PATH. */
  readonly env: Record<string, string>;
  private readonly cluster: RealMachines;
  private readonly machine: RealMachine;
  private readonly server: Server;
  private readonly port: Promise<number>;
  private child: ChildProcess | undefined;
  /** Of the last command, so far. */
  output = '';
  /** Of a stand-in. */
  private failure: unknown;

  /** `script`: its text. `tools`: the folder with etcdctl and etcdutl. `seconds`: how long etcdctl waits for a member. */
  constructor(cluster: RealMachines, machine: RealMachine, script: string, tools: string, seconds = 30) {
    this.cluster = cluster;
    this.machine = machine;
    this.server = createServer((socket) => this.serve(socket)).listen(0, '127.0.0.1');
    this.port = once(this.server, 'listening').then(() => (this.server.address() as AddressInfo).port);
    this.env = {
      PATH: `${tools}:${installStandIns(cluster)}:/usr/bin:/bin`,
      GOMAXPROCS: '1',
      ETCDCTL_PASSWORD: cluster.password ?? '',
      // On a busy machine, a login takes longer than the two seconds that etcdctl waits.
      ETCDCTL_DIAL_TIMEOUT: `${seconds}s`,
      ETCDCTL_COMMAND_TIMEOUT: `${seconds}s`,
    };
    // Real machines have the same paths. Here each has a folder, which also stands for its /etc/kubernetes.
    const paths = new RegExp(`${cluster.folder}/m\\d+|/etc/kubernetes`, 'g');
    const copy = script.split('\n').map((line) => (/^ *#/.test(line) ? line : line.replaceAll(paths, machine.home)));
    writeFileSync(join(machine.home, 'steps.sh'), copy.join('\n'));
  }

  get isBusy(): boolean {
    return this.child !== undefined;
  }

  /** Runs the script, and again with the values that it asks for. `more`: those that the machine does not show. */
  async run(words: readonly string[], seconds = STEP_SECONDS, more: Values = {}): Promise<Ended> {
    const {cluster, machine} = this;
    const ended = await this.runOnce(words, seconds);
    const [, asked] = ended.output.split('STOP: no input shows these values');
    if (asked === undefined || ended.code !== 1) return ended;
    const values: Values = {
      ...{client: machine.clientUrl, dir: machine.dataDir, wal: machine.walDir},
      ...{
        compose_file: machine.configPath,
        service: machine.name,
        container: 'etcd',
        pod: `etcd-${podNumberOf(machine)}`,
      },
      ...{ETCDCTL_CACERT: cluster.pki.ca, ETCDCTL_CERT: cluster.pki.cert, ETCDCTL_KEY: cluster.pki.key},
      ...more,
    };
    const given = (asked.match(/(?<=^ +)\w+(?==)/gm) ?? []).map((name) => {
      if (values[name] === undefined) throw new CannotGoOn(`the tool has no value for ${name}`);
      return `${name}=${values[name]}`;
    });
    return this.runOnce([...words, ...given], seconds);
  }

  /** Like `run`, but it interrupts a command that does not end in time, and writes both ends into the operator's log. */
  async attempt(words: readonly string[], seconds?: number, more?: Values): Promise<Result> {
    const {cluster, machine} = this;
    noteIn(cluster, `${machine.name}$ ${words.join(' ')}`);
    const result = await this.run(words, seconds, more).catch(async (error: unknown) => {
      if (!(error instanceof RealFailure)) throw error;
      await this.interrupt();
      return {output: this.output};
    });
    noteIn(cluster, `${machine.name}: ${'code' in result ? `exit code ${result.code}` : 'no end'}\n${result.output}`);
    return result;
  }

  private async runOnce(words: readonly string[], seconds: number): Promise<Ended> {
    const {cluster, machine} = this;
    const child = spawn('/bin/sh', ['-c', 'exec bash steps.sh "$@" 2>&1', 'sh', ...words], {
      cwd: machine.home,
      env: {...this.env, MACHINE_PORT: `${await this.port}`},
      stdio: ['ignore', 'pipe', 'ignore'],
      detached: true,
    });
    cluster.site.watchdog.guardGroup(child);
    this.child = child;
    this.output = '';
    createInterface({input: child.stdout}).on('line', (line) => {
      this.output += `${line}\n`;
      if (line.startsWith('Now remove the container')) cluster.start(machine);
    });
    const ended = once(child, 'close').then(() => {
      this.child = undefined;
      return child.exitCode ?? -1;
    });
    const attempt = async (): Promise<number> => {
      const code = await Promise.race([ended, sleep(1000, undefined, {ref: false})]);
      if (this.failure !== undefined) throw this.failure;
      if (code === undefined) throw new Error(this.output.split('\n').slice(-4).join(' | '));
      return code;
    };
    return {code: await cluster.until(`step ${words.join(' ')} does not end`, attempt, seconds), output: this.output};
  }

  /** Ctrl-C, or a lost connection. */
  async interrupt(signal: 'SIGINT' | 'SIGHUP' = 'SIGINT'): Promise<void> {
    const {child} = this;
    while (child !== undefined && this.child === child) {
      this.signal(signal);
      await sleep(INTERRUPT_MS);
    }
  }

  close(): void {
    this.signal('SIGKILL');
    this.server.close();
  }

  private signal(signal: NodeJS.Signals): void {
    try {
      if (this.child?.pid !== undefined) process.kill(-this.child.pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }

  /** As with a real manager, the work goes on if the command that asked for it is interrupted. */
  private serve(socket: Socket): void {
    createInterface({input: socket.on('error', () => undefined)})
      .on('error', () => undefined)
      .once('line', (line) =>
        manage(this.cluster, this.machine, line).then(
          (output) => socket.end(output === '' ? '' : `${output}\n`),
          (error: unknown) => {
            this.failure = error;
          },
        ),
      );
  }
}
