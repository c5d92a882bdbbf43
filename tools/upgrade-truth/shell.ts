// tools/upgrade-truth/shell.ts: a bash that stays open on one machine, with stand-ins for its manager.
import {type ChildProcess, spawn} from 'node:child_process';
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import type {Duplex} from 'node:stream';
import {setTimeout as sleep} from 'node:timers/promises';
import type {RealMachine, RealMachines} from './machines.ts';
import {MANAGERS, manage} from './managers.ts';
import {CannotGoOn} from './waiting.ts';

// Descriptor 3 brings the lines, and carries their requests to the machine. A line that reads gets the password.
const SCRIPT = `
__ask() { echo "$*" >&3; read -r __answer <&3; [ -z "$__answer" ] || echo "$__answer"; }
${MANAGERS.map((name) => `${name}() { __ask ${name} "$@"; }`).join('\n')}
while IFS= read -r __line <&3; do eval "$__line" >output 2>&1 <password; echo "exit $?" >&3; done
`;
const LINE_SECONDS = 45;

export class Shell {
  private readonly cluster: RealMachines;
  private readonly machine: RealMachine;
  private readonly home: string;
  private readonly child: ChildProcess;
  private readonly pipe: Duplex;
  private readonly requests: AsyncIterator<string>;

  /** `tools`: the folder with etcdctl and etcdutl. */
  constructor(cluster: RealMachines, machine: RealMachine, tools: string) {
    this.cluster = cluster;
    this.machine = machine;
    this.home = machine.home;
    writeFileSync(join(this.home, 'password'), `${cluster.password ?? ''}\n`);
    // On a busy machine, a login takes longer than the two seconds that etcdctl waits.
    const timeouts = {ETCDCTL_DIAL_TIMEOUT: '30s', ETCDCTL_COMMAND_TIMEOUT: '30s'};
    const env = {PATH: `${tools}:/usr/bin:/bin`, GOMAXPROCS: '1', ...timeouts};
    this.child = spawn('bash', ['-c', SCRIPT], {
      cwd: this.home,
      env,
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
      detached: true,
    });
    cluster.site.watchdog.guardGroup(this.child);
    this.pipe = this.child.stdio[3] as Duplex;
    // The shell is killed in the end.
    this.requests = createInterface({input: this.pipe})
      .on('error', () => undefined)
      [Symbol.asyncIterator]();
  }

  async run(line: string): Promise<{code: number; output: string}> {
    const output = (): string => readFileSync(join(this.home, 'output'), 'utf8').trim();
    this.pipe.write(`${line}\n`);
    const ended = this.served();
    const attempt = async (): Promise<number> => {
      const code = await Promise.race([ended, sleep(1000, undefined, {ref: false})]);
      if (code === undefined) throw new Error(output().split('\n').slice(-3).join(' | '));
      return code;
    };
    return {code: await this.cluster.until(`\`${line}\` does not end`, attempt, LINE_SECONDS), output: output()};
  }

  close(): void {
    if (this.child.pid !== undefined && this.child.exitCode === null) process.kill(-this.child.pid, 'SIGKILL');
  }

  /** Answers the stand-ins until the line ends, and returns its exit code. */
  private async served(): Promise<number> {
    for (;;) {
      const {done, value} = await this.requests.next();
      if (done) throw new CannotGoOn('the shell has ended');
      if (value.startsWith('exit ')) return Number(value.slice('exit '.length));
      this.pipe.write(`${await manage(this.cluster, this.machine, value)}\n`);
    }
  }
}
