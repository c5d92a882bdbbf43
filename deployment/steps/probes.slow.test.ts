import {expect, test} from 'vitest';
import {answerUpgrade} from '../../commands/upgrade/answer.ts';
import {usualIn} from './setting.ts';
import {failureOf} from './walk.ts';

const allowed = {
  members: ['3'],
  past: ['fresh'],
  use: ['plain'],
  writes: ['few'],
  first: ['follower'],
  trouble: ['none'],
};
const setting = usualIn(allowed);

test('with --enable-v2, health checks undo a snapshot, unless the flag goes in the same restart', async () => {
  const upgrade = {route: [{release: '3.5.33'}, {release: '3.6.14'}], by: 'in-place', flags: {'enable-v2': 'true'}};
  const withSnapshot = {...upgrade, route: [{release: '3.5.33', snapshot: true}, {release: '3.6.14'}]};
  expect((await failureOf({...withSnapshot, setting}))?.exit?.message).toContain('disallowed v2 WAL');
  const {problems, recommended} = await answerUpgrade(
    {...upgrade, commandLine: {}},
    {allowed, seeds: 1, onRun: () => undefined},
  );
  expect(problems).toMatchObject([{cause: {ids: ['20809']}, condition: expect.stringContaining('calls /health')}]);
  expect(recommended[0]).toEqual({release: '3.5.33', snapshot: true, endsV2: true});
});

test('a probe of the file fails if the new release lacks its path', async () => {
  const walk = {route: [{release: '3.5.16'}, {release: '3.5.9'}], by: 'in-place', flags: {}, setting};
  expect(await failureOf({...walk, probes: ['/metrics']})).toBeUndefined();
  expect(await failureOf({...walk, probes: ['/livez']})).toMatchObject({rule: 'probe-not-served', stage: 1});
});
