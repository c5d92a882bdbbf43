// The steps that change the files of a member that has run since its copy was examined.
import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../../base/ids.ts';
import {functionLines, readFunctions} from '../../../deployment/plan/shell/functions.ts';
import {restoreFunctions} from '../../../deployment/plan/shell/restore.ts';
import {commitRecordOf} from '../repairs.ts';
import {save} from '../testing/outages.ts';
import {RECOVERY_FUNCTIONS} from './functions.ts';

const wal = {segments: [{file: '0.wal', usedBytes: 8}], hardState: {vote: NO_MEMBER}, crc: 7};
const stateWith = (commit) => commitRecordOf({survey: {wal}, log: {isUsable: true, term: 2, lastTerm: 2}}, commit).hex;

test.runIf(process.platform === 'linux').each([
  [[], [300]],
  [[299], [300]],
  [
    [299, 301],
    [299, 301],
  ],
])('the commit indexes %j after the copy become %j', (later, kept) => {
  const segment = (commits) => `${'01'.repeat(8)}${commits.map(stateWith).join('')}`;
  const files = new Map([['member/wal/0.wal', Buffer.from(segment(later), 'hex')]]);
  const command = `dir=own part=.; commit_wal 0.wal 8 ${stateWith(300)} && cat data/member/wal/0.wal`;
  const script = [...functionLines(RECOVERY_FUNCTIONS, command), command].join('\n');
  expect(execFileSync('bash', ['-c', script], {cwd: save({own: files, data: files}), encoding: 'hex'})).toBe(
    segment(kept),
  );
});

test.runIf(process.platform === 'linux')(
  'a replay sets aside each newer snapshot, also one that the copy lacks',
  () => {
    const snap = (index) => `${'2'.padStart(16, '0')}-${index.toString(16).padStart(16, '0')}.snap`;
    const files = new Map(['db', snap(26), snap(27)].map((name) => [`member/snap/${name}`, Buffer.from('x')]));
    const command = 'set_snaps_aside own old 26 db && ls own/member/snap';
    const functions = {...readFunctions(['basics.sh']), ...restoreFunctions('3.5.16'), ...RECOVERY_FUNCTIONS};
    const script = [...functionLines(functions, command), command].join('\n');
    expect(execFileSync('bash', ['-c', script], {cwd: save({own: files}), encoding: 'utf8'})).toBe(`${snap(26)}\n`);
  },
);
