import {expect, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {featureGatesOf, parseFeatureGates} from './feature-gates.ts';
import {FlagRefusal} from './flag-refusal.ts';
import {checkRelease, isPlayable, isReleased, nearestReleased, newestOf, RELEASED, releasesOf} from './released.ts';
import {NEWEST_35, NEWEST_37} from './testing/newest.ts';

const message = (run: () => unknown): string => {
  try {
    run();
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
  return 'no error';
};

test('each minor has its patches from 0 on, in the order of their days', () => {
  expect(RELEASED.find(({release}) => release === '3.5.16')?.day).toBe('2024-09-10');
  for (const minor of new Set(RELEASED.map((one) => one.minor))) {
    const days = RELEASED.filter((one) => one.minor === minor).map(({day}) => day);
    expect(days).toEqual(days.filter((day) => /^\d{4}-\d\d-\d\d$/.test(day)).toSorted());
  }
});

test('3.0 and later have the v3 API; 2.x is for those who need no more, and 0.x is only listed', () => {
  expect([isPlayable('3.0.0'), isPlayable(NEWEST_37), isPlayable('2.3.8'), isPlayable('3.5.99')]).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect([isReleased('0.4.9'), isReleased('2.3.8'), isReleased('3.99.0')]).toEqual([true, true, false]);
  expect(newestOf('3.3')).toBe('3.3.27');
  expect(releasesOf('9.9')).toEqual([]);
});

test.each([
  ['3.5', NEWEST_35],
  ['v3.5.16', '3.5.16'],
  ['3.5.99', NEWEST_35],
  ['3.5.16-rc.1', '3.5.16'],
  ['3.99.0', newestOf()],
  ['2.3', '2.3.8'],
  ['0.4.6', '0.4.9'],
  ['1.0.0', '3.0.0'],
  ['latest', newestOf()],
])('the nearest to %s is %s', (text, nearest) => {
  expect(nearestReleased(text)).toBe(nearest);
});

test('an unsupported release is rejected with the nearest supported one', () => {
  expect(checkRelease('3.5.16', '--release')).toBe('3.5.16');
  expect(checkRelease('v3.5.16', '--release')).toBe('3.5.16');
  expect(message(() => checkRelease('3.5.99', '--release'))).toBe(
    `--release: this etcdsim has no etcd release '3.5.99'; the nearest is ${NEWEST_35}, and a newer one runs with --binary 3.5.99`,
  );
  expect(message(() => checkRelease('2.3.8', 'plan.json'))).toBe(
    'plan.json: etcd 2.3.8 has no v3 API; the scenarios upgrade-from-2 and rolling-upgrade, and the command upgrade, take it',
  );
  expect(checkRelease('v2.3.8', 'plan.json', 'v2-and-v3')).toBe('2.3.8');
  expect(checkRelease('2.0.13+2819', 'plan.json', 'v2-and-v3')).toBe('2.0.13+2819');
  expect(message(() => checkRelease('2.0.13+1', 'plan.json', 'v2-and-v3'))).toMatch(/there is no known bug 1;/);
  expect(message(() => checkRelease('0.4.8', 'plan.json', 'v2-and-v3'))).toBe(
    'plan.json: of etcd 0.4, only 0.4.9 is supported',
  );
});

test('gates of a release, and how they are set', () => {
  expect(featureGatesOf(NEWEST_35)).toEqual([]);
  expect(featureGatesOf('3.6.0').map(({name}) => name)).not.toContain('PriorityRequest');
  expect(featureGatesOf(NEWEST_37)).toHaveLength(9);
  const settings = parseFeatureGates('3.7.0', 'AllAlpha=true,PriorityRequest=false,FastLeaseKeepAlive=F');
  expect(settings.get('CompactHashCheck')).toBe(true);
  expect(settings.get('PriorityRequest')).toBe(false);
  expect(settings.get('FastLeaseKeepAlive')).toBe(false);
  expect(settings.get('TxnModeWriteWithSharedBuffer')).toBe(true);
});

test.each([
  [
    '3.6.0',
    'Nothing=true',
    {},
    'invalid value "Nothing=true" for flag -feature-gates: unrecognized feature gate: Nothing',
  ],
  [
    '3.6.0',
    'PriorityRequest=true',
    {},
    'invalid value "PriorityRequest=true" for flag -feature-gates: unrecognized feature gate: PriorityRequest',
  ],
  [
    '3.6.0',
    'CompactHashCheck',
    {},
    'invalid value "CompactHashCheck" for flag -feature-gates: missing bool value for CompactHashCheck',
  ],
  [
    '3.6.0',
    'CompactHashCheck=yes',
    {},
    'invalid value "CompactHashCheck=yes" for flag -feature-gates: invalid value of CompactHashCheck=yes, err: strconv.ParseBool: parsing "yes": invalid syntax',
  ],
  [
    '3.6.0',
    'LeaseCheckpointPersist=true',
    {},
    'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint',
  ],
  [
    '3.6.0',
    'CompactHashCheck=true',
    {'experimental-compact-hash-check-enabled': false},
    'cannot specify both flags: --experimental-compact-hash-check-enabled=false and --feature-gates=CompactHashCheck=true at the same time, please just use --feature-gates=CompactHashCheck=true',
  ],
  [
    '3.7.0',
    '',
    {'experimental-initial-corrupt-check': true},
    'flag provided but not defined: -experimental-initial-corrupt-check',
  ],
  ['3.5.16', 'CompactHashCheck=true', {}, 'flag provided but not defined: -feature-gates'],
  [
    '3.5.16',
    '',
    {'experimental-enable-lease-checkpoint-persist': true},
    'setting experimental-enable-lease-checkpoint-persist requires experimental-enable-lease-checkpoint',
  ],
])('%s with --feature-gates=%s and %o is rejected', (release, text, oldFlags, expected) => {
  expect(() => parseFeatureGates(release, text, new Map(Object.entries(oldFlags)))).toThrow(new FlagRefusal(expected));
});

test('an old flag sets its gate where both are known, and stands alone before', () => {
  const flags = new Map([['experimental-initial-corrupt-check', true]]);
  expect(parseFeatureGates('3.6.0', '', flags).get('InitialCorruptCheck')).toBe(true);
  expect(parseFeatureGates('3.5.16', '', flags).get('InitialCorruptCheck')).toBe(true);
});
