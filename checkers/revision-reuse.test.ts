// Revisions that are used again after a cluster began again: lost by design, or a finding.
import {describe, expect, test} from 'vitest';
import {stepNote} from '../history/notes.ts';
import {splitByGeneration} from './generations.ts';
import {checkRevisionReuse} from './revision-reuse.ts';

const write = (id, callUs, revision, member = 'm1') => ({
  id,
  client: 0,
  request: {kind: 'put', key: 'a', value: `${id}`},
  callUs,
  returnUs: callUs + 5,
  outcome: {kind: 'ok', response: {kind: 'put', revision, member}},
});

/** m1 answers the revisions 2 to 5, and m2 revision 6. */
const BEFORE = [write(0, 10, 2), write(1, 20, 3), write(2, 30, 4), write(3, 40, 5), write(4, 50, 6, 'm2')];
const stop = (how, atUs = 90) => ({kind: 'stop', atUs, member: 'm1', how});
const step = (atUs, kind) => stepNote(atUs, 'm1', {kind, member: 'm1'});
const FORCE = step(100, 'force-new-cluster');

const reusedIn = (run) => checkRevisionReuse(splitByGeneration(run), run).map(({revision}) => revision);

/** The highest revision that the next cluster must not use again; 0: it may use all. */
function keptTo(timeline, more = {}) {
  const found = [2, 3, 4, 5, 6, 7].flatMap((revision) =>
    reusedIn({
      operations: [...BEFORE, write(5, 200, revision)],
      earlier: [{untilUs: 100}],
      initial: {revision: revision - 1, kvs: []},
      timeline,
      ...more,
    }),
  );
  return Math.max(0, ...found);
}

describe('--force-new-cluster', () => {
  test('keeps all that a member has shown before it shut down', () => {
    expect(keptTo([stop('stop'), FORCE])).toBe(5);
    const snapshots = [{atUs: 80, member: 'm1', hash: {revision: 6}}];
    expect(keptTo([stop('stop'), FORCE], {cluster: {snapshots}})).toBe(6);
  });

  test.each(['kill', 'power-off', 'panic'])('may lose the last two writes of a member after: %s', (how) => {
    expect(keptTo([stop(how), FORCE])).toBe(3);
  });

  test('may lose what a member has not applied again since its crash', () => {
    const start = {kind: 'start', atUs: 70, member: 'm1', release: '3.6.14'};
    expect(keptTo([stop('kill', 60), start, stop('stop'), FORCE])).toBe(0);
  });

  test('may lose anything with a damaged disk, but not with a slow one', () => {
    const fault = (name) => ({kind: 'fault', atUs: 60, untilUs: 70, fault: name, members: ['m1'], detail: ''});
    expect(keptTo([fault('bad-sectors'), stop('stop'), FORCE])).toBe(0);
    expect(keptTo([fault('slow-disk'), stop('stop'), FORCE])).toBe(5);
  });

  test('revisions that were lost by design do not bind the generation after the next', () => {
    const timeline = [stop('kill'), FORCE, step(150, 'snapshot-save'), step(300, 'snapshot-restore')];
    const run = (revision) => ({
      operations: [...BEFORE, write(5, 200, 4), write(6, 400, revision)],
      earlier: [{untilUs: 100}, {untilUs: 300, initial: {revision: 3, kvs: []}}],
      initial: {revision: revision - 1, kvs: []},
      timeline,
    });
    expect([reusedIn(run(4)), reusedIn(run(5))]).toEqual([[4], []]);
  });
});

describe.each(['snapshot-restore', 'restore'])('%s', (kind) => {
  test('after the last write keeps what the member of the snapshot has shown', () => {
    expect(keptTo([step(60, 'snapshot-save'), step(100, kind)])).toBe(5);
  });

  test('of an older snapshot needs --bump-revision', () => {
    expect(keptTo([step(28, 'snapshot-save'), step(100, kind)])).toBe(6);
  });
});

test('a backup of the v2 API, a migration and data that a case has destroyed promise no revision', () => {
  expect(keptTo([stop('stop'), step(100, 'backup-restore')])).toBe(0);
  expect(keptTo([stop('kill'), step(100, 'migrate')])).toBe(0);
  expect(keptTo([stop('stop')])).toBe(0);
});
