import {expect, test} from 'vitest';
import {conditionKindsIn, conditionsOf} from './conditions.ts';

const fault = (kind, atUs = 1) => ({kind: 'fault', fault: kind, atUs, members: ['m1'], detail: ''});
const STALL = {kind: 'note', atUs: 1, about: {kind: 'function-hit', how: 'stall', name: 'a.F', delayUs: 600_000}};

test.each([
  [[STALL, fault('kill')], {}, true, 'Needs a stall of 600 ms in a.F'],
  [[fault('bad-sectors')], {'3.6:max-wals': '1'}, true, 'Needs a damaged disk and --max-wals=1'],
  [[fault('bad-sectors'), fault('pause'), fault('pause')], {}, false, 'May need a damaged disk or a paused process'],
  [[fault('kill'), fault('partition'), fault('bad-sectors', 9)], {}, true, undefined],
])('%j with %j, minimal: %s', (timeline, flags, isMinimal, text) => {
  expect(conditionsOf(timeline, 5, {flags}, isMinimal)).toBe(text);
});

const LESS_OFTEN = 'Also fails without a stall of 600 ms in a.F, but less often';

test.each([
  [[STALL], [fault('kill')], true, LESS_OFTEN],
  [[STALL], [], false, undefined],
  [[STALL, fault('bad-sectors')], [fault('bad-sectors')], true, `Needs a damaged disk. ${LESS_OFTEN}`],
  // Another stall, or a pause in its place.
  [[STALL], [{...STALL, about: {...STALL.about, name: 'b.G'}}], true, 'Needs a stall of 600 ms in a.F'],
  [[STALL], [fault('pause')], true, 'Needs a stall of 600 ms in a.F'],
])('%j, if %j has failed too, minimal: %s', (timeline, other, isMinimal, text) => {
  const failedUnder = [timeline, other].map(conditionKindsIn);
  expect(conditionsOf(timeline, 5, {flags: {}, failedUnder}, isMinimal)).toBe(text);
});
