// The step that marks the end of a WAL as committed, on a member that has run since its copy was examined.
import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';
import {NO_MEMBER} from '../../../base/ids.ts';
import {functionLines} from '../../../deployment/plan/shell/functions.ts';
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
