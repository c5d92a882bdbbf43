// The parts of the printed steps that read etcd's files and messages, in bash with a real member of each minor.
import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {cpSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {expect, test, vi} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {childEnvironment} from '../../cluster/real/direct.ts';
import {reservePorts} from '../../cluster/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/real/start-etcd.ts';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const RELEASES = [...findRealBinaries(), ...findCurrentBinaries()].filter(([release]) => /^3\.[4-7]\./.test(release));

const shellOf = ({lines}) => lines.flatMap(({kind, text}) => (kind === 'shell' ? text : [])).join('\n');

// The members share nothing, and most of the time is spent waiting for them.
test.concurrent.for(RELEASES)(
  'on %s, only a write makes the data newer, and deleted keys come back',
  async ([release, binaries], {onTestFinished}) => {
    const folder = temporaryFolder();
    const reserved = await reservePorts(2);
    const [clientUrl, peerUrl] = reserved.ports.map((port) => `http://127.0.0.1:${port}`);
    const member = {name: 'one', clientUrl, peerUrl};
    const start = () => startEtcd(join(binaries, 'etcd'), [...plainFlags(member, [member], folder), '--bcrypt-cost=4']);
    let etcd = start();
    const stop = () => Promise.all([once(etcd, 'exit'), etcd.kill()]);
    onTestFinished(async () => {
      await stop();
      reserved.release();
    });
    const env = {
      ...childEnvironment(),
      PATH: `${binaries}:${process.env['PATH']}`,
      ETCDCTL_ENDPOINTS: clientUrl,
      ETCDCTL_DIAL_TIMEOUT: '30s',
      ETCDCTL_COMMAND_TIMEOUT: '30s',
    };
    const bash = async (script, password = 'secret') => {
      const running = promisify(execFile)('bash', ['-c', `exec 2>&1; systemctl() { true; }\n${script}\ntrue`], {
        env,
        cwd: folder,
      });
      running.child.stdin.end(`${password}\n`);
      return (await running).stdout;
    };
    const asRoot = (script) => bash(`export ETCDCTL_USER=root:secret; ${script}`);
    await vi.waitFor(async () => expect(await bash('etcdctl put stays 1')).toContain('OK'), {timeout: 60_000});
    await bash(`for i in $(seq 20); do printf "a\\n\\0$i\\n" | etcdctl put "/app/my $i"; done; etcdctl put /app/empty ''
    etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl auth enable`);
    const values = () => asRoot('etcdctl get --prefix /app/ -w fields | grep -aE \'^"(Key|Value)"\'');
    const before = await values();
    await asRoot('etcdctl del --prefix /app/');
    await stop();
    cpSync(join(folder, 'one'), join(folder, 'copy'), {recursive: true});
    const ask = async (...more) => {
      const words = ['recover', 'copy', '--release', release, '--json', ...more];
      const {stdout} = await promisify(execFile)(PROGRAM, words, {cwd: folder}).catch((failed) => failed);
      return JSON.parse(stdout);
    };
    const [healthy, restore] = [await ask(), await ask('--recovery', 'restore-one')];
    const paste = ({steps}, parts, password) =>
      bash(
        [steps[0], ...parts]
          .map(shellOf)
          .join('\n')
          .replace('<DATA-DIR>', 'one')
          .replace(/client=\S+/, `client=${clientUrl}`)
          .replace(/all=\S+/, `all=${clientUrl}`),
        password,
      );
    const check = (password) => paste(restore, [restore.steps[1]], password);

    expect(await check()).toContain('Step 1 is done');
    etcd = start();
    await vi.waitFor(
      async () => expect(await asRoot('etcdctl alarm list && etcdctl endpoint health')).toContain('is healthy'),
      {timeout: 60_000},
    );
    await fetch(`${clientUrl}/health`);
    expect(await check('typo')).toMatch(/^STOP: the password is wrong/);
    expect(await check()).toMatch(/^STOP: one serves clients/);

    expect(await paste(healthy, healthy.steps.slice(1))).toContain('Step 3 is done');
    expect(await values()).toBe(before);
    expect(await check()).toMatch(/^STOP: one has data that was not examined/);
  },
);
