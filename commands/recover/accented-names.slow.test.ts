// Names of members are UTF-8 in etcd's files, and text in flags and answers.
import {expect, test} from 'vitest';
import {surveyFiles} from '../../server-core/datadir/inspect.ts';
import {storedState} from '../../server-core/datadir/stored-state.ts';
import {answerFor, filesOf, happen} from './testing/outages.ts';

const NAMES = ['köln', 'münchen', '東京'];

test('members with accents are shown by their names, replaced and restored', async () => {
  const had = {};
  await happen({release: '3.5.16'}, async ({cluster, client}) => {
    for (const [at, member] of cluster.members.entries()) {
      await member.stop();
      await member.start({flags: {name: NAMES[at]}});
    }
    await cluster.eventually(() => client.put('a', '1'));
    await cluster.sleep('1s');
    await Promise.all(cluster.members.map((member) => member.stop()));
    Object.assign(had, {a: filesOf(cluster.members[0]), b: filesOf(cluster.members[1])});
  });
  const survey = surveyFiles(had.b, 'data-dir', '');
  expect(storedState(survey).members.map(({name}) => name)).toEqual(expect.arrayContaining(NAMES));
  const answer = await answerFor(had, 'restore-köln');
  const results = Object.fromEntries(answer.recoveries.map(({name, result}) => [name, result]));
  expect(results).toMatchObject({replace: 'works', 'restore-köln': 'works'});
});
