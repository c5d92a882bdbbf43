// Which pairs of situations a record has, and that campaigns count each once.

import {expect, test} from 'vitest';
import {runResultOf} from '../../commands/campaign/queue/work.ts';
import {noteOf} from '../../history/notes.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {lineOf} from '../output/result-line.ts';
import {fakeResults} from '../testing/fake-shards.ts';
import {pairsOf} from './pairs.ts';
import {runJob} from './run-job.ts';

const S = 1_000_000;
const start = (atUs: number, member: string, release = '3.5.33'): TimelineEvent => ({
  kind: 'start',
  atUs,
  member,
  release,
});
const leads = (atUs: number, member: string): TimelineEvent => ({kind: 'role', atUs, member, role: 'leader', term: 2});
const installs = (atUs: number, member: string) => noteOf(atUs, member, {kind: 'snapshot-installed', index: 9});
const pairs = (events: TimelineEvent[], more = {}) =>
  pairsOf({
    members: ['m1', 'm2'],
    timeline: [start(0, 'm1'), start(0, 'm2'), ...events],
    operations: [],
    statistics: {marks: {}},
    ...more,
  });

test('a pair is of one member, in order, and within five seconds', () => {
  expect(pairs([installs(S, 'm1'), leads(2 * S, 'm1')])).toEqual(['received a snapshot, then became the leader']);
  expect(pairs([installs(S, 'm1'), leads(2 * S, 'm2')])).toEqual([]);
  expect(pairs([installs(S, 'm1'), leads(7 * S, 'm1')])).toEqual([]);
  expect(pairs([leads(S, 'm1'), start(2 * S, 'm2', '3.6.14'), installs(3 * S, 'm2')])).toEqual([
    'became the leader, then sent a snapshot',
    'changed its release, then received a snapshot',
  ]);
});

test('changes of the cluster concern each member, and marks show pairs that no record has', () => {
  expect(pairs([start(2 * S, 'm2')], {compactions: [{revision: 5, atUs: S}]})).toEqual(['compaction, then restarted']);
  const marks = {'watch: stream full, compaction not reported yet': 3, 'wal: segment cut': 1};
  expect(pairs([], {statistics: {marks}})).toEqual(['full watch stream, then compaction']);
});

test('run and campaign count the same pairs, also if lines omit those that are stored', async () => {
  const result = await runJob({scenario: 'chain-races', seed: 1, overrides: [], twice: false, wantRecord: false});
  const {pairs: all = []} = result;
  expect(all).toContain('defragmented, then became the leader');
  const ofRun = fakeResults(['chain-races']).tally;
  const ofCampaign = fakeResults(['chain-races']).tally;
  const lines = [all.slice(5), all.slice(0, 5)].map((stored) => runResultOf(result, undefined, new Set(stored)).line);
  expect(lines[0]?.pairs).toEqual(all.slice(0, 5));
  for (const line of lines) {
    ofCampaign.add(line);
    ofRun.add(lineOf(result), {result});
  }
  expect([ofRun.pairs.size, ofCampaign.pairs.size]).toEqual([all.length, all.length]);
});
