import {expect, test} from 'vitest';
import {settingsOfMember} from './member-settings.ts';

test.for(['FastLeaseKeepAlive=false', 'OfTomorrow=true'])('the gate %s does not hide another one', (gate) => {
  const flags = {'feature-gates': `InitialCorruptCheck=true,${gate}`, 'corrupt-check-time': '1s'};
  expect(settingsOfMember('3.7.5', flags)).toMatchObject({initialCorruptCheck: true, corruptCheckMs: 1_000});
});
