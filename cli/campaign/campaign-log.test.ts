// What a campaign prints when it finds a cause.
import {expect, test} from 'vitest';
import {fakeFile, fakeLines, fakeResults} from '../../runs/testing/fake-shards.ts';
import {campaignLog} from './campaign-log.ts';

test('a new cause is printed with its message and with a record that replays', () => {
  const results = fakeResults(['swarm']);
  const {spec} = results.options;
  const [line] = fakeLines(spec, () => ({
    check: 'panic',
    rule: 'member-exited',
    message: 'm1 exited',
    error: 'bad crc',
  }));
  results.add({...line, folder: 'runs/swarm-1'});
  const report = results.report(fakeFile(spec));
  const lines = [];
  campaignLog(
    '.',
    () => 5,
    (one) => lines.push(one),
  ).cause(report.causes[0], report);
  expect(lines).toEqual([
    '00:05  FOUND  A member exited: bad crc',
    '            availability · Not yet explained · swarm seed 1',
    '            etcdsim replay runs/swarm-1/run.json',
  ]);
  expect(report.causes[0].explain).toBe('etcdsim explain runs/swarm-1/run.json');
});
