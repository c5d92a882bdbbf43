// Only an event that the same transaction has overwritten is hidden from the checks.
import {expect, test} from 'vitest';
import type {KvStep, Operation, StepResponse} from '../../history/operation.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import {withoutOverwritten} from './changed-twice.ts';
import {checkAlone} from './event-content.ts';

const put: KvStep = {kind: 'put', key: 'a', value: '1'};
const deletion = (key: string): KvStep => ({kind: 'delete-range', key, end: '\0'});

/** The watch receives a put and a deletion of `a` at revisions 5 and 6; the transaction made revision 5, and the request of 6 is not known. */
function judged(success: readonly KvStep[], failure: readonly KvStep[] = []): string[] {
  const responses = success.map(
    ({kind}): StepResponse => (kind === 'put' ? {kind} : {kind: 'delete-range', deleted: 1}),
  );
  const operation: Operation = {
    ...{id: 0, client: 0, callUs: 1, returnUs: 2},
    request: {kind: 'txn', compare: [], success, failure},
    outcome: {kind: 'ok', response: {kind: 'txn', succeeded: true, responses, revision: 5, member: 'm1'}},
  };
  const events = [5, 6].flatMap((modRevision) =>
    (['put', 'delete'] as const).map((type) => ({
      type,
      key: 'a',
      value: '',
      modRevision,
      createRevision: 0,
      version: 0,
    })),
  );
  const watch: WatchLog = {
    ...{id: 0, client: 0, openedUs: 0, endpoint: 'm1', request: {key: 'a', startRevision: 0}},
    entries: [{kind: 'events', atUs: 3, revision: 6, events}],
  };
  const [entry] = withoutOverwritten([watch], [operation])[0]?.entries ?? [];
  return entry?.kind === 'events' ? entry.events.map(({type, modRevision}) => `${type} ${modRevision}`) : [];
}

test('the last change of a key in a transaction is judged', () => {
  expect(judged([put, deletion('a')])).toEqual(['delete 5', 'delete 6']);
  expect(judged([deletion('a'), put])).toEqual(['put 5', 'delete 6']);
});

test('all events are judged if the deletion is of other keys, or in the other branch', () => {
  expect(judged([put, deletion('b')])).toEqual(['put 5', 'delete 5', 'delete 6']);
  expect(judged([put], [deletion('a')])).toEqual(['put 5', 'delete 5', 'delete 6']);
});

const deleted = (modRevision) => ({type: 'delete', key: 'a', value: '', modRevision, createRevision: 0, version: 0});
const created = (modRevision) => ({...deleted(modRevision), type: 'put', createRevision: modRevision, version: 1});

test.each([
  ['created and deleted', [deleted(4), created(5), deleted(5)], []],
  ['deleted and created', [created(4), deleted(5), created(5)], []],
  ['only deleted', [deleted(4), deleted(5)], ['put-skipped']],
  ['only created', [created(4), created(5)], ['deletion-skipped']],
])('a key that is %s in one revision, after an earlier event', (_, events, rules) => {
  const given = {request: {key: 'a'}, entries: [{kind: 'events', atUs: 3, revision: 5, events}]};
  const [watch] = withoutOverwritten([given], []);
  expect([...checkAlone({watch, answers: watch.entries}, new Map())].map(({rule}) => rule)).toEqual(rules);
});
