import {expect, it} from 'vitest';
import {Caches} from './caches.ts';
import {Endpoints} from './endpoints.ts';
import {LEASE_KEYS} from './lease-keys.ts';
import {Ordering} from './ordering.ts';

const now = {program: 'clientv3', atUs: 0};

function failuresOf(promise, events) {
  const found = events.flatMap((event) => promise.take(event, now) ?? []);
  return [...found, ...(promise.pending?.(now) ?? [])].map(({rule}) => rule);
}

const begins = (call, client = 1) => ({event: 'ordering', call, client});
const ends = (call, more) => ({event: 'ordered', call, method: '/etcdserverpb.KV/Range', ...more});

it('lets the revisions of ordering go back only between calls that overlap, or between clients', () => {
  const [first, second] = [ends(1, {revision: 5}), ends(2, {revision: 4})];
  expect(failuresOf(new Ordering(), [begins(1), first, begins(2), second])).toEqual(['ordering-went-back']);
  expect(failuresOf(new Ordering(), [begins(1), begins(2), first, second])).toEqual([]);
  expect(failuresOf(new Ordering(), [begins(1), first, begins(2, 2), second])).toEqual([]);
});

it('lets ordering give up only when it can have asked every endpoint', () => {
  const after = (attemptCount) => [begins(1), ends(1, {gaveUp: {attemptCount, endpointCount: 3}})];
  expect(failuresOf(new Ordering(), after(2))).toEqual(['ordering-gave-up']);
  expect(failuresOf(new Ordering(), after(3))).toEqual([]);
});

it('expects an open resolver to catch up with List', () => {
  const shows = (source, id) => ({event: 'endpoints', source, id, endpoints: [{address: 'a'}]});
  const behind = [{event: 'following', source: 'resolver', id: 1}, shows('List', 0)];
  expect(failuresOf(new Endpoints(), behind)).toEqual(['endpoints-not-updated']);
  expect(failuresOf(new Endpoints(), [...behind, shows('resolver', 1)])).toEqual([]);
  expect(failuresOf(new Endpoints(), [...behind, {event: 'followed', id: 1}])).toEqual([]);
});

it('expects a cache to be ready in the end', () => {
  const cache = (isReady) => ({event: 'cache', id: 1, isReady});
  expect(failuresOf(new Caches(), [cache(true), cache(false)])).toEqual(['cache-not-ready']);
  expect(failuresOf(new Caches(), [cache(false), cache(true)])).toEqual([]);
});

it('expects the keys of a lease that the member has sent, in any order', () => {
  const member = {asked: true, keys: ['a', 'k0']};
  const got = (application) => failuresOf(LEASE_KEYS, [{event: 'lease-keys', lease: '7', member, application}]);
  expect(got({asked: true, keys: ['k0', 'a']})).toEqual([]);
  expect(got({asked: true, keys: ['a', 'kk0']})).toEqual(['lease-keys-wrong']);
  expect(got({...member, asked: false})).toEqual(['lease-keys-wrong']);
});
