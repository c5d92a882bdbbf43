// `etcdsim upgrade --rehearse` with the user's data: real servers on copies, in a network namespace.

import {spawn} from 'node:child_process';
import {createHash} from 'node:crypto';
import {once} from 'node:events';
import {existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest';
import {findRealBinaries, hasNamespaces} from '../../base/testing/outside.ts';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {listener, liveMember, PROGRAM, upgradeProcess} from '../testing/live-member.ts';
import {checkLines} from './upgrade-check.ts';
import {readGivenData} from './upgrade-data.ts';

const binaries = findRealBinaries();
const [old = '', next = ''] = [binaries.get('3.4.23'), binaries.get('3.5.16')];
const SMALL = '--members 1 --cluster-history fresh --use plain --was none --jobs 1'.split(' ');
const PATIENT = {timeout: 120_000, interval: 50};

describe.skipIf(old === '' || next === '')('a member of 3.4.23 with users, TLS and a separate WAL', () => {
  const isIsolated = hasNamespaces();
  let folder: string;
  /** It stands for a machine in production: the peer URL of a learner. */
  let learner: Awaited<ReturnType<typeof listener>>;
  const at = (name: string) => join(folder, name);
  const args = (etcd = next) => [
    ...['--from', '3.4.23', '--to', '3.5.16', '--data-dir', at('one'), '--wal-dir', at('wal')],
    ...['--rehearse', '--real-time', `3.4.23=${old}`, '--real-time', `3.5.16=${etcd}`],
  ];
  const script = (name: string, text: string): string => {
    writeFileSync(at(name), `#!/bin/sh\n${text}\n`, {mode: 0o755});
    return at(name);
  };
  const originals = () =>
    ['one', 'wal']
      .flatMap((name) => readdirSync(at(name), {recursive: true, withFileTypes: true}))
      .filter((entry) => entry.isFile())
      .map(({parentPath, name}) => [
        name,
        createHash('sha1')
          .update(readFileSync(join(parentPath, name)))
          .digest('hex'),
      ]);

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'etcdsim-check-'));
    for (const name of ['tmp', 'bin']) mkdirSync(at(name));
    learner = await listener();
    const member = await liveMember(old, folder, [`--wal-dir=${at('wal')}`, '--bcrypt-cost=4']);
    try {
      const {header} = await member.send<{header: {memberId: string}}>('Maintenance/Status');
      await member.send('Cluster/MemberAdd', {peerUrls: [`https://127.0.0.1:${learner.port}`], isLearner: true});
      await vi.waitFor(() => expect(learner.seen.count).toBeGreaterThan(0), PATIENT);
      // A member never calls its own URLs. A copy must listen on them.
      const peerUrls = ['https://one.invalid:2380'];
      await member.send('Cluster/MemberUpdate', {id: header.memberId, peerUrls});
      await member.enableAuth();
    } finally {
      await member.stop();
    }
  });
  afterAll(() => rmSync(folder, {recursive: true}));

  test.skipIf(!isIsolated)('passes without a password, reaches no other member, and leaves nothing', async () => {
    const before = originals();
    learner.seen.count = 0;
    const {status, stdout, stderr} = await upgradeProcess([...args(), `--flags=--wal-dir=${at('wal')}`], {
      TMPDIR: at('tmp'),
    });
    expect(stdout, stderr).toContain('  3.4.23 -> 3.5.16, as requested: ok\nReal servers agree with the simulation.');
    expect(stdout).toMatch(/not tested: your peer certificates .*--auth-token.*--wal-dir/);
    expect(stdout).toMatch(/^NOT SAFE\. \w+ is a learner/);
    expect([status, learner.seen.count, readdirSync(at('tmp'))]).toEqual([1, 0, []]);
    expect(originals()).toEqual(before);
  });

  test.skipIf(!isIsolated).each(
    sampled(
      [
        ['copies', () => args()],
        ['a new cluster', () => [...args().toSpliced(4, 4), ...SMALL]],
      ],
      1,
    ),
  )('--cost measures both releases on %s', async (_, given) => {
    const before = originals();
    const {status, stdout, stderr} = await upgradeProcess([...given(), '--cost', '1000', '--json']);
    // The directory has a learner.
    expect(status, stderr).toBe(given().some((word) => word.startsWith('--data-dir')) ? 1 : 0);
    const side = (release) => ({
      release,
      peakBytes: [expect.toSatisfy((bytes) => bytes > 10e6)],
      cpuUsPerRequest: expect.toSatisfy((rounds) => rounds.length === 5 && Math.max(...rounds) > 0),
    });
    expect(JSON.parse(stdout).real.load).toEqual({requestCount: 1000, sides: [side('3.4.23'), side('3.5.16')]});
    expect(originals()).toEqual(before);
  });

  test.skipIf(!isFullSweep || !isIsolated)(
    'finds a failure that a start on the present release would hide',
    async () => {
      const dataDir = 'for a; do case $a in --data-dir=*) d=${a#*=};; esac; done';
      const repairing = script('old', `${dataDir}; [ -z "$d" ] || : > "$d.repaired"; exec ${old}/etcd "$@"`);
      const panics = `[ -z "$d" ] || [ -e "$d.repaired" ] || { echo 'panic: not repaired'; exit 2; }`;
      const demanding = script('new', `${dataDir}; ${panics}; exec ${next}/etcd "$@"`);
      const {members, facts} =
        (await readGivenData(
          {dataDir: at('one'), walDir: at('wal')},
          {from: '3.4.23', next: [], configuredWalDirs: []},
        )) ?? {};
      const route = [{release: '3.4.23'}, {release: '3.5.16'}];
      // An address of another machine, too.
      const addresses = {
        peerUrls: ['https://one.invalid:2380', 'https://192.0.2.7:2380'],
        clientUrls: ['https://one.invalid:2379'],
      };
      const upgrade = {route, by: 'in-place', flags: {}, facts, data: members?.map((one) => ({...one, addresses}))};
      const answer = {upgrade, safety: 'no-problem-found', problems: []} as unknown as UpgradeAnswer;
      const {lines, isAsSimulated} = await checkLines(answer, {'3.4.23': repairing, '3.5.16': demanding});
      expect(lines[1]).toContain('one on 3.5.16 exits with "not repaired"   <- the simulation says otherwise');
      expect(isAsSimulated).toBe(false);
    },
  );

  test.skipIf(!isIsolated)('after SIGKILL, members end and copies are removed', async () => {
    const child = spawn(PROGRAM, ['upgrade', ...args()], {env: {...process.env, TMPDIR: at('tmp')}, stdio: 'ignore'});
    const members = () =>
      readdirSync('/proc').filter((pid) => {
        try {
          return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`--data-dir=${at('tmp')}`);
        } catch {
          return false; // not a process, or it has ended
        }
      });
    await vi.waitFor(() => expect(members()).not.toEqual([]), PATIENT);
    child.kill('SIGKILL');
    await once(child, 'exit');
    await vi.waitFor(() => expect([members(), readdirSync(at('tmp'))]).toEqual([[], []]), PATIENT);
  });

  test.each([
    ['is forbidden', 'echo "unshare: unshare failed: Operation not permitted" >&2; exit 1', 'Operation not permitted'],
    ['isolates nothing', 'while [ "${1#--}" != "$1" ]; do shift; done; exec "$@"', 'has not made a new namespace'],
  ])('starts no member if unshare %s', async (_, text, reason) => {
    script('bin/unshare', text);
    // If the guard were broken, it must not change the network or the mounts of this machine.
    for (const name of ['bin/ip', 'bin/mount']) script(name, `: > ${at('changed')}; exit 1`);
    const {status, stdout, stderr} = await upgradeProcess(args(), {PATH: `${at('bin')}:${process.env['PATH']}`});
    expect([status, stdout, existsSync(at('changed'))]).toEqual([2, '', false]);
    expect(stderr).toMatch(new RegExp(`^etcdsim: --rehearse: .* only in a network namespace.*${reason}.*\n$`));
  });
});
