import {expect, test} from 'vitest';
import {buildOverride} from '../../history/overrides.ts';
import {fakeSpec} from '../../runs/testing/fake-shards.ts';
import {aimNotes, compareWithLast, openChangeOf} from './nightly-change.ts';

const build = {file: 'etcd', sha256: 'new', version: '3.7.5'};
const change = {changed: ['wal.changed'], since: {sha256: 'old', version: '3.7.4'}, stallLines: ['wal.go:7']};
const targets = [
  {scenario: 'search'},
  {scenario: 'experiments'},
  {scenario: 'swarm'},
  {scenario: 'a.case.ts', takesTurns: true},
];
const AIMED = 'focused on 1 function changed since etcd 3.7.4 (SHA-256 old), with 50 % of the work: wal.changed';

test.each([
  ['stays aimed while experiments are left', 'second', false, AIMED],
  ['is not aimed after their end', 'second', true, 'not focused on a change: the last campaign had the same build'],
  ['is aimed as before if its night runs again', 'first', true, AIMED],
])('the same build %s', (_, id, hasEnded, note) => {
  const spec = fakeSpec({id, targets, overrides: [buildOverride('3.7.5', build)]});
  const tonight = compareWithLast(spec, {build, change});
  const nights = [{id: 'first', aimed: {nextPart: 7, hasEnded, change: 'old..new'}}];
  expect(aimNotes({...spec, nightlyChange: openChangeOf(spec, tonight, {nights})}, tonight)).toEqual([note]);
});
