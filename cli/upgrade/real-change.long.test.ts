// The gate's verdict on a change of flags, and what real members do when it is rolled through them.
import {spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, onTestFinished, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const [release, folder] = [...findCurrentBinaries()].at(-1) ?? [];
const PATIENCE_MS = 60_000;
/** A cluster that is broken stays so, and one that works answers in a fraction of this. */
const BROKEN_MS = 12_000;

/** CLIENT, PEER and SPARE stand for a member's addresses. */
const OLD = {
  'listen-client-urls': 'http://CLIENT',
  'advertise-client-urls': 'http://CLIENT',
  'listen-peer-urls': 'http://PEER',
  'initial-advertise-peer-urls': 'http://PEER',
};

const CHANGES = [
  {'pre-vote': 'false'},
  {'snapshot-count': '5'},
  {'heartbeat-interval': '200', 'election-timeout': '2000'},
  {'heartbeat-interval': '900'},
  {'quota-backend-bytes': '4000000000'},
  {'quota-backend-bytes': '10000'},
  {'max-request-bytes': '1000'},
  {'max-request-bytes': '3000000'},
  {'auto-compaction-mode': 'revision', 'auto-compaction-retention': '100'},
  {'auto-compaction-mode': 'daily', 'auto-compaction-retention': '1'},
  {'feature-gates': 'InitialCorruptCheck=true'},
  {'feature-gates': 'LeaseCheckpointPersist=true'},
  {'log-level': 'warn', 'initial-cluster-state': 'existing'},
  {'listen-metrics-urls': 'http://SPARE'},
  {'listen-metrics-urls': 'http://CLIENT'},
  {'listen-client-urls': 'http://SPARE', 'advertise-client-urls': 'http://SPARE'},
  {'listen-client-urls': 'http://CLIENT,https://SPARE'},
  {'listen-peer-urls': 'http://PEER,https://SPARE', 'peer-auto-tls': 'true'},
  {'wal-dir': 'DIR-wal'},
  {'listen-peer-urls': 'https://PEER', 'initial-advertise-peer-urls': 'https://PEER', 'peer-auto-tls': 'true'},
];

async function takesWrite(address, patienceMs) {
  const body = JSON.stringify({key: btoa('k'), value: btoa('v'.repeat(5000))});
  for (const end = Date.now() + patienceMs; Date.now() < end; await sleep(100)) {
    const options = {method: 'POST', body, signal: AbortSignal.timeout(2000)};
    if ((await fetch(`http://${address}/v3/kv/put`, options).catch(() => undefined))?.ok) return true;
  }
  return false;
}

test.runIf(folder !== undefined).each(sampled(CHANGES, 2))('%j', async (change) => {
  using cwd = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-change-'));
  const {ports, release: free} = await reservePorts(9);
  onTestFinished(free);
  const members = [0, 1, 2].map((at) => {
    const [CLIENT, PEER, SPARE] = ports.slice(3 * at).map((port) => `127.0.0.1:${port}`);
    return {name: `m${at}`, CLIENT, PEER, SPARE, DIR: join(cwd.path, `m${at}`)};
  });
  const cluster = members.map(({name, PEER}) => `${name}=http://${PEER}`).join();
  const wordsOf = (member, flags) =>
    Object.entries({name: member.name, 'data-dir': 'DIR', 'initial-cluster': cluster, ...OLD, ...flags}).map(
      ([name, value]) => `--${name}=${value.replace(/^DIR|CLIENT|PEER|SPARE/g, (key) => member[key])}`,
    );

  for (const [name, flags] of Object.entries({before: {}, after: change}))
    writeFileSync(
      join(cwd.path, `${name}.sh`),
      members.map((one) => `etcd ${wordsOf(one, flags).join(' ')}\n`).join(''),
    );
  const facts = ['--from', release, '--cluster-history', 'fresh', '--use', 'plain', '--was', 'none', '--jobs', '1'];
  const options = {cwd: cwd.path, env: {...process.env, XDG_CACHE_HOME: cwd.path}, encoding: 'utf8'};
  const gate = spawnSync(PROGRAM, ['upgrade', '--before', 'before.sh', '--config', 'after.sh', ...facts], options);
  expect(gate.status, gate.stdout + gate.stderr).toBeOneOf([0, 1]);

  const start = (member, flags) => {
    const child = spawn(join(folder, 'etcd'), wordsOf(member, flags), {cwd: cwd.path, env: {}, stdio: 'ignore'});
    const ended = once(child, 'exit');
    return () => {
      child.kill('SIGKILL');
      return ended;
    };
  };
  const stops = members.map((member) => start(member, {}));
  try {
    for (const {CLIENT} of members) expect(await takesWrite(CLIENT, PATIENCE_MS)).toBe(true);
    let works = true;
    for (const [at, member] of members.entries()) {
      if (!works) break;
      await stops[at]();
      stops[at] = start(member, change);
      works = await takesWrite(member.CLIENT, gate.status === 0 ? PATIENCE_MS : BROKEN_MS);
    }
    expect(works, gate.stdout).toBe(gate.status === 0);
  } finally {
    await Promise.all(stops.map((stop) => stop()));
  }
});
