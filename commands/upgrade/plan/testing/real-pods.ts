// commands/upgrade/plan/testing/real-pods.ts: real members with TLS and users, a small kubelet that runs them, and an operator who follows a plan with bash.

import {execFile, execFileSync, type spawn} from 'node:child_process';
import {appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {startEtcd} from '../../../../cluster/real/start-etcd.ts';
import {until, word} from '../../../../deployment/plan/lines.ts';

export const PASSWORD = "it's $ecret";

/** One certificate that is its own CA, for servers and clients. */
function makeCertificate(cert: string, key: string): void {
  const options =
    '-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=member -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', ['req', ...options.split(' '), '-out', cert, '-keyout', key], {stdio: 'ignore'});
}

/** Each command must succeed. Paths of the machine are in its folder. */
async function bash(
  {name, home, client}: {readonly name: string; readonly home: string; readonly client: string},
  lines: readonly string[],
  path: string,
): Promise<string> {
  const script = ['set -e', 'crictl() { cat running; }', 'sleep() { command sleep 0.2; }', ...lines]
    .join('\n')
    .replaceAll('/etc/kubernetes', home)
    .replaceAll('<NAME>', name)
    .replaceAll('<CLIENT-URL>', client)
    .replaceAll('<DATA-DIR>', 'data');
  const env = {PATH: `${path}:${process.env['PATH']}`};
  const run = promisify(execFile)('timeout', ['60', 'bash', '-c', script], {cwd: home, env});
  run.child.stdin?.end(`${PASSWORD}\n`);
  return (await run).stdout;
}

/** `ports`: two for each machine. `binaries`: the folder of a release. */
export function realPods(folder: string, release: string, ports: number[], binaries: (release: string) => string) {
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
      'heartbeat-interval': '50',
      'election-timeout': '500',
      'experimental-initial-corrupt-check': 'true',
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
        `export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=<CLIENT-URL> ${files}`,
        until('etcdctl --dial-timeout 300ms --command-timeout 300ms get k'),
      ];
      await bash(first, [...start, ...commands.map((command) => `etcdctl ${command}`)], path);
    },
    async stop(): Promise<void> {
      clearInterval(kubelet);
      const running = machines.flatMap(({process}) => process ?? []);
      await Promise.all(running.map((one) => new Promise((done) => one.on('close', done).kill('SIGKILL'))));
    },
  };
}

/** The user's edit of a file, from the lines of its diff, as a command. */
function editOf([head = '', ...lines]: readonly string[]): string {
  const edit = `const fs = require('fs'), [, path, ...diff] = process.argv;
    const part = (sign) => diff.filter((line) => line[0] === sign).map((line) => line.slice(1));
    const lines = fs.readFileSync(path, 'utf8').split('\\n');
    if (part('-').some((line) => !lines.includes(line))) throw new Error('the diff does not fit');
    const isFlag = (line) => line.includes('- --');
    fs.writeFileSync(path, lines.flatMap((line) => {
      if (line.endsWith('- etcd')) return [line, ...part('+').filter(isFlag)];
      return !part('-').includes(line) ? [line] : isFlag(line) ? [] : part('+').filter((one) => !isFlag(one));
    }).join('\\n'));`;
  return [process.execPath, '-e', edit, '--', head.replace('@@ ', ''), ...lines].map(word).join(' ');
}

/** Follows the text as the comment in instructions.ts says. Returns what the commands printed. */
export async function follow(
  plan: readonly string[],
  pods: ReturnType<typeof realPods>,
  path: string,
): Promise<string> {
  const blocks = plan
    .join('\n')
    .split(/\n(?! {4})/)
    .map((block) => block.split('\n').map((line) => line.replace(/^ {3,4}/, '')));
  let [setup, output]: [string[], string] = [[], ''];
  for (const [head = '', ...lines] of blocks) {
    if (head.includes('stays open')) setup = lines;
    if (head.includes('without the line that begins with "until"')) {
      const saved = blocks.flat().filter((line) => line.startsWith('list=$(cat'));
      setup = [...setup.filter((line) => !line.startsWith('until')), ...saved];
    }
    if (lines === setup || lines.length === 0) continue;
    const diff = lines.filter((line) => line.startsWith('#   ')).map((line) => line.slice(4));
    const commands = lines.map((line) => (line.startsWith('#   @@') ? editOf(diff) : line));
    for (const machine of /^(For|On) each member/.test(head) ? pods.machines : pods.machines.slice(0, 1))
      output += await bash(machine, [...setup, ...commands], path);
  }
  return output;
}
