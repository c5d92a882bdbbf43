// The answer for a snapshot file joins searches on its database and on pasts that fit it. The searches are replaced by their results.
import {expect, test} from 'vitest';
import {answerFromSnapshot} from './snapshot-answer.ts';

const [UNLUCKY, LUCKY] = [[{files: new Map()}], [{files: new Map()}]];
const data = {members: UNLUCKY, snapshot: {withSavedPromotions: LUCKY}};
const upgrade = {route: [{release: 'from'}, {release: 'to'}], data: UNLUCKY};

/** Each search has a problem unless the route has the release that it needs; `null`: nothing helps. */
function answerIf(needs) {
  return answerFromSnapshot(upgrade, data, {}, async (asked, allowed) => {
    const need = needs[asked.data === UNLUCKY ? 'unlucky' : asked.data === LUCKY ? 'lucky' : 'pasts'];
    const passes = need === undefined || asked.route.some(({release}) => release === need);
    const problems = passes ? [] : [{what: `no ${need}`, cause: {ids: []}}];
    const changed = need === null ? undefined : asked.route.toSpliced(-1, 0, {release: need});
    return {upgrade: asked, allowed, problems, recommended: passes ? asked.route : changed, undecided: [], runCount: 1};
  });
}

const routeOf = ({recommended}) => recommended?.map(({release}) => release).join(' ');

test('a problem that a raft snapshot avoids has that condition', async () => {
  const answer = await answerIf({unlucky: 'patch'});
  expect([answer.safety, routeOf(answer)]).toEqual(['not-safe-if', 'from patch to']);
  expect(answer.problems[0].condition).toContain('no raft snapshot');
  expect((await answerIf({unlucky: 'patch', lucky: 'patch'})).safety).toBe('not-safe');
});

test('a database that passes is not enough, and the route is good for every search', async () => {
  expect((await answerIf({})).safety).toBe('no-problem-found');
  expect(routeOf(await answerIf({pasts: 'log'}))).toBe('from log to');
  expect(routeOf(await answerIf({unlucky: 'patch', pasts: 'log'}))).toBe('from log patch to');
  expect(routeOf(await answerIf({unlucky: 'patch', pasts: null}))).toBeUndefined();
});

test('one bug that two searches find is one problem, with the longer advice and the wider condition', async () => {
  const {problems} = await answerFromSnapshot(upgrade, data, {}, async (asked) => {
    const isEnough = asked.data === undefined;
    const workaround = {advice: isEnough ? 'Short' : 'Long', first: {patches: ['patch'], isEnough}};
    const found = asked.data === LUCKY ? [] : [{what: workaround.advice, cause: {ids: ['1']}, workaround}];
    return {upgrade: asked, problems: found, recommended: asked.route, undecided: [], runCount: 1};
  });
  expect(problems).toMatchObject([{condition: undefined, workaround: {advice: 'Long'}}]);
});
