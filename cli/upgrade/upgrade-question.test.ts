// What `upgrade` makes of the state that it finds, before any run.
import {expect, test} from 'vitest';
import {filesOf, happen, save} from '../../commands/recover/testing/outages.ts';
import {answerWithoutRuns} from '../../commands/upgrade/answer.ts';
import {verdictOf} from '../../commands/upgrade/document/verdict.ts';
import {stepsIn} from '../../commands/upgrade/plan/plan-of.ts';
import {withConfigs} from '../../commands/upgrade/with-configs.ts';
import {needsRuns, untriedAnswer, withStates} from '../../commands/upgrade/with-states.ts';
import {readConfigs} from '../../deployment/config/read-config.ts';
import {problemsOfTalos} from '../../deployment/config/restart-problems.ts';
import {readScripted} from '../../deployment/examination/testing/scripted-members.ts';
import {questionOf} from './upgrade-question.ts';
import {withExactReleases} from './upgrade-releases.ts';

/** Runs would pass, on the route that `recommend` makes. */
async function ask(typed, {live, configs = [], recommend = (route) => route}) {
  const {given} = withExactReleases({by: 'in-place', ...typed}, configs, [], live);
  const {upgrade, states, way, addedStops} = await questionOf(given, configs, {live, typedTo: typed.to});
  const passed = {
    ...answerWithoutRuns(upgrade),
    safety: 'no-problem-found',
    recommended: recommend(upgrade.route),
    steps: [],
  };
  const isTried = needsRuns(states, way);
  const answer = withStates(isTried ? withConfigs(passed, configs) : untriedAnswer(upgrade, configs, way), states, way);
  const {headline} = verdictOf(answer, {addedStops});
  return {headline, isTried, halfWay: answer.halfWay, hasSteps: stepsIn(answer) !== undefined};
}

const withStatus = (changeOf, options) =>
  readScripted((what, member, usual) => (what === 'Status' ? {...usual, ...changeOf(member)} : usual), options);
const mixed = () => withStatus((member) => (member < 3 ? {version: '3.7.4'} : {}));
const job = () => withStatus(() => ({downgradeInfo: {enabled: true, targetVersion: '3.5.0'}}));
const down = () => withStatus(() => ({}), {down: [2]});
const stuck = () => withStatus((member) => (member === 1 ? {version: '3.7.4'} : {}), {down: [2]});

test.each([
  [
    {to: '3.6.18'},
    mixed,
    'back',
    ['m1', 'm2'],
    /^HALF-WAY.*m1 and m2 have 3.7.4; m3 has 3.6.18. A plain rollback is still/,
  ],
  [{to: '3.7'}, mixed, 'on', ['m3'], /^HALF-WAY.*switch m3 to 3.7.4/],
  [{to: '3.6.18'}, job, 'back', [], /^HALF-WAY. A downgrade job to 3.5 .*cancel the job/],
  [{to: '3.5.16'}, job, 'on', ['m1', 'm2', 'm3'], /^HALF-WAY.*switch m1, m2 and m3 to 3.5.16/],
  [{from: '3.7.4', to: '3.6.18'}, down, 'back', ['m2'], /^HALF-WAY.*switch m2 back to 3.6.18/],
  [{to: '3.6.18'}, stuck, 'back', ['m2', 'm1'], /^HALF-WAY/],
])('half-way, %j has a way (%#)', async (typed, read, way, members, headline) => {
  expect(await ask(typed, {live: await read()})).toEqual({
    headline: expect.stringMatching(headline),
    isTried: way === 'on',
    halfWay: {way, members},
    hasSteps: true,
  });
});

test.each([
  [{to: '3.7.5'}, mixed, /^NOT SAFE.*Finish it with .*--to 3.7.4.*undo it with .*--to 3.6.18/],
  [{to: '3.7.5'}, job, /^NOT SAFE. A downgrade job/],
  [{to: '3.7.4'}, stuck, /^NOT SAFE. m2 does not answer/],
  [{to: '3.6.18'}, down, /^NOT SAFE. m2 does not answer.*give that release as --from/],
])('%j gets no run and no steps (%#)', async (typed, read, headline) => {
  const answer = await ask(typed, {live: await read()});
  expect(answer).toEqual({headline: expect.stringMatching(headline), isTried: false, hasSteps: false});
});

test('there is no way on if the old release needs more work', async () => {
  const recommend = ([first, last]) => [{...first, snapshot: true}, last];
  const answer = await ask({to: '3.7.4'}, {live: await mixed(), recommend});
  expect(answer).toMatchObject({headline: expect.stringContaining('Roll back first'), hasSteps: false});
});

const configsOf = (form, text) => readConfigs([], [{path: 'etcd.yaml', form, text}], {});

test('images show a change, also if a member has the flags of the new release', async () => {
  const service = (name, release, flags) =>
    `  ${name}: {image: "quay.io/coreos/etcd:v${release}", command: "etcd --name=${name} --data-dir=/d ${flags}", volumes: ["./${name}:/d"]}\n`;
  const configs = configsOf(
    'compose',
    `services:\n${service('a', '3.6.18', '--max-learners=2')}${service('b', '3.5.33', '')}`,
  );
  expect(await ask({to: '3.5.33'}, {configs})).toMatchObject({halfWay: {way: 'back', members: ['a']}, hasSteps: true});
});

test('the first line names a stop that etcd needs, and the flags that Talos adds', async () => {
  expect((await ask({from: '3.5.33', to: '3.7.5'}, {})).headline).toMatch(
    /Stop on 3\.6\.\d+ .* direct step was not tried/,
  );
  const configs = configsOf('talos', 'cluster: {etcd: {}}\n');
  expect((await ask({from: '3.6.18', to: '3.7.5'}, {configs})).headline).toMatch(/^NOT SAFE IF your Talos passes/);
  expect(problemsOfTalos(configs, ['3.6.18', '3.5.33'])[0].condition).toContain('--feature-gates');
  expect(problemsOfTalos(configs, ['3.5.33', '3.6.18'])).toEqual([]);
});

test.each([
  ['3.5.2', 'not-safe'],
  ['3.5.16', 'no-problem-found'],
])('a stale term that the runs to %s have missed is %s', (release, safety) => {
  const passed = {safety: 'no-problem-found', upgrade: {}, recommended: [{release: '3.4.23'}, {release}]};
  expect(withStates(passed, [{kind: 'stale-term', severity: 'note'}]).safety).toBe(safety);
});

test('data of a minor release that is not known is read with --from', async () => {
  const saved = {};
  await happen({members: 1, release: '3.7.5'}, async ({cluster, client}) => {
    await client.put('k', 'v');
    await cluster.members[0].stop();
    saved.m1 = filesOf(cluster.members[0]);
  });
  for (const [path, bytes] of saved.m1)
    if (path.endsWith('/db'))
      saved.m1.set(path, Buffer.from(Buffer.from(bytes).toString('latin1').replaceAll('3.7.0', '3.8.0'), 'latin1'));
  const given = {to: '3.8.1', by: 'in-place', dataDir: `${save(saved)}/m1`};
  await expect(questionOf(given, [])).rejects.toThrow('give the release of its members with --from');
  const {upgrade} = await questionOf({...given, from: '3.8.0-alpha.0'}, []);
  expect([upgrade.now, upgrade.data.length]).toEqual(['3.8.0-alpha.0', 1]);
});
