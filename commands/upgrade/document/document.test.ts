// The text of answers without a failed run: the verdict, what was read, and the limits.

import {expect, test} from 'vitest';
import {fileOf} from '../../../deployment/config/form-of.ts';
import {configsOf} from '../../../deployment/config/read-config.ts';
import {alternatives} from '../../../deployment/steps/route.ts';
import {PROPERTIES} from '../../../deployment/steps/setting.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {upgradeLines} from '../answer-text.ts';
import {completeAnswer} from '../complete-answer.ts';
import {planOf} from '../plan/plan-of.ts';
import {answerDocument} from './answer-document.ts';
import {verdictOf} from './verdict.ts';

const member = (name, more = {}) => ({id: name, name, isLearner: false, peerUrls: [], clientUrls: [], ...more});
const FACTS = {
  sources: ['data-dir'],
  members: [member('cp2', {isStoredAsLearner: true}), member('cp1')],
  clusterVersion: '3.5.0',
  databaseBytes: 1024 ** 3,
  hasAuth: true,
  alarms: [],
  v2KeyCount: 0,
  entriesSinceSnapshot: 1960,
  cannotShow: ['release', 'flags'],
};

async function answerOf(releases, {facts = undefined, flags = {}, ...more} = {}) {
  const upgrade = {route: releases.map((release) => ({release})), now: releases[0], by: 'in-place', flags, facts};
  const runs = {problems: [], undecided: [], settings: {ok: 1, run: 1}, runCount: 1, allowed: {}};
  return completeAnswer({safety: 'no-problem-found', upgrade, facts, ...runs, ...more});
}

const textOf = (answer, circumstances = {}) =>
  upgradeLines(answerDocument(answer, circumstances))
    .join('\n')
    .replace(/\n {4,}/g, ' ');

test('the first line of a downgrade names the job, and --steps is suggested only without it', async () => {
  const answer = await answerOf(['3.6.4', '3.5.21']);
  expect(textOf(answer).split('\n')[0]).toMatch(/^NO PROBLEM FOUND {2}3.6.4 -> 3.5.21, but only with a downgrade job/);
  expect(textOf(answer)).toContain('Add --steps');
  expect(textOf(answer, {hasPlan: true})).not.toContain('Add --steps');
  expect(textOf(await answerOf(['3.5.33', '3.4.45'])).split('\n')[0]).toContain('--next-cluster-version-compatible');
});

test('regressions and a patch below the minimum are next to the verdict', async () => {
  const [first, second] = textOf(await answerOf(['3.6.8', '3.6.9'])).split('\n\n');
  expect(first).toContain('3.6.10 fixes it');
  expect(second).toContain('only root may list the members and the alarms (etcd #21516');
  const text = textOf(await answerOf(['3.6.5', '3.7.1']));
  expect(text.split('\n\n')[0]).toMatch(/3\.6\.11 or newer before 3\.7.*https:\/\/etcd\.io/);
  expect(text).toContain('3.7.1 does not start with any --experimental* flag');
});

test('what was read follows the verdict', async () => {
  const flags = {'quota-backend-bytes': `${8 * 1024 ** 3}`};
  const [, read] = textOf(await answerOf(['3.5.33', '3.6.14'], {facts: FACTS, flags})).split('\n\n');
  for (const part of [
    'cp1, cp2',
    '1 GiB, 12% of the quota of 8 GiB',
    'authentication on, no alarm, no v2 keys',
    '1,960 entries since the last raft snapshot',
    'cp2 is a voter, but stored as a learner (etcd #19557): no member fails for it on this route',
  ])
    expect(read).toContain(part);
});

test('an input without the log does not show that stored learners are harmless', async () => {
  const facts = {...FACTS, sources: ['snapshot'], cannotShow: ['log', 'v2-store']};
  const text = textOf(await answerOf(['3.5.33', '3.6.14'], {facts}));
  expect(text).toContain('stored as a learner');
  expect(text).not.toContain('no member fails');
  expect(text).toMatch(/not shown +the log and keys of the v2 API/);
});

test('an answer about data says that flags were not tried', async () => {
  const answer = await answerOf(['3.5.33', '3.6.14'], {facts: FACTS});
  expect(textOf({...answer, upgrade: {...answer.upgrade, data: []}})).toMatch(/Not tried: .*your flags/);
});

test('an answer says what the checks of its runs omitted', async () => {
  const answer = await answerOf(['3.5.33', '3.6.14'], {facts: FACTS});
  const leftOut = [{kind: 'check', name: 'history', runCount: 4}] as const;
  expect(textOf(answer)).not.toContain('linearizable');
  expect(textOf({...answer, leftOut})).toContain('Not tried: whether reads of your data are linearizable, ');
});

test('advice is not repeated if longer advice begins with it, and a page gets the parts of the headline', async () => {
  const route = [{release: '3.5.16'}, {release: '3.6.14'}];
  const all = alternatives(route, 1);
  const problems = [true, false].map((isEnough) => ({
    cause: {ids: [], ways: [{failure: {stage: 1}, conditions: [], deciding: {members: ['3']}}]},
    what: 'a member exits',
    workaround: {...all.find(({first}) => first?.isEnough === isEnough), advice: isEnough ? 'Short' : 'Long'},
  }));
  const answer = await answerOf(['3.5.16', '3.6.14'], {problems, safety: 'not-safe'});
  const verdict = verdictOf(answer, {});
  expect(verdict).toMatchObject({headline: 'NOT SAFE. Long.', condition: undefined, summary: 'Long.'});
  expect(JSON.stringify(verdict)).not.toContain('Short');
});

test('what every cluster needs is in the order of the route, and each advice stands once', async () => {
  const problem = (stage, advice, more = {}) => {
    const way = {failure: {stage}, conditions: [], deciding: {members: ['3']}};
    return {cause: {ids: [], ways: [way]}, what: 'a member exits', workaround: {advice}, ...more};
  };
  const problems = [
    problem(1, 'Rename the flags', {flags: {release: '3.7.1', removed: ['--a'], replaced: []}}),
    problem(1, 'Upgrade to 3.5.33 first'),
    problem(2, 'Take snapshots'),
  ];
  const answer = await answerOf(['3.5.16', '3.6.14', '3.7.1'], {problems, safety: 'not-safe'});
  const text = textOf({...answer, upgrade: {...answer.upgrade, data: []}});
  expect(text.split('\n').slice(0, 3)).toEqual([
    'NOT SAFE. Upgrade to 3.5.33 first.',
    '  - Also: Take snapshots.',
    '  - Also: Rename the flags.',
  ]);
  expect(text.match(/Rename the flags|Take snapshots/g)).toHaveLength(2);
});

test('the verdict names a route that has more than the advice says', async () => {
  const route = [{release: '3.5.16'}, {release: '3.5.33'}, {release: '3.6.14'}];
  const way = {failure: {stage: 1}, conditions: []};
  const problems = [{cause: {ids: [], ways: [way]}, what: 'it exits', workaround: {advice: 'Take 3.5.33', route}}];
  const answer = await answerOf(['3.5.16', '3.6.14'], {problems, safety: 'not-safe'});
  const text = (recommended) => textOf({...answer, recommended, upgrade: {...answer.upgrade, data: []}});
  expect(text(route)).not.toContain('The route that passes');
  expect(text(route.with(1, {release: '3.5.33', again: true}))).toContain(
    'The route that passes: 3.5.16 -> 3.5.33 (one more restart) -> 3.6.14',
  );
});

test.each([true, false])('a state is named once; it prevents a verdict: %s', async (preventsVerdict) => {
  const states = [
    {
      kind: 'alarm',
      what: 'The alarm NOSPACE is active',
      advice: 'Disarm it',
      preventsVerdict,
      severity: preventsVerdict ? 'unfit' : 'note',
    },
  ];
  const safety = preventsVerdict ? 'undecided' : 'no-problem-found';
  const text = textOf(await answerOf(['3.6.13', '3.6.14'], {states, safety}));
  expect(text.match(/NOSPACE is active\. Disarm it\./g)).toHaveLength(1);
  expect(text.split('\n\n')[0].includes('NOSPACE')).toBe(preventsVerdict);
});

const problemWith = (advice, more) => ({
  cause: {ids: [], ways: [{failure: {stage: 1}, conditions: [], deciding: {members: ['3']}}]},
  what: 'a member exits',
  workaround: {advice},
  ...more,
});

test('the job of a downgrade comes before other conditions, and the same advice stands once', async () => {
  const problems = ['A', 'B'].map((condition) => problemWith('Wait', {condition}));
  const [verdict] = textOf(await answerOf(['3.6.14', '3.5.33'], {problems, safety: 'not-safe-if'})).split('\n\n');
  expect(verdict).toMatch(/^NOT SAFE IF you only replace the binaries\. It needs a downgrade job/);
  expect(verdict.match(/downgrade job/g)).toHaveLength(1);
  expect(verdict).toContain('Also if A, or if B: Wait.');
});

test('the table of a downgrade says that its rows used the job', async () => {
  const problems = [problemWith('Wait', {cameFrom: '3.4'})];
  const textFor = async (releases) => textOf(await answerOf(releases, {problems, safety: 'not-safe'}));
  expect(await textFor(['3.6.14', '3.5.33'])).toMatch(/fails\n+Each of these downgrades used a downgrade job/);
  expect(await textFor(['3.5.33', '3.6.14'])).not.toContain('Each of these');
});

test('the table of a problem does not count the rejected flags, which its runs did not have', async () => {
  const wayWith = (trouble, conditions) => ({
    failure: {stage: 1},
    setting: {trouble: trouble[0]},
    conditions,
    deciding: {...PROPERTIES, trouble},
  });
  const problems = [
    problemWith('Remove --a', {
      flags: {release: '3.5.33', removed: ['--a'], replaced: []},
      cause: {ids: [], ways: [wayWith(PROPERTIES.trouble, [])]},
    }),
    problemWith('Wait', {condition: 'a member joins', cause: {ids: [], ways: [wayWith(['join'], ['trouble'])]}}),
  ];
  expect(textOf(await answerOf(['3.6.14', '3.5.33'], {problems, safety: 'not-safe'}))).toMatch(
    /nothing else happens +ok/,
  );
});

test('several flags are listed once, and not in the headline', async () => {
  const problems = [problemWith('Remove --a --b', {flags: {release: '3.7.1', removed: ['--a', '--b'], replaced: []}})];
  const text = textOf(await answerOf(['3.6.14', '3.7.1'], {problems, safety: 'not-safe'}));
  expect(text).toMatch(/^NOT SAFE\. Change the flags that 3\.7\.1 rejects/);
  expect(text.match(/--a --b/g)).toHaveLength(1);
});

test('the verdict and the table say which clusters were chosen', async () => {
  const chosen = {members: ['3'], past: ['promoted-learner']};
  const answer = await answerOf(['3.5.16', '3.6.14'], {
    problems: [problemWith('Wait', {})],
    safety: 'not-safe',
    allowed: chosen,
  });
  const [verdict, table] = textOf(answer, {chosen}).split('\n\n');
  expect(verdict).toContain('only for the clusters that were chosen: 3 members; joined as learners.');
  expect(table).toMatch(/3 members, joined as learners +fails/);
});

/** With that state, no run measures the cost. */
const UNMEASURED = [{kind: 'alarm', what: 'an alarm is active', advice: 'Disarm it', preventsVerdict: true}];

test("etcd's guide is applied to the requested route, and each sentence about another one names it", async () => {
  const recommended = ['3.5.21', '3.5.37', '3.6.18'].map((release) => ({release}));
  const answer = await answerOf(['3.5.21', '3.6.9'], {recommended, states: UNMEASURED, safety: 'not-safe'});
  expect(answer.notes).toMatchObject({to: '3.6.9', minimumPatches: [{release: '3.5.21', isMet: false}]});
  expect(answer.recommendedNotes).toMatchObject({to: '3.6.18', minimumPatches: [{isMet: true}]});
  const text = textOf(answer);
  expect(text.split('\n\n')[0]).toContain('3.5.32 or newer before 3.6, not 3.5.21');
  expect(text).toContain("Only the recommended route, 3.5.21 -> 3.5.37 -> 3.6.18, has what etcd's upgrade guide");
  expect(text).toContain('Bugs that 3.6.9 has and 3.5.21 has not');
  const plan = planOf({...answer, states: [], steps: stepsOf(recommended, answer.upgrade)}).join(' ');
  expect(plan.replace(/ +/g, ' ')).toContain(
    'for the recommended route, 3.5.21 -> 3.5.37 -> 3.6.18, and not for 3.5.21 -> 3.6.9',
  );
  expect(plan).toMatch(/Only to restore.*First copy the data directory.*etcdsim recover.*stop_member/s);
});

test('a route that meets one of two demands does not meet the guide', async () => {
  expect(textOf(await answerOf(['3.5.21', '3.6.18', '3.7.5']))).not.toContain("has what etcd's upgrade guide");
});

test.each([
  [1, true],
  [2, true],
  [3, false],
])('the verdict says whether %i members are down during a restart', async (count, isDown) => {
  const answer = await answerOf(['3.6.13', '3.6.14']);
  const upgrade = {...answer.upgrade, size: {counts: [count], source: 'option', notes: []}};
  expect(
    textOf({...answer, upgrade})
      .split('\n\n')[0]
      .includes('is down during each restart'),
  ).toBe(isDown);
});

test('the question for the own data keeps the route, and names the directory of a StatefulSet', async () => {
  const container = {image: 'quay.io/coreos/etcd:v3.5.33', command: ['etcd', '--data-dir=/claim/etcd']};
  const set = {kind: 'StatefulSet', metadata: {name: 'e'}, spec: {template: {spec: {containers: [container]}}}};
  const configs = configsOf([fileOf('set.yaml', JSON.stringify(set))]);
  const answer = await answerOf(['3.5.33', '3.6.14', '3.7.1'], {configs, safety: 'undecided'});
  const text = textOf(answer).replaceAll('\n', ' ');
  expect(text).toMatch(/--from 3.5.33 --via 3.6.14 --to 3.7.1 --config set.yaml --data-dir COPY.* \/claim\/etcd of /);
  expect(text).not.toContain('add --config');
});
