// The notes about two releases: regressions, changes and the minimum patch.
import {expect, test} from 'vitest';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {flagNamed} from '../../server-core/release/flags.ts';
import {idsOf, isOn} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {releasesOf} from '../../server-core/release/released.ts';
import {releaseNotes} from './release-notes.ts';

const regressions = (from, to, facts = {}) => releaseNotes([from, to], {}, facts).regressions;
const changes = (from, to, flags = {}, facts = {}) => releaseNotes([from, to], flags, facts).changes;
const names = (...args) => changes(...args).map(({name}) => name);

test.each([
  ['3.6.8', '3.6.9', '21516', '3.6.10'],
  ['3.5.27', '3.5.28', '21516', '3.5.29'],
  ['3.5.27', '3.6.8', '21815', '3.6.12'],
  ['3.4.19', '3.4.20', '14355', '3.4.21'],
  ['3.4.45', '3.5.2', '13766', '3.5.3'],
  ['3.4.45', '3.5.16', '19557', '3.5.20'],
  ['3.5.15', '3.5.16', '19405', '3.5.19'],
  ['3.5.15', '3.5.33', '22376', undefined],
  ['3.6.14', '3.5.21', '20418', '3.5.28'],
])('%s -> %s brings bug %s, which %s fixes', (from, to, id, fixedIn) => {
  const found = regressions(from, to).filter((one) => one.id === id);
  expect(found.map((one) => one.fixedIn)).toEqual([fixedIn]);
});

test('bugs that the cluster has already, or cannot meet, are no regressions', () => {
  expect(regressions('3.5.33', '3.6.14')).toEqual([]);
  expect(regressions('3.6.14', '3.7.1').map(({id}) => id)).toEqual(['22171']);
  expect(regressions('3.5.28', '3.6.9').map(({id}) => id)).not.toContain('21516');
  const down = regressions('3.6.4', '3.5.21').map(({id}) => id);
  expect(down).toContain('20221-progress');
  expect(down.filter((id) => id === '20221' || id === '518')).toEqual([]);
  expect(regressions('3.6.8', '3.6.9', {hasAuth: false})).toEqual([]);
});

test('every bug of the ledger that a patch of 3.4 to 3.7 brings is named', () => {
  const {client: _client, ...parts} = LEDGER;
  const bugs = Object.values(parts)
    .flatMap(Object.values)
    .filter(({bugIn, notice}) => bugIn !== undefined && notice === undefined);
  const hops = ['3.4', '3.5', '3.6', '3.7'].flatMap((minor) =>
    releasesOf(minor).flatMap((to, i, all) => (i === 0 ? [] : [[all[i - 1], to]])),
  );
  const missing = hops.flatMap(([from, to]) => {
    const brought = bugs.filter((bug) => isOn(bug, to) && !isOn(bug, from));
    const named = brought.length === 0 ? [] : regressions(from, to).map(({id}) => id);
    return brought.filter((bug) => !idsOf(bug).some((id) => named.includes(id))).map(({ids}) => `${to}: ${ids}`);
  });
  expect(missing).toEqual([]);
  expect(KNOWN_BUGS.get('21516').releases).toBe(LEDGER.auth.hidesListsFromUsers.bugIn);
});

test.each([
  ['3.3.25', '3.4.23', 'servesV2OnRequest', 'enable-v2'],
  ['3.4.45', '3.5.33', 'usesFreelistMap', 'experimental-backend-bbolt-freelist-type'],
  ['3.4.45', '3.5.33', 'enablesPreVote', 'pre-vote'],
  ['3.5.33', '3.6.14', 'snapshotsRarely', 'snapshot-count'],
])('%s -> %s changes the default of %s, except with --%s', (from, to, name, flag) => {
  expect(names(from, to)).toContain(name);
  expect(names(from, to, {[flag]: 'any'})).not.toContain(name);
});

test('a change has the words of its direction, and is omitted if the facts exclude it', () => {
  const text = (from, to) => changes(from, to).find(({name}) => name === 'snapshotsRarely').text;
  expect([text('3.5.33', '3.6.14'), text('3.6.14', '3.5.33')]).toEqual([
    expect.stringContaining('from 100,000 to 10,000'),
    expect.stringContaining('from 10,000 to 100,000'),
  ]);
  expect(names('3.3.25', '3.4.23', {}, {v2KeyCount: 0})).not.toContain('servesV2OnRequest');
  expect(names('3.6.8', '3.6.9')).toContain('guardsOtherCalls');
  expect(names('3.6.8', '3.6.9', {}, {hasAuth: false})).toEqual([]);
});

test('the flags in notices exist', () => {
  const flags = Object.values(LEDGER)
    .flatMap(Object.values)
    .flatMap(({notice}) => notice?.unlessSet ?? []);
  expect(flags).toContain('pre-vote');
  expect(flags.filter((name) => flagNamed(name) === undefined)).toEqual([]);
});

test.each([
  [['3.5.21', '3.6.14'], [['3.5.32', false]]],
  [
    ['3.5.21', '3.5.33', '3.6.5', '3.7.1'],
    [
      ['3.5.32', true],
      ['3.6.11', false],
    ],
  ],
  [['3.7.1', '3.6.5'], []],
  [['3.6.5', '3.6.6'], []],
])('the minimum patches of %j', (releases, expected) => {
  expect(releaseNotes(releases, {}).minimumPatches.map(({minimum, isMet}) => [minimum, isMet])).toEqual(expected);
});

test('a move that loses a fix for security or data names the release that has it', () => {
  const lost = (...route) => releaseNotes(route, {}).regressions.filter(({id}) => id.startsWith('23'));
  expect(lost('3.6.18', '3.7.4')).toMatchObject([
    {id: '23013', fixedIn: '3.7.5'},
    {id: '23098', fixedIn: '3.7.5'},
  ]);
  expect(lost('3.4.20', '3.5.16')).toEqual([]);
});
