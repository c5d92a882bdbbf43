// commands/upgrade/plan/testing/real-pods.ts: real members with TLS and users, a small kubelet that runs them, and an operator who runs the script of a plan.

import {execFile, execFileSync, type spawn} from 'node:child_process';
import {appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../../base/assert.ts';
import {startEtcd} from '../../../../cluster/engines/real/start-etcd.ts';
import {word} from '../../../../deployment/plan/lines.ts';
import {groupsOf, stepsIn} from '../../../../deployment/plan/parts.ts';
import type {Runbook} from '../../../../deployment/plan/runbook.ts';
import {scriptOf} from '../../../../deployment/plan/script.ts';

export const PASSWORD = "it's $ecret";

/** One certificate that is its own CA, for servers and clients. */
function makeCertificate(cert: string, key: string): void {
  const options =
    '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=member -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', ['req', ...options.split(' '), '-out', cert, '-keyout', key], {stdio: 'ignore'});
}

interface Machine {
  readonly name: string;
  readonly home: string;
  readonly client: string;
}

export interface Ended {
  readonly code: number;
  readonly output: string;
}

export const STAND_INS = [
  'crictl() { if [ "$1" = logs ]; then tail -n 60 log; else cat running; fi; }',
  'sleep() { command sleep 0.2; }',
];

function bash({home}: Machine, words: readonly string[], path: string, password?: string): Promise<Ended> {
  // On a busy machine, a login takes longer than the two seconds that etcdctl waits.
  const env = {
    PATH: `${path}:/usr/bin:/bin`,
    ETCDCTL_DIAL_TIMEOUT: '10s',
    ETCDCTL_COMMAND_TIMEOUT: '10s',
    ETCDCTL_PASSWORD: password,
  };
  return new Promise((resolve) => {
    const child = execFile(
      'timeout',
      ['150', 'bash', '-c', 'exec bash "$@" 2>&1', 'bash', ...words],
      {cwd: home, env},
      (_, output) => resolve({code: child.exitCode ?? -1, output}),
    );
  });
}

/** `ports`: two for each machine. `binaries`: the folder of a release. `more`: flags. */
export function realPods(
  folder: string,
  release: string,
  ports: number[],
  binaries: (release: string) => string,
  more: Readonly<Record<string, string>> = {},
) {
  const [cert, key] = [join(folder, "member's.crt"), join(folder, 'member $HOME.key')];
  makeCertificate(cert, key);
  const machines = Array.from({length: ports.length / 2}, (_, i) => ({
    name: `cp${i + 1}`,
    home: join(folder, `cp${i + 1}`),
    client: `https://127.0.0.1:${ports[2 * i]}`,
    peer: `http://127.0.0.1:${ports[2 * i + 1]}`,
    starts: [] as string[],
    process: undefined as ReturnType<typeof spawn> | undefined,
  }));
  const manifests = machines.map(({name, home, client, peer}) => {
    const flags = {
      name,
      'data-dir': 'data',
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': machines.map((one) => `${one.name}=${one.peer}`).join(),
      'cert-file': cert,
      'key-file': key,
      'trusted-ca-file': cert,
      'peer-cert-file': cert,
      'peer-key-file': key,
      'peer-trusted-ca-file': cert,
      'snapshot-count': '10000',
      'bcrypt-cost': '4',
      'heartbeat-interval': '100',
      'election-timeout': '1000',
      'experimental-initial-corrupt-check': 'true',
      ...more,
    };
    const command = Object.entries(flags).map(([flag, value]) => `    - --${flag}=${value}\n`);
    const text = `apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n${command.join('')}    image: images.example/etcd:${release}-0\n    name: etcd\n`;
    mkdirSync(join(home, 'manifests'), {recursive: true});
    writeFileSync(join(home, 'manifests/etcd.yaml'), text);
    writeFileSync(join(home, 'running'), '');
    return text;
  });

  const kubelet = setInterval(() => {
    for (const machine of machines) {
      const [manifest, running] = [join(machine.home, 'manifests/etcd.yaml'), join(machine.home, 'running')];
      if (!existsSync(manifest)) {
        if (machine.process?.killed === false) machine.process.kill();
      } else if (machine.process === undefined) {
        const text = readFileSync(manifest, 'utf8');
        const [, tag = ''] = /image: .*:([\d.]+)/.exec(text) ?? [];
        const args = [...text.matchAll(/- (--.*)/g)].map(([, flag = '']) => flag);
        machine.starts.push(`${tag} ${args.filter((flag) => flag.startsWith('--snapshot-count'))}`);
        writeFileSync(running, 'id');
        machine.process = startEtcd(join(binaries(tag), 'etcd'), args, {cwd: machine.home, log: 'pipe'});
        machine.process.stderr?.on('data', (chunk) => appendFileSync(join(machine.home, 'log'), chunk));
        machine.process.on('close', () => {
          writeFileSync(running, '');
          machine.process = undefined;
        });
      }
    }
  }, 100);

  return {
    machines,
    manifests,
    async enableAuth(path: string): Promise<void> {
      const [first] = machines;
      if (first === undefined) return;
      const files = `ETCDCTL_CACERT=${word(cert)} ETCDCTL_CERT=${word(cert)} ETCDCTL_KEY=${word(key)}`;
      const commands = [`user add ${word(`root:${PASSWORD}`)}`, 'user grant-role root root', 'put k v', 'auth enable'];
      const start = [
        `export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${first.client} ${files}`,
        'until etcdctl get k; do sleep 0.2; done',
        'set -e',
      ];
      const {code, output} = await bash(
        first,
        ['-c', [...start, ...commands.map((one) => `etcdctl ${one}`)].join('\n')],
        path,
      );
      if (code !== 0) throw new Error(output);
    },
    async stop(): Promise<void> {
      clearInterval(kubelet);
      const running = machines.flatMap(({process}) => process ?? []);
      await Promise.all(running.map((one) => new Promise((done) => one.on('close', done).kill('SIGKILL'))));
    },
  };
}

/** Changes the manifest of a stopped member. */
export function applyDiff(home: string, diff: readonly string[]): void {
  const linesWith = (sign: string): string[] => diff.flatMap((text) => (text.startsWith(sign) ? text.slice(1) : []));
  const [removed, added] = [linesWith('-'), linesWith('+')];
  if (removed.length + added.length === 0) return;
  const lines = readFileSync(join(home, 'etcd.yaml'), 'utf8').split('\n');
  if (removed.some((line) => !lines.includes(line))) throw new Error('the diff does not fit');
  const isFlag = (line: string): boolean => line.includes('- --');
  const edited = lines.flatMap((line) => {
    if (line.endsWith('- etcd')) return [line, ...added.filter(isFlag)];
    if (!removed.includes(line)) return [line];
    return isFlag(line) ? [] : added.filter((one) => !isFlag(one));
  });
  writeFileSync(join(home, 'etcd.yaml'), edited.join('\n'));
}

/** What a test changes in one run of the script. */
interface Changes {
  /** Lines that run before and after the step, with the functions of the script. */
  readonly before?: string;
  readonly after?: string;
  readonly password?: string;
}

export class PodOperator {
  private readonly runbook: Runbook;
  private readonly machines: readonly Machine[];
  private readonly path: string;

  constructor(runbook: Runbook, machines: readonly Machine[], path: string) {
    this.runbook = runbook;
    this.machines = machines;
    this.path = path;
  }

  /** It is in the names of the script's files. */
  get id(): string {
    return this.runbook.id;
  }

  /** `step`: its number and its values. The paths of the machine are in its folder. */
  attempt(
    machine: Machine,
    step: string,
    {before = '', after = '', password = PASSWORD}: Changes = {},
  ): Promise<Ended> {
    const {name, home, client} = machine;
    const {lines} = scriptOf(this.runbook);
    const script = [...lines.slice(0, -1), ...STAND_INS, before, `${lines.at(-1)} || exit`, after].join('\n');
    writeFileSync(join(home, 'steps.sh'), script.replaceAll('/etc/kubernetes', home));
    const [number = '', ...values] = step.split(' ');
    const own = [`client=${client}`, `dir=${home}/data`, `all=${this.machines.map((one) => one.client).join()}`];
    return bash(machine, ['steps.sh', number, name, ...own, 'by_hand=done', ...values], this.path, password);
  }

  /** The step must succeed. */
  async run(machine: Machine, step: string, changes?: Changes): Promise<string> {
    const {code, output} = await this.attempt(machine, step, changes);
    // With 3, next names another machine.
    if (code !== 0 && code !== 3) throw new Error(output);
    return output;
  }

  show(machine: Machine, step: string): Promise<string> {
    return this.run(machine, step, {before: 'set -- show "$@"'});
  }

  /** Commands of the test, after step 1. */
  call(machine: Machine, commands: string): Promise<string> {
    return this.run(machine, '1', {after: commands});
  }

  /** Applies the diff of that step to the manifest of a stopped member. */
  edit({home}: Machine, number: string): void {
    const {byHand} = must(
      stepsIn(this.runbook.parts).find((step) => step.number === number),
      'the step exists',
    );
    applyDiff(
      home,
      byHand.flatMap(({kind, text}) => (kind === 'diff' ? text : [])),
    );
  }

  /** Returns what the steps of that part have printed. */
  async follow(part: number, ...values: readonly string[]): Promise<string> {
    let output = '';
    for (const {where, members, steps} of groupsOf(must(this.runbook.parts[part - 1], 'the part exists'))) {
      const machines = this.machines.filter(({name}) => members?.includes(name) ?? true);
      for (const machine of where.includes(' each member') ? machines : machines.slice(0, 1))
        for (const {number} of steps) {
          this.edit(machine, number);
          output += await this.run(machine, [number, ...values].join(' '));
        }
    }
    return output;
  }
}
