// The summary of `data-dir inspect` warns about what 3.6 finds in the member list of a database.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {inspectFiles} from '../../server-core/datadir/inspect.ts';
import {summaryLines} from './data-dir-summary.ts';

test.each([
  ['3.5.16', ['Warning: m2 is a voter, but stored as a learner']],
  ['3.5.21', []],
])('a promoted learner on %s', async (release, expected) => {
  let files: Map<string, Uint8Array>;
  await runCase({members: 1, release}, async ({cluster}) => {
    await (await cluster.addMember('m2', {learner: true})).promote();
    await cluster.sleep('1s');
    const [first] = cluster.members;
    files = new Map(first.files.list().map((path) => [path, first.files.read(path)]));
  });
  const warnings = summaryLines(inspectFiles(files, 'data-dir', ''), String).filter((line) =>
    line.startsWith('Warning'),
  );
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});
