// `etcdsim bisect` with a record. 3.4.23 does not deliver a compacted deletion (#18089), and 3.5.16 does.
import {globSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {newFolder} from '../testing/campaigns.ts';
import {BAD, BUILD, GOOD, toyEtcd} from '../testing/toy-etcd.ts';

const folder = newFolder();
afterAll(() => rmSync(folder, {recursive: true, force: true}));
const {cwd, commits, etcdsim, checkOut} = toyEtcd(folder);

function recordOf(out, ...words) {
  expect(etcdsim('run', 'plan.json', '--seed', '1', '--no-explain', '--out', out, ...words).status).toBe(1);
  return globSync(`${out}/**/run.json`, {cwd})[0];
}

test('says which releases of the model have the failure in a folder', () => {
  const record = recordOf('model');
  const {status, stdout} = etcdsim('bisect', dirname(record), '--releases', '3.5.14-3.5.17');
  expect([status, stdout]).toEqual([0, expect.stringContaining('  fails   3.5.14-3.5.15\n  passes  3.5.16-3.5.17\n')]);
});

test.runIf(isFullSweep)('lets no release pass if the record itself now fails in another way', () => {
  const path = join(cwd, recordOf('stale'));
  const record = JSON.parse(readFileSync(path, 'utf8'));
  const findings = record.findings.map((one) => ({...one, check: 'linearizability', rule: 'not-linearizable'}));
  writeFileSync(path, JSON.stringify({...record, findings, rate: {runCount: 5, failedCount: 5, situation: []}}));
  const {status, stdout, stderr} = etcdsim('bisect', path, '--releases', '3.4.23');
  expect([status, stdout], stderr).toEqual([3, expect.stringContaining('unknown 3.4.23: it fails with only 0 of')]);
});

test.runIf(isFullSweep)('refuses what cannot be answered', () => {
  const record = recordOf('refused');
  for (const [words, message] of [
    [[record, ...BUILD], 'is a failure of the model'],
    [[record, '--git-range', 'a..b'], '--git-range needs --build'],
    [['19557', ...BUILD], '19557 is no record'],
    [['.'], 'has no small.json or run.json'],
  ])
    expect(etcdsim('bisect', ...words)).toMatchObject({status: 2, stderr: expect.stringContaining(message)});
});

describe.runIf(GOOD && BAD)('the failure of a binary', () => {
  let record = '';
  beforeAll(() => {
    record = recordOf('binary', '--binary', BAD);
  });

  test.runIf(isFullSweep)('is traced to its releases and to the commit that has brought it', () => {
    checkOut(commits.merge);
    const {status, stdout} = etcdsim('bisect', record, '--binary', GOOD, '--binary', BAD, ...BUILD);
    expect(stdout).toContain('  fails   3.4.23\n  passes  3.5.16\n');
    expect(stdout).toContain(
      `brought by ${commits.guilty.slice(0, 10)} (pull request 7), "Update the store", which updates x.test/store from v1.0.0 to v1.1.0`,
    );
    expect(status).toBe(0);
  });

  test('is traced to the commit that has fixed it', () => {
    const {status, stdout} = etcdsim('bisect', record, ...BUILD, '--git-range', `${commits.merge}..main`, '--json');
    const bisection = {kind: 'commit', sought: 'fixed', commit: commits.fix, subject: 'Deliver the deletion'};
    expect([status, JSON.parse(stdout)[0].bisection]).toEqual([0, bisection]);
  });

  test.runIf(isFullSweep)('gets no commit if both ends lack it, or one does not build', () => {
    const ended = (text) => ({status: 3, stdout: expect.stringMatching(text)});
    const between = (range) => etcdsim('bisect', record, ...BUILD, '--git-range', range);
    expect(between('v3.5.0..main')).toMatchObject(ended(/no commit is named: both \w+ and \w+ lack the failure/));
    expect(between(`${commits.before}^..${commits.merge}`)).toMatchObject(ended(/no commit is named: \w+ gives no/));
    const unbuilt = etcdsim('bisect', record, '--build', 'false', '--git-range', 'v3.5.0..main');
    expect(unbuilt).toMatchObject({status: 2, stderr: expect.stringMatching(/etcdsim: .*failed with exit code 1/)});
    expect(between('main..v3.5.0')).toMatchObject({status: 2, stderr: expect.stringContaining('older one comes')});
  });
});
