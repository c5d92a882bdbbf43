// Records of the formats 1 and 2 get the typed fields that a new record has.
import {expect, test} from 'vitest';
import {noteOf, stepNote} from '../notes.ts';
import {failpointSettings, partitionSettings} from '../timeline.ts';
import {typedTimeline} from './timeline.ts';

const note = (text: string) => ({kind: 'note' as const, atUs: 1, member: 'm1', text});
const fault = (name: string, settings) => ({kind: 'fault' as const, atUs: 1, fault: name, members: [], ...settings});

test('steps of the plan, steps inside them, and other notes', () => {
  const steps = [
    {kind: 'start', member: 'leader', refused: 'no', atUs: 1},
    {kind: 'spend-revisions', count: 4},
  ];
  const timeline = [
    'started a compaction',
    'start leader',
    'within the step: move-leader to m2',
    'within the step: traffic: pause',
    'within the step: add m4 (3.5.16, learner)',
    'within the step: kill m1',
    'installed a snapshot at index 7',
    'fault without effect: kill found no leader',
    'spend 4 revisions',
    'start of something else',
  ].map(note);
  expect(typedTimeline({plan: {steps}, timeline})).toEqual([
    timeline[0],
    stepNote(1, 'm1', {kind: 'start', member: 'leader'}),
    stepNote(1, 'm1', {kind: 'move-leader', to: 'm2'}, true),
    stepNote(1, 'm1', {kind: 'traffic', flow: 'pause'}, true),
    stepNote(1, 'm1', {kind: 'add', member: 'm4', release: '3.5.16', learner: true}, true),
    stepNote(1, 'm1', {kind: 'kill', member: 'm1'}, true),
    noteOf(1, 'm1', {kind: 'snapshot-installed', index: 7}),
    noteOf(1, 'm1', {kind: 'idle-fault', reason: 'kill found no leader'}),
    stepNote(1, 'm1', {kind: 'spend-revisions', count: 4}),
    timeline[9],
  ]);
});

test('failpoints, partitions and exits', () => {
  const exit = {kind: 'stop', atUs: 2, member: 'm1', how: 'panic', message: 'apply loop: panic: boom'} as const;
  const timeline = [
    fault('failpoint', {detail: 'delay at raftBeforeSave, hit 3'}),
    fault('partition', {detail: 'isolate, clients too'}),
    exit,
  ];
  expect(typedTimeline({plan: {}, timeline})).toEqual([
    fault('failpoint', failpointSettings({name: 'raftBeforeSave', how: 'delay', afterHits: 3})),
    fault('partition', partitionSettings({shape: 'isolate', clientsToo: true})),
    {...exit, lastWords: 'boom'},
  ]);
});

test('the steps of a case come from its journal, once; entries that are none are skipped', () => {
  const plan = {journal: [null, {atUs: 1}, {atUs: 5, input: {do: 'signal', member: 'm2', signal: 'SIGSTOP'}}]};
  const timeline = typedTimeline({plan, timeline: []});
  expect(timeline).toEqual([stepNote(5, 'm2', {kind: 'pause', member: 'm2'})]);
  expect(typedTimeline({plan, timeline})).toEqual(timeline);
});
