// The parts of the search that need no cluster: which settings are run, and how problems are ordered.

import {expect, test} from 'vitest';
import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import {stageIn} from '../../deployment/steps/route.ts';
import type {Setting} from '../../deployment/steps/setting.ts';
import {allSettings, bundled, PROPERTIES, PROPERTY_NAMES, usualIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {NEWEST_35, NEWEST_36, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import type {Cause} from './explore.ts';
import {explore} from './explore.ts';
import {fitting} from './fitting.ts';
import {Runs} from './runs.ts';
import {solve} from './solve.ts';

const routeOf = (path: string) => path.split(' ').map((release) => ({release}));
const upgradeOf = (path: string): Upgrade => ({route: routeOf(path), by: 'in-place', flags: {}});

test('each setting is in one bundle, whose run has all of its unusual values', () => {
  const [all, usual] = [allSettings({}), usualIn({})];
  const bundles = bundled(all, usual);
  expect(bundles.length).toBeLessThan(all.length * 0.8);
  expect(bundles.flatMap(({parts}) => parts.map((part) => all.indexOf(part))).sort()).toEqual([...all.keys()].sort());
  for (const {parts, whole} of bundles)
    for (const part of parts)
      for (const name of PROPERTY_NAMES) if (part[name] !== usual[name]) expect(whole[name]).toBe(part[name]);
});

/** Runs that end as `errorOf` says, on every route. */
function runsWith(errorOf: (setting: Setting) => string | undefined): Runs {
  const runs = new Runs({allowed: {}, seeds: 1, onRun: () => undefined});
  runs.failureOf = async (_upgrade, setting) => {
    const error = errorOf(setting);
    if (error === undefined) return undefined;
    const exit = error === 'exit' ? {exit: {release: NEWEST_36, message: error}} : {};
    return {stage: 1, done: 0, check: 'cluster-life', rule: 'step-rejected', error, message: error, ...exit} as const;
  };
  return runs;
}

const UPGRADE = upgradeOf(`${NEWEST_35} ${NEWEST_36}`);
const conditionsOf = (causes: readonly Cause[]) =>
  causes.map(({ways}) => ways.map(({conditions}) => conditions.join()));

test.each([
  [{past: 'restored', trouble: 'kill'}],
  [{use: 'leases', trouble: 'back'}],
  [{members: '5', past: 'forced-new'}],
  [{past: 'moved-member', first: 'leader'}],
  [{past: 'replaced-member', use: 'health', trouble: 'kill'}],
])('a problem in a shared run is found with its own conditions: %j', async (needed) => {
  const has = (setting: Setting) => Object.entries(needed).every(([name, value]) => setting[name as 'past'] === value);
  const {causes} = await explore(
    UPGRADE,
    runsWith((setting) => (has(setting) ? 'no' : undefined)),
  );
  expect(conditionsOf(causes)).toEqual([[Object.keys(needed).join()]]);
});

test.each([
  [['19557'], {ids: ['19557'], isProven: true}],
  [[], {ids: [], isProven: false}],
])('a known bug whose fix helps is named only if it has acted: %j', async (acted, expected) => {
  const runs = runsWith(() => 'exit');
  const {failureOf} = runs;
  runs.failureOf = async (upgrade, setting, options) =>
    options?.fixes?.includes('19557') ? undefined : {...(await failureOf(upgrade, setting)), acted};
  expect((await explore(upgradeOf(`3.5.19 ${NEWEST_36}`), runs)).causes).toMatchObject([expected]);
});

test('a problem of the usual cluster comes before a worse one that has a condition', async () => {
  const runs = runsWith(({trouble}) => (trouble === 'join' ? 'exit' : 'rejected'));
  const {problems} = await solve(UPGRADE, (await explore(UPGRADE, runs)).causes, runs);
  expect(problems.map(({condition}) => condition)).toEqual([undefined, expect.stringContaining('a member is added')]);
});

test('a problem that another one hides is named, too, and one route has both workarounds', async () => {
  const runs = new Runs({allowed: {}, seeds: 1, onRun: () => undefined});
  const exit = (stage: number, error: string) =>
    ({
      stage,
      done: 0,
      check: 'panic',
      rule: 'member-exited',
      error,
      message: error,
      exit: {release: '', message: error},
    }) as const;
  runs.failureOf = async ({route}, {writes}) => {
    if (!route.some(({release}) => release === NEWEST_35)) return exit(1, 'too many learners');
    const {snapshot, again} = route.at(-2) ?? {};
    return snapshot || (again && writes !== 'many-before') ? undefined : exit(route.length - 1, 'cannot parse');
  };
  const upgrade = upgradeOf(`3.5.16 ${NEWEST_36} ${NEWEST_37}`);
  const {problems, route} = await solve(upgrade, (await explore(upgrade, runs)).causes, runs);
  expect(problems.map(({cause: {ways}, foundOn}) => [ways[0].failure.stage, foundOn?.length])).toEqual([
    [1, undefined],
    [2, 4],
  ]);
  expect(route).toEqual([
    ...routeOf(`3.5.16 ${NEWEST_35}`),
    {release: NEWEST_36, snapshot: true},
    {release: NEWEST_37},
  ]);
});

test('a stage of a changed route belongs to the move of the same minor', () => {
  const [route, changed] = [
    routeOf(`3.5.16 3.6.3 ${NEWEST_37}`),
    routeOf(`3.5.16 ${NEWEST_35} ${NEWEST_36} ${NEWEST_37}`),
  ];
  expect(changed.map((_, stage) => stageIn(route, changed, stage))).toEqual([0, 0, 1, 2]);
});

const factsOf = (stored: readonly boolean[], more: Partial<ClusterFacts> = {}): ClusterFacts => ({
  sources: ['snapshot'],
  cannotShow: [],
  members: stored.map((isStoredAsLearner, i) => ({
    id: `${i}`,
    name: `m${i}`,
    isLearner: false,
    isStoredAsLearner,
    peerUrls: [],
    clientUrls: [],
  })),
  ...more,
});

test('facts rule out settings, but not those that the user chose', () => {
  const narrow = (path: string, facts: ClusterFacts, chosen = {}) => fitting(chosen, {...upgradeOf(path), facts});
  const stale = narrow(`3.5.16 ${NEWEST_36}`, factsOf([false, true, true], {hasAuth: false}));
  expect(usualIn(stale)).toMatchObject({members: '3', past: 'promoted-learner'});
  expect([stale.members, stale.use]).toEqual([['3'], ['plain', 'health', 'auth-status', 'leases']]);
  expect(narrow(`3.5.16 ${NEWEST_36}`, factsOf([false]), {members: ['5']}).members).toEqual(['5']);
  expect(narrow(`3.5.16 ${NEWEST_36}`, factsOf([false])).past).not.toContain('promoted-learner');
  // These do not show whether a member was promoted, or a removed one matters, too.
  expect(narrow(`${NEWEST_35} ${NEWEST_36}`, factsOf([false])).past).toEqual(PROPERTIES.past);
  expect(narrow(`3.5.16 ${NEWEST_36}`, factsOf([false], {sources: ['endpoints']})).past).toEqual(PROPERTIES.past);
  expect(narrow('3.5.16 3.6.3', factsOf([false])).past).toEqual(PROPERTIES.past);
});
