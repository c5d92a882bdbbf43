// Keys of leases disappear when their lease ends: all of them, no others, and not before. Each history is judged with the members' log of
// applied writes, and with nothing but what clients know.

import {describe, expect, test} from 'vitest';
import {SECOND_US} from '../../base/time-units.ts';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {KeyValue, KvRequest, KvStep, Operation, StepResponse} from '../../history/operation.ts';
import {checkRun} from '../check-run.ts';

const LEASE = '0000000000000064';

const grant: LeaseLog = {lease: LEASE, calledUs: 0, ttl: 5, renewals: []};
const put = (key: string, value: string, lease?: string): KvStep => ({
  kind: 'put',
  key,
  value,
  ...(lease === undefined ? {} : {lease}),
});
const revoke: KvStep = {kind: 'lease-revoke', lease: LEASE};
const done: StepResponse = {kind: 'put'};
const pair = (key: string, modRevision: number, lease?: string): KeyValue => ({
  key,
  value: '1',
  createRevision: modRevision,
  modRevision,
  version: 1,
  ...(lease === undefined ? {} : {lease}),
});
const saw = (...kvs: KeyValue[]): StepResponse => ({kind: 'range', kvs, count: kvs.length, more: false});
const all: KvRequest = {kind: 'range', key: 'a', end: 'z'};

type Line = readonly [second: number, request: KvRequest, revision: number, response: StepResponse];

interface Given {
  readonly lines: readonly Line[];
  /** What changed the store, in order. */
  readonly applied: readonly KvStep[];
  readonly leases?: readonly LeaseLog[];
  readonly earlierLeases?: readonly LeaseLog[];
}

/** The checks of all findings, with the log and without. */
function judge({lines, applied, leases = [grant], earlierLeases}: Given): readonly (readonly string[])[] {
  const operations = lines.map(([second, request, revision, response], id): Operation => {
    const callUs = second * SECOND_US;
    const outcome = {kind: 'ok', response: {...response, revision, member: 'm1'}} as const;
    return {id, client: 0, request, callUs, returnUs: callUs + 1000, outcome};
  });
  const checksOf = (log: readonly KvStep[] | undefined) =>
    checkRun({operations, leases, earlierLeases, applied: log}).map(({check}) => check);
  return [checksOf(applied), checksOf(undefined)];
}

const FINE = [[], []];
const BROKEN = [['linearizability'], ['linearizability']];

const attached: Line = [1, put('a', '1', LEASE), 2, done];
const other: Line = [1.5, put('b', '1'), 3, done];

describe('expiry', () => {
  const applied = [put('a', '1', LEASE), put('b', '1'), revoke];

  test('the key of a lease disappears after its TTL', () => {
    expect(judge({lines: [attached, other, [9, all, 4, saw(pair('b', 3))]], applied})).toEqual(FINE);
  });

  test('it does not disappear before', () => {
    expect(judge({lines: [attached, other, [3, all, 4, saw(pair('b', 3))]], applied})).toEqual(BROKEN);
  });

  test('a renewal is a new TTL', () => {
    const renewed = {...grant, renewals: [{sentUs: 4 * SECOND_US, returnUs: 4.1 * SECOND_US, ttl: 5}]};
    const at = (second: number) =>
      judge({lines: [attached, other, [second, all, 4, saw(pair('b', 3))]], applied, leases: [renewed]});
    expect(at(7)).toEqual(BROKEN);
    expect(at(9)).toEqual(FINE);
  });

  test('a renewal that came too late proves nothing', () => {
    const late = {...grant, renewals: [{sentUs: 5.5 * SECOND_US, returnUs: 5.6 * SECOND_US, ttl: 5}]};
    expect(judge({lines: [attached, other, [7, all, 4, saw(pair('b', 3))]], applied, leases: [late]})).toEqual(FINE);
  });

  test('a key without a lease stays', () => {
    expect(judge({lines: [attached, other, [9, all, 4, saw()]], applied})).toEqual(BROKEN);
    expect(judge({lines: [attached, other, [9, all, 4, saw(pair('a', 2, LEASE))]], applied})).toEqual(BROKEN);
  });

  test('all keys of the lease disappear at one revision', () => {
    const second: Line = [1.5, put('b', '1', LEASE), 3, done];
    const both = [put('a', '1', LEASE), put('b', '1', LEASE), revoke];
    expect(judge({lines: [attached, second, [9, all, 4, saw()]], applied: both})).toEqual(FINE);
    expect(judge({lines: [attached, second, [9, all, 4, saw(pair('b', 3, LEASE))]], applied: both})).toEqual(BROKEN);
  });

  test('a lease ends once', () => {
    const again: Line = [9, put('a', '1', LEASE), 5, done];
    const lines: Line[] = [attached, other, [8, all, 4, saw(pair('b', 3))], again, [20, all, 6, saw(pair('b', 3))]];
    const twice = [...applied, put('a', '1', LEASE), revoke];
    expect(judge({lines, applied: twice})[1]).toEqual(['linearizability']);
    expect(judge({lines, applied: twice, leases: [grant, {...grant, calledUs: 8.5 * SECOND_US}]})).toEqual(FINE);
  });
});

describe('revocation', () => {
  const revoked = (second: number, revision: number): Line => [second, revoke, revision, {kind: 'lease-revoke'}];
  const applied = [put('a', '1', LEASE), put('b', '1'), revoke];

  test('deletes the keys of the lease, at any time', () => {
    expect(judge({lines: [attached, other, revoked(2, 4), [3, all, 4, saw(pair('b', 3))]], applied})).toEqual(FINE);
  });

  test('none of them survives', () => {
    const lines = [attached, other, revoked(2, 3), [3, all, 3, saw(pair('a', 2, LEASE), pair('b', 3))] as Line];
    expect(judge({lines, applied: applied.slice(0, 2)})).toEqual(BROKEN);
  });

  test('a key that was put again without the lease is no longer attached; one that kept it is', () => {
    const put2 = {...pair('a', 4), createRevision: 2, version: 2};
    const detached: Line = [1.8, put('a', '1'), 4, done];
    const lines = [attached, other, detached, revoked(2, 4), [3, all, 4, saw(put2, pair('b', 3))] as Line];
    expect(judge({lines, applied: [...applied.slice(0, 2), put('a', '1')]})).toEqual(FINE);
    const keeps: KvStep = {kind: 'put', key: 'a', value: '2', ignoreLease: true};
    const kept: Line[] = [attached, other, [1.8, keeps, 4, done], revoked(2, 5), [3, all, 5, saw(pair('b', 3))]];
    expect(judge({lines: kept, applied: [...applied.slice(0, 2), keeps, revoke]})).toEqual(FINE);
  });

  test('afterwards no key can be attached', () => {
    const late: Line = [3, put('c', '1', LEASE), 5, done];
    const found = judge({lines: [attached, other, revoked(2, 4), late], applied: [...applied, put('c', '1', LEASE)]});
    expect(found).toEqual([['lease'], ['lease']]);
    const granted = {...grant, calledUs: 2.5 * SECOND_US};
    const lines: Line[] = [revoked(2, 1), [3, put('c', '1', LEASE), 2, done]];
    expect(judge({lines, applied: [put('c', '1', LEASE)], leases: [granted]})).toEqual(FINE);
  });
});

test('a lease of a backup that gets its first key after the restore can end before its id is granted again', () => {
  const lines = [
    [1, put('a', '1', LEASE), 2, done],
    [9, all, 3, saw()],
  ];
  const given = {lines, applied: [put('a', '1', LEASE), revoke], leases: [{...grant, calledUs: 20 * SECOND_US}]};
  expect(judge({...given, earlierLeases: [grant]})).toEqual([[], []]);
  expect(judge(given).map(({length}) => length > 0)).toEqual([true, true]);
});
