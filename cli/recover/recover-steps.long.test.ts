// The parts of the script that read etcd's files and messages, with a real member of each minor.

import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {cpSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {gunzipSync} from 'node:zlib';
import {expect, test, vi} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {childEnvironment} from '../../cluster/engines/real/direct.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/engines/real/start-etcd.ts';
import {functionsFor} from '../../commands/recover/plan/set-up.ts';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {COMMON_FUNCTIONS} from '../../deployment/plan/runbook.ts';
import {functionLines} from '../../deployment/plan/shell/functions.ts';
import {UNKNOWN_SITE} from '../../deployment/plan/site.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const SAVED_BY_0_7 = gunzipSync(
  readFileSync(join(import.meta.dirname, '../testing/stored/0.7.0/dropped-keys.jsonl.gz')),
);
const RELEASES = [...findRealBinaries(), ...findCurrentBinaries()].filter(([release]) => /^3\.[4-7]\./.test(release));

// The members share nothing, and most of the time is spent waiting for them.
test.concurrent.for(sampled(RELEASES, 1))(
  'on %s, only a write makes the data newer, and deleted and saved keys come back',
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
      PATH: `${folder}:${binaries}:${process.env['PATH']}`,
      ETCDCTL_ENDPOINTS: clientUrl,
      ETCDCTL_DIAL_TIMEOUT: '30s',
      ETCDCTL_COMMAND_TIMEOUT: '30s',
    };
    writeFileSync(join(folder, 'systemctl'), '#!/bin/sh\n[ "$1" != show ] || echo ExecStart=\n', {mode: 0o755});
    const bash = async (script) =>
      (await promisify(execFile)('bash', ['-c', `exec 2>&1\n${script}\ntrue`], {env, cwd: folder})).stdout;
    const asRoot = (script) => bash(`export ETCDCTL_USER=root:secret; ${script}`);
    await vi.waitFor(async () => expect(await bash('etcdctl put stays 1')).toContain('OK'), {timeout: 60_000});
    await bash(`for i in $(seq 20); do printf "a\\n\\0$i\\n" | etcdctl put "/app/my $i"; done; etcdctl put /app/empty ''
    etcdctl put $'/app/\\xff\\n")' -- -v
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
    const run = ({script}, step, password = 'secret') =>
      bash(
        `ETCDCTL_PASSWORD=${password} bash ${script} ${step} one dir=one client=${clientUrl} all=${clientUrl} by_hand=done`,
      );
    const check = (password) => run(restore, 1, password);

    expect(await check()).toContain('Step 1 is done');
    etcd = start();
    await vi.waitFor(
      async () => expect(await asRoot('etcdctl alarm list && etcdctl endpoint health')).toContain('is healthy'),
      {timeout: 60_000},
    );
    await fetch(`${clientUrl}/health`);
    expect(await check('typo')).toMatch(/^STOP: the password is wrong/m);
    expect(await check()).toMatch(/^STOP: one serves clients/m);

    for (const step of [1, 2, 3, 5]) expect(await run(healthy, step)).toContain(`Step ${step} is done`);
    expect(await values()).toBe(before);
    expect(await check()).toMatch(/^STOP: one has data that was not examined/m);

    const put = async (key) => JSON.parse(await asRoot(`etcdctl put -w json -- ${key} kept`)).header.revision;
    const saved = [
      ['-\0\xff\n"', 'lost', 0, '-\0\xfe\n'],
      ['-changed', 'taken-back', (await put('-changed')) - 1, 'old'],
      ['-deleted', 'brought-back', await put('-deleted')],
      ['-empty', 'taken-back', await put('-empty'), ''],
      ['-leased', 'lost', 0, 'old', '1f'],
      ['-perhaps', 'perhaps-brought-back', await put('-perhaps')],
    ].map(([name, fate, keptRevision, value, lease]) =>
      JSON.stringify({name, fate, keptRevision, lease, key: btoa(name), value: value && btoa(value)}),
    );
    saved.push(
      JSON.stringify({
        name: '-older, "much"',
        fate: 'taken-back',
        keptRevision: 0,
        mayBeOlder: true,
        key: btoa('-older'),
        value: '',
      }),
    );
    writeFileSync(join(folder, 'dropped-keys.jsonl'), SAVED_BY_0_7 + saved.join('\n'));
    const functions = {...COMMON_FUNCTIONS, ...functionsFor(UNKNOWN_SITE.manager, 1, false, release)};
    const said = await asRoot(
      [...functionLines(functions, 'put_saved_keys'), 'saved_keys=dropped-keys.jsonl put_saved_keys'].join('\n'),
    );
    expect(said.match(/^Skipped.*/gm)).toEqual([
      'Skipped, because it was written since: /app/b',
      'Skipped, because it was written since: /app/c',
      'Skipped, because it was written since: -changed',
      'Skipped, because it has a lease: -leased',
      'Skipped, because its value may be older: -older, \\"much\\"',
    ]);
    expect(await asRoot('etcdctl get /app/f --print-value-only')).toContain('only on the third');
    const {kvs} = JSON.parse(await asRoot('etcdctl get -w json --prefix -- -'));
    expect(kvs.map(({key, value = ''}) => [atob(key), atob(value)])).toEqual([
      ['-\0\xff\n"', '-\0\xfe\n'],
      ['-changed', 'kept'],
      ['-empty', ''],
      ['-perhaps', 'kept'],
    ]);
  },
);
