// What users stored with a release opens whole, and a record that runs differently never loses its failure.
import {spawnSync} from 'node:child_process';
import {mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {decodeRunRecord} from '../../history/record-text.ts';
import {parseAccepted} from '../../runs/results/accepted-failures.ts';
import {
  etcdsim,
  jsonIn,
  STORED_EXPERIMENT,
  STORED_NAMES,
  STORED_OF_BINARIES,
  STORED_OF_OWN_BUILDS,
  unpackStored,
} from '../testing/stored.ts';

const RECORDS = STORED_NAMES.filter((name) => /run.*\.json$|small\.json$/.test(name));

test('all stored records are tested', () => expect([RECORDS.length, STORED_OF_BINARIES.length]).toEqual([34, 9]));

test.each(RECORDS)('%s is read whole, keeps its verdict, and has a page', async (name) => {
  const at = unpackStored();
  const stored = jsonIn(at(name));
  // Opening adds typed fields, and the steps of a case.
  const opened = decodeRunRecord(readFileSync(at(name), 'utf8'), name);
  expect({...opened, timeline: opened.timeline.slice(0, stored.timeline.length)}).toMatchObject(stored);
  const isFailed = stored.verdict === 'violation';
  expect((await etcdsim('check', at(name))).status).toBe(isFailed ? 1 : 0);
  expect((await etcdsim('known-bugs', 'accept', at(name))).status).toBe(isFailed ? 0 : 2);
  const report = await etcdsim('report', at(name), '--out', at('page.html'));
  expect(report.status).toBe(0);
  expect(readFileSync(at('page.html'), 'utf8')).toContain(stored.digest);
  if (stored.formatVersion === 1) expect(report.stderr).toContain('differs from the recorded one');
});

test.each([...STORED_OF_BINARIES, ...STORED_OF_OWN_BUILDS, STORED_EXPERIMENT.record])(
  '%s is read whole, and keeps its verdict without its binary',
  async (name) => {
    const at = unpackStored();
    const stored = jsonIn(at(name));
    expect(decodeRunRecord(readFileSync(at(name), 'utf8'), name)).toMatchObject(stored);
    expect((await etcdsim('check', at(name))).status).toBe(stored.verdict === 'violation' ? 1 : 0);
  },
);

test('the Go test of 0.6.0 has a page without its binary, and a replay asks for the binary', async () => {
  const at = unpackStored();
  const path = at('0.6.0/stress-run.json');
  expect((await etcdsim('report', path, '--out', at('page.html'))).status).toBe(0);
  expect(readFileSync(at('page.html'), 'utf8')).toContain(jsonIn(path).digest);
  expect(await etcdsim('replay', path)).toMatchObject({status: 2, stderr: expect.stringContaining('sleep.test')});
});

test('a passing record of another version passes, with a notice from each command', async () => {
  const at = unpackStored();
  const path = at('format-1/passing-run.json');
  const notice = expect.stringMatching(/^notice: .*differs from the recorded one: it was recorded by etcdsim 0\.1\.0,/);
  for (const args of [
    ['logs', path],
    ['data-dir', 'export', path, at('m1')],
    ['run', '--plan', path, '--seed', '1'],
  ])
    expect(await etcdsim(...args)).toMatchObject({status: 0, stderr: notice});
  expect(await etcdsim('replay', path, '--until-event', '50')).toMatchObject({status: 3, stderr: notice});
  const {status, stdout} = await etcdsim('replay', path, '--json');
  expect([status, decodeRunRecord(stdout, 'stdout').repeated]).toMatchObject([
    0,
    {reason: 'other-version', recordedDigest: jsonIn(path).digest},
  ]);
});

test('the inputs of a case are sent at their times if their events have changed, with the leases of the new run', async () => {
  const at = unpackStored();
  const stored = jsonIn(at('format-2/case-run.json'));
  for (const entry of stored.plan.journal) entry.event *= 3;
  writeFileSync(at('moved.json'), JSON.stringify({...stored, seed: 2}));
  const {status, stdout, stderr} = await etcdsim('replay', at('moved.json'), '--json');
  expect([status, stderr]).toEqual([0, expect.stringContaining('The recorded inputs were sent at their times')]);
  const put = JSON.parse(stdout).operations.find(({request}) => request.kind === 'put');
  expect(put.outcome.kind).toBe('ok');
  expect(put.request.lease).not.toBe(stored.leases[0].id);
  writeFileSync(at('new.json'), stdout);
  expect(await etcdsim('replay', at('new.json'))).toMatchObject({status: 0, stderr: ''});
});

test('a failed expectation of a case is searched with its file, and is unknown without it', async () => {
  const at = unpackStored();
  const file = at('wrong.case.yaml');
  writeFileSync(file, 'title: wrong\ncluster: {members: 1}\nsteps:\n  - {get: {key: a}, expect: {count: 1}}\n');
  const made = JSON.parse((await etcdsim('run', file, '--json', '--out', at('out'))).stdout);
  writeFileSync(at('old.json'), JSON.stringify({...made, seal: undefined, digest: '0'.repeat(16)}));
  expect(await etcdsim('replay', at('old.json'))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('Seed 1 still has the recorded failure'),
  });
  writeFileSync(file, 'title: another case\nsteps:\n  - put: {key: a, value: b}\n');
  for (const command of [['replay'], ['run'], ['explain'], ['logs'], ['known-bugs', 'cause']]) {
    const {status, stderr} = await etcdsim(...command, at('old.json'));
    expect([command, status, stderr]).toEqual([command, 3, expect.stringContaining('does not show that it is fixed')]);
  }
});

test.each(['format-2', 'format-3'])('the accept file of %s has the lines that its record gives', async (format) => {
  const at = unpackStored();
  const {stdout} = await etcdsim('known-bugs', 'accept', at(`${format}/failing-run.json`), '--hash');
  expect(parseAccepted(readFileSync(at(`${format}/accept.txt`), 'utf8'), 'accept.txt')).toEqual([stdout.trim()]);
});

test('a record of format 2 gets the findings that its run has in format 3', () => {
  const at = unpackStored();
  const [old, typed] = [2, 3].map((format) =>
    decodeRunRecord(readFileSync(at(`format-${format}/failing-run.json`), 'utf8'), 'run.json'),
  );
  expect(old.findings).toEqual(typed.findings);
});

test('stored data directories start with their data', async () => {
  const at = unpackStored();
  mkdirSync(at('data'));
  expect(spawnSync('tar', ['-xf', at('format-1/data-directories.tar'), '-C', at('data')]).status).toBe(0);
  const members = readdirSync(at('data')).map((name) => at(`data/${name}`));
  const {status, stdout} = await etcdsim('data-dir', 'import', ...members, '--json');
  expect([status, members.length, stdout]).toEqual([0, 3, expect.stringContaining('2336483546')]);
});

test('a plan may have its extension in upper case', async () => {
  const at = unpackStored();
  writeFileSync(at('PLAN.JSON'), '{"planVersion": 1,\n"seed": NaN}');
  expect((await etcdsim('run', at('PLAN.JSON'))).stderr).toContain('PLAN.JSON: not JSON: line 2: ');
});
