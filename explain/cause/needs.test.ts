// The title of a failure names what the run needs: an upgrade, the past of the cluster, flags. Parts that can be removed are not named.

import {expect, test} from 'vitest';
import {stepNote} from '../../history/notes.ts';
import {recordOf} from '../../reports/testing/sample-record.ts';
import {upgradeRecord} from '../../reports/testing/upgrade-record.ts';
import {needsText} from './needs.ts';

const upgraded = upgradeRecord();
const EXIT = {namesReleases: false};

test.each([
  [EXIT, true, ' in an upgrade from 3.5.19 to 3.6.14 if a member was replaced'],
  [{namesReleases: true}, true, ' if a member was replaced'],
  // Some of the steps may have nothing to do with the failure.
  [EXIT, false, ''],
])('%o, needed steps: %s', (title, steps, expected) => {
  expect(needsText(upgraded, {flags: {}, steps}, title)).toBe(expected);
});

test('a downgrade, and the most particular step', () => {
  const start = (atUs: number, release: string) => ({kind: 'start' as const, atUs, member: 'm1', release});
  const steps = (['remove', 'add', 'promote'] as const).map((kind) => stepNote(5, 'm4', {kind, member: 'm4'}));
  const record = recordOf({
    timeline: [start(0, '3.6.14'), ...steps, start(9, '3.5.33')],
  });
  expect(needsText(record, {flags: {}, steps: true}, EXIT)).toBe(
    ' in a downgrade from 3.6.14 to 3.5.33 if a member joined as a learner',
  );
});

test('two builds of one release are neither an upgrade nor a downgrade', () => {
  const timeline = ['3.7.5+build99', '3.7.5'].map((release, atUs) => ({kind: 'start', atUs, member: 'm1', release}));
  expect(needsText(recordOf({timeline}), {flags: {}, steps: true}, EXIT)).toBe(
    ' in a cluster with two builds of 3.7.5',
  );
});

test('flags of all members, and those of one minor', () => {
  const flags = {'snapshot-count': '10', '3.6:max-learners': '2'};
  expect(needsText(recordOf(), {flags, steps: true}, EXIT)).toBe(' with --snapshot-count=10 and --max-learners=2');
});
