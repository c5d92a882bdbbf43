// With `--binary previous`, a campaign downloads the minor before its binary from a mirror on loopback, and goes down to it.
import {execFile} from 'node:child_process';
import {readFileSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {expect, onTestFinished, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {startMirror} from '../../deployment/binaries/testing/mirror.ts';
import {newFolder} from '../testing/campaigns.ts';

const binaries = findCurrentBinaries();
const [older, newer] = ['3.6.18', '3.7.5'].map((release) => binaries.get(release));
const ETCDSIM = join(import.meta.dirname, '../../bin/etcdsim');

test.runIf(older && newer)('a downgrade leads to the previous minor', {timeout: 300_000}, async () => {
  const [cwd, mirror] = [newFolder(), await startMirror()];
  onTestFinished(() => rmSync(cwd, {recursive: true, force: true}));
  onTestFinished(() => mirror.close());
  await mirror.publish('3.6.18', {etcd: readFileSync(join(older, 'etcd'))});
  const env = {...process.env, ETCDSIM_MIRROR: mirror.url, XDG_CACHE_HOME: cwd};
  const words = 'campaign rolling-downgrade --members 1 --set faults=[] --seeds 1..1 --jobs 1 --out out'.split(' ');
  const given = ['--binary', 'previous', '--binary', newer];
  const {stderr} = await promisify(execFile)(ETCDSIM, [...words, ...given], {cwd, env});
  expect(stderr).toContain('--binary previous means 3.6.18.');
  const {verdict, releases} = JSON.parse(readFileSync(join(cwd, 'out/results.jsonl'), 'utf8'));
  expect([verdict, releases.toSorted()]).toEqual(['ok', ['3.6.18', '3.7.5']]);
});
