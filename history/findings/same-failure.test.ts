// Which findings are the same failure, at both levels.
import {expect, test} from 'vitest';
import {type Identity, isAlike, signatureOf, symptomOf} from './same-failure.ts';

const of = (check: string, rule: Identity['rule'], rest: Partial<Identity> = {}): Identity => ({
  check,
  rule,
  message: '',
  ...rest,
});
const exit = (error: string) => of('panic', 'member-exited', {error});
const assertion = (message: string) => of('expectation', 'case-failed', {message});
const STALE = of('linearizability', 'stale-read');
const AUDIT = of('audit', 'audit-wrong-value', {expectation: 'count'});

test.each<[what: string, a: Identity, b: Identity, isSignature: boolean, isSymptom: boolean]>([
  ['another wording', STALE, {...STALE, message: 'other words'}, true, true],
  [
    'an exit with other numbers and keys',
    exit('tocommit(12) of m3 (put k0=1 (x))'),
    exit('tocommit(7) of m1 (put a=5 (y))'),
    true,
    true,
  ],
  ['an exit with another error', exit('tocommit(12) is out of range'), exit('no space left'), false, false],
  ['wrong data that another check notices', STALE, of('durability', 'write-lost-at-end'), false, true],
  ['a lease that ends too early', STALE, of('linearizability', 'lease-keys-deleted-early'), false, false],
  ['wrong data of the v2 API', of('v2-api', 'v2-old-value'), of('v2-api', 'v2-key-missing'), false, true],
  ['a watch of the v2 API', of('v2-api', 'v2-old-value'), of('v2-api', 'v2-event-too-old'), false, false],
  ['one guarantee of watches', of('watch-reliable', 'event-missed'), of('watch-reliable', 'put-skipped'), false, true],
  ['another expectation of an audit', AUDIT, {...AUDIT, expectation: 'order'}, false, false],
  [
    'an assertion with other values',
    assertion('expected 2 (a.case.ts:4)'),
    assertion('expected 5 (a.case.ts:4)'),
    true,
    true,
  ],
  [
    'an assertion in another line',
    assertion('expected 2 (a.case.ts:14)'),
    assertion('expected 2 (a.case.ts:19)'),
    false,
    false,
  ],
])('%s', (_what, a, b, isSignature, isSymptom) => {
  expect([signatureOf(a) === signatureOf(b), symptomOf(a) === symptomOf(b), isAlike(a, b)]).toEqual([
    isSignature,
    isSymptom,
    isSymptom,
  ]);
});

test('what an old record does not say can be anything', () => {
  expect(isAlike({...AUDIT, expectation: undefined}, AUDIT)).toBe(true);
  expect(isAlike(of('audit', 'unrecognized'), AUDIT)).toBe(true);
  expect(isAlike(of('audit', 'unrecognized'), STALE)).toBe(false);
});
