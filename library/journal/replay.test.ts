// The one rule for when an input of a journal is due.
import {expect, test} from 'vitest';
import {judgeJournal, RecordedAnswers} from './judge-journal.ts';
import {realRequestsIn} from './real-requests.ts';
import {JournalPlayer} from './replay.ts';

test('an input comes at its time; its number of events only orders it within that microsecond', () => {
  const player = new JournalPlayer({seed: 1});
  const {kernel} = player.port.sim;
  for (const atUs of [10, 20, 20, 30]) player.port.at(atUs, () => undefined);
  player.reach({event: 2, atUs: 20});
  expect([kernel.eventCount, kernel.nowUs]).toEqual([2, 20]);
  player.reach({event: 99, atUs: 25});
  expect([kernel.eventCount, kernel.nowUs]).toEqual([3, 25]);
  expect(player.reach({event: 0, atUs: 40}, 3)).toBe(false);
});

test('a replay does not wait for events that never come', async () => {
  const entries = [{event: 5, atUs: 10, input: {do: 'add-machine', member: 'm1'}, place: 0}];
  expect(realRequestsIn({seed: 1}, entries)).toEqual([]);
  const {journal} = await judgeJournal({seed: 1}, {entries, endUs: 10}, new RecordedAnswers());
  expect(journal[0]).toMatchObject({event: 0, atUs: 10});
});
