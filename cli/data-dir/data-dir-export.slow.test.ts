// An exported data directory is valid: it contains the disk of the member, at the end or at a given time, after a kill
// or a power cut.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {readDataFiles} from '../../deployment/files/data-dir-files.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {inspectFiles} from '../../server-core/datadir/inspect.ts';
import {dataDirExportCommand} from './data-dir-export.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcdsim-export-'));
});
afterEach(() => {
  rmSync(folder, {recursive: true});
});

const RECORD = runScenario('healthy', {seed: 3});

interface Given {
  readonly member?: string;
  readonly at?: string;
  readonly crash?: string;
}

let count = 0;

/** Exports, and reads what was written. */
async function exported({member = 'm1', at, crash = 'kill'}: Given) {
  const run = join(folder, 'run.json');
  writeFileSync(run, encodeRunRecord(RECORD));
  const target = join(folder, `d${count++}`);
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  try {
    expect(await dataDirExportCommand(run, target, {member, crash, ...(at === undefined ? {} : {at})})).toBe(0);
  } finally {
    log.mockRestore();
  }
  const {root, files} = readDataFiles(target);
  return {
    paths: [...files.keys()].map((path) => path.slice(target.length + 1)),
    ...inspectFiles(files, 'data-dir', root),
  };
}

test('the end of a run: every acknowledged write is in the log of each member', async () => {
  const revisions = RECORD.operations.map(({outcome}) => (outcome.kind === 'ok' ? outcome.response.revision : 0));
  const newest = Math.max(...revisions);
  for (const member of RECORD.members) {
    const {paths, damages, db, wal} = await exported({member});
    expect(damages).toEqual([]);
    expect(paths).toContain('member/snap/db');
    expect(paths.some((path) => /^member\/wal\/[01]\.tmp$/.test(path))).toBe(true);
    const last = wal?.entries.at(-1)?.entry.index ?? 0;
    expect(last).toBeGreaterThanOrEqual(wal?.hardState.commit ?? 0);
    // The commit index does not wait for an fsync and may be older than the content of the database; the entries must
    // not be.
    expect(last).toBeGreaterThanOrEqual(db?.content.consistentIndex ?? Number.POSITIVE_INFINITY);
    // The database lags by less than a batch, the log does not.
    const behind = last - (db?.content.consistentIndex ?? 0);
    expect((db?.status.revision ?? 0) + behind).toBeGreaterThanOrEqual(newest);
    expect(db?.content.members.map(({name}) => name).sort()).toEqual([...RECORD.members]);
  }
});

test('a time in the run, and a power cut, leave less data; the result is deterministic', async () => {
  const early = await exported({at: '2s'});
  const late = await exported({at: '4s'});
  const cut = await exported({at: '4s', crash: 'power'});
  expect(early.damages).toEqual([]);
  expect(late.wal?.entries.length).toBeGreaterThan(early.wal?.entries.length ?? 0);
  expect(cut.wal?.entries.length).toBeLessThanOrEqual(late.wal?.entries.length ?? 0);
  expect((await exported({at: '4s', crash: 'power'})).db).toEqual({...cut.db, file: expect.any(String)});
  // A power cut may tear the end of the log, which a start repairs; nothing else.
  expect(cut.damages.filter((damage) => damage !== cut.wal?.damage)).toEqual([]);
});

test('a folder that is not empty is rejected before the run is repeated', async () => {
  await expect(dataDirExportCommand(join(folder, 'no-record'), folder, {member: 'm1', crash: 'kill'})).rejects.toThrow(
    'no-record',
  );
  writeFileSync(join(folder, 'x'), '');
  await expect(dataDirExportCommand(join(folder, 'no-record'), folder, {member: 'm1', crash: 'kill'})).rejects.toThrow(
    `${folder} already exists and is not an empty folder`,
  );
});

test('an unknown member and a time after the end of the run are rejected', async () => {
  await expect(exported({member: 'm9'})).rejects.toThrow('--member m9: the run has m1');
  await expect(exported({at: '10h'})).rejects.toThrow('--at: the run ends at');
});
