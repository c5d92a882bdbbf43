import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, expect, test, vi} from 'vitest';
import {
  findChromium,
  findCurrentBinaries,
  findPostgres,
  findRealBinaries,
  findShared,
  findUnlistedBinary,
} from './outside.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-outside-'));
afterAll(() => rmSync(folder, {recursive: true}));
afterEach(() => vi.restoreAllMocks());
for (const release of ['3.3.25', '3.5.16']) {
  mkdirSync(join(folder, release));
  writeFileSync(join(folder, release, 'etcd'), '');
}
const alone = {
  ETCDSIM_REAL_ETCD: folder,
  ETCDSIM_ORACLES: join(folder, 'absent'),
  PATH: folder,
  ETCDSIM_POSTGRES: folder,
};

test('what is missing is skipped and named', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  expect([...findRealBinaries(alone).keys()]).toEqual(['3.3.25', '3.5.16']);
  expect([findShared('data/raft', alone), findChromium(alone), findPostgres(alone)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(warn.mock.calls.map(([line]) => line.split(';')[0])).toEqual([
    'SKIPPED: tests that need real etcd 3.4.23',
    'SKIPPED: tests that need shared/data/raft',
    'SKIPPED: tests that need Chromium',
    'SKIPPED: tests that need PostgreSQL',
  ]);
});

test('a folder in the place of the oracles makes nothing required', () => {
  vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  expect(findShared('data/raft', {...alone, ETCDSIM_ORACLES: folder})).toBeUndefined();
});

test('with ETCDSIM_REQUIRE_ORACLES, nothing may be missing', () => {
  const environment = {...alone, ETCDSIM_REQUIRE_ORACLES: '1'};
  expect(() => findCurrentBinaries(environment)).toThrow('real etcd 3.6.18; run .ci/install-etcd 3.6.18');
  expect(() => findUnlistedBinary(environment)).toThrow('required and absent: real etcd unlisted');
  expect(() => findRealBinaries(environment)).toThrow('required and absent: real etcd 3.4.23');
  expect(() => findShared('data/raft', environment)).toThrow('required and absent: shared/data/raft');
  expect(() => findChromium(environment)).toThrow('required and absent: Chromium');
  expect(() => findPostgres(environment)).toThrow('required and absent: PostgreSQL');
});

test('what exists is found', () => {
  expect(findShared('3.5.16', {ETCDSIM_ORACLES: folder})).toBe(join(folder, '3.5.16'));
});

test('a quick test that needs more than the clone fails on every machine', () => {
  expect(() => findRealBinaries()).toThrow('move it to a *.long.test.ts file');
});
