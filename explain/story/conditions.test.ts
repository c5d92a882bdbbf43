import {expect, test} from 'vitest';
import {conditionsOf} from './conditions.ts';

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
