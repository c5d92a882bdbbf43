// An incomplete fix is never shown as good.

import {expect, test} from 'vitest';
import {fixRows} from './fixes.ts';

const whole = {name: '#1', title: 'a bug', severity: 'data'};
const incomplete = {...whole, remainsAs: 'stale-read'};

test.each([
  [[whole, incomplete], 'good warn'],
  [[whole, whole, whole, whole], 'good good good good'],
  [[whole, whole, whole, whole, incomplete], 'good good good warn'],
])('the tones of the rows, case %#', (fixes, tones) => {
  expect(fixRows(fixes).map(({tone}) => tone)).toEqual(tones.split(' '));
});
