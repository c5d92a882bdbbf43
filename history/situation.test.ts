// A situation is stored as data, and the sentences of released records and states give the same data.
import {expect, test} from 'vitest';
import {hasPart, readSituation, situationIn} from './situation.ts';

test.each([
  ['the power cut took place', {kind: 'fault', fault: 'power-off'}],
  ['the fault slow-disk took place', {kind: 'fault', fault: 'slow-disk'}],
  ['the kill followed a received snapshot', {kind: 'fault-after-state', fault: 'kill', state: 'snapshot-received'}],
  ['the fault clog followed leading', {kind: 'fault-after-state', fault: 'clog', state: 'leading'}],
  ['the stall came at wal.(*WAL).cut', {kind: 'fault-at-function', fault: 'stall', function: 'wal.(*WAL).cut'}],
  ['a member installed a snapshot', {kind: 'snapshot-installed'}],
  ['the moon followed the sun', {kind: 'unrecognized', text: 'the moon followed the sun'}],
])('the released sentence "%s"', (sentence, part) => {
  expect(readSituation({situation: [sentence]})).toEqual([part]);
});

test('the data decides, whatever the sentence next to it says', () => {
  const timeline = [{kind: 'fault', fault: 'kill', atUs: 1, members: ['m1'], awaited: {state: 'compacting'}}];
  const reached = [{state: 'compacting', fault: 'kill', kind: 'fault-after-state'}];
  const [part] = readSituation({reached, situation: ['SIGKILL hit a compaction']});
  expect(hasPart(situationIn({timeline}), part)).toBe(true);
});
