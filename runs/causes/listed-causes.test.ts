import {expect, test} from 'vitest';
import {planOf} from '../../scenarios/run-scenario.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {NO_STATE} from '../state/state.ts';
import {attributeAll, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {CampaignCauses} from './campaign-causes.ts';
import {listedBlame, listedCauses} from './listed-causes.ts';

const OF_CLIENT = {name: 'stale-read-clientv3'};
const OF_CACHE = {name: 'stale-read-clientv3.in-cache'};

function causesOf(change, listed, finding) {
  const spec = fakeSpec({
    id: 'tonight',
    past: {change, build: {sha256: 'ab'.repeat(32), version: '3.4.20'}, earlier: []},
  });
  const seen = Object.fromEntries(listed.filter(({isResolved}) => !isResolved).map(({name}) => [name, 1]));
  const state = {
    causes: listed.map((one) => ({...one, formerNames: [], trials: []})),
    builds: [],
    nights: [{id: 'last', causes: seen, resolved: []}],
  };
  const causes = new CampaignCauses({out: 'out', spec, program: 'etcdsim', state, accepted: new AcceptedFailures()});
  for (const line of fakeLines(spec, (seed) => (seed === 1 ? finding : undefined))) causes.add(line);
  return causes;
}

test.each([
  ['none', [OF_CACHE]],
  ['located', []],
  ['unknown', []],
])('with the change "%s", the experiment of a failure knows %j', (change, wanted) => {
  const listed = [OF_CACHE, {...OF_CLIENT, isResolved: true}, {name: 'stale-read'}, {name: 'stale-read-grpc-proxy'}];
  expect(causesOf(change, listed, {...STALE, program: 'clientv3'}).take(60).listed).toEqual(wanted);
});

test.each([
  ['none', '22418'],
  ['located', undefined],
])('with the change "%s", a listed cause has the number %s before any run', (change, wanted) => {
  const causes = causesOf(change, [{name: 'stale-read', publicBug: '22418'}], STALE);
  attributeAll(causes, {cure: undefined, certainty: 'unknown'});
  expect(causes.found.causes.map(({publicBug}) => publicBug)).toEqual([wanted]);
});

test.each([
  [true, [OF_CACHE]],
  [false, []],
])('with takesTurns %s, the second failure of a package knows %j', (takesTurns, wanted) => {
  const spec = fakeSpec({limits: {takesTurns}});
  const causes = new CampaignCauses({
    out: 'out',
    spec,
    program: 'etcdsim',
    state: NO_STATE,
    accepted: new AcceptedFailures(),
  });
  const [first, second] = fakeLines(spec, () => ({...STALE, program: 'clientv3'}));
  causes.add(first);
  attributeAll(causes, {cure: undefined, certainty: 'unknown', package: 'cache'});
  causes.add(second);
  expect(causes.take(60, {explains: false}).listed).toEqual(wanted);
});

test('a listed cause names only a run with its package and its trigger', () => {
  const drawn = {...planOf('healthy', {seed: 1}), faults: [{kind: 'kill'}]};
  const through = (flags) => ({...drawn, through: {program: 'clientv3', flags}});
  const [plain, cached] = [through({}), through({package: 'cache'})];
  expect(listedBlame(plain, [OF_CLIENT])).toEqual({});
  expect(listedBlame(cached, [OF_CLIENT, {...OF_CACHE, trigger: 'kill'}])).toEqual({package: 'cache'});
  expect(listedBlame(cached, [OF_CLIENT])).toBeUndefined();
  expect(listedBlame(plain, [OF_CACHE])).toBeUndefined();
  expect(listedBlame(cached, [{...OF_CACHE, trigger: 'partition'}])).toBeUndefined();
});

test('a cause stays listed through nights that do not see it, until it is resolved or the build changes', () => {
  const night = (id, build, seen, resolved = []) => ({id, date: '2000-01-01', builds: [build], causes: seen, resolved});
  const nights = [
    night('1', 'older', {'of-older-build': 1}),
    night('2', 'same', {rare: 1, resolved: 1}),
    night('3', 'same', {frequent: 9}, ['resolved']),
  ];
  const causes = ['of-older-build', 'rare', 'resolved', 'frequent'].map((name) => ({name}));
  const spec = fakeSpec({id: 'tonight', past: {change: 'none'}});
  expect(listedCauses({state: {causes, nights}, spec}).map(({name}) => name)).toEqual(['rare', 'frequent']);
});
