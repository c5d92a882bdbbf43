import {expect, test} from 'vitest';
import {statusResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {StatusWatch} from './status-watch.ts';

function watchOf(appliedIndexes) {
  const watch = new StatusWatch({nowUs: () => 0, recorder: {roles: {reported() {}}}});
  const report = () => {
    for (const [member, raftAppliedIndex] of Object.entries(appliedIndexes))
      watch.note(member, 10, statusResponse.make({raftIndex: 50, raftAppliedIndex}));
    return watch.isCaughtUp(Object.keys(appliedIndexes), 0);
  };
  return {watch, report};
}

test('a snapshot counts as applied, although the status shows it only after the next entry', () => {
  const {watch, report} = watchOf({m1: 50, m2: 7});
  expect(report()).toBe(false);
  watch.installed('m2', 49);
  expect(report()).toBe(false);
  watch.installed('m2', 50);
  expect(report()).toBe(true);
});

test('the snapshot of an earlier process does not count', () => {
  const {watch, report} = watchOf({m1: 50, m2: 7});
  watch.installed('m2', 50);
  watch.forget('m2');
  expect(report()).toBe(false);
});

test('a sparing watch asks again unless the member has applied every entry and logs its role', () => {
  const mayHaveNews = (writtenIndex, isLogged, member = 'm1') => {
    const roles = {reported() {}, isLogged: () => isLogged};
    const watch = new StatusWatch({nowUs: () => 0, recorder: {roles}}, () => writtenIndex);
    watch.note('m1', 10, statusResponse.make({raftIndex: 50, raftAppliedIndex: 50}));
    return watch.mayHaveNews(member);
  };
  expect(mayHaveNews(50, true)).toBe(false);
  expect(mayHaveNews(51, true)).toBe(true);
  expect(mayHaveNews(50, false)).toBe(true);
  expect(mayHaveNews(undefined, true)).toBe(true);
  expect(mayHaveNews(undefined, true, 'm2')).toBe(true);
});
