// sim/linux/processors/arm64/clock-code.ts: the clock_gettime of vdso.ts. x0 is the clock, and x1 the address of the result.

import {CLOCK} from '../../tracing/clock-page.ts';
import {assemble} from '../assemble.ts';
import {NR} from './abi.ts';
import {
  add,
  and,
  bitsOf,
  compare,
  compareNumber,
  divide,
  JUMP,
  load,
  multiply,
  RETURN,
  SYSTEM_CALL,
  set,
  store,
  subtract,
  subtractNumber,
  ZERO,
} from './encode.ts';
import {LAYOUT} from './layout.ts';

const [WHICH, RESULT, PAGE, TIME, VALUE, SECONDS, CALL] = [0, 1, 2, 3, 4, 5, 8];

const withField = (operation: typeof add, field: number): (readonly number[])[] => [
  load(VALUE, PAGE, field),
  operation(TIME, TIME, VALUE),
];

export const CLOCK_GETTIME: Buffer = assemble(0, [
  set(PAGE, LAYOUT.clockPage),
  load(TIME, PAGE, CLOCK.now),
  ...withField(add, CLOCK.step),
  store(TIME, PAGE, CLOCK.now),
  load(VALUE, PAGE, CLOCK.limit),
  compare(TIME, VALUE),
  {jump: JUMP.ifBelow, to: 'read'},
  set(CALL, NR.clock_gettime),
  SYSTEM_CALL,
  RETURN,
  'read',
  ...withField(and, CLOCK.mask),
  ...withField(add, CLOCK.shown),
  // Less than a step, and 0 if the jitter is 0.
  load(VALUE, PAGE, CLOCK.jitter),
  multiply(VALUE, VALUE, TIME),
  multiply(VALUE, VALUE, VALUE),
  bitsOf(VALUE, VALUE, 56),
  add(TIME, TIME, VALUE),
  {jump: JUMP.ifZero32(WHICH), to: 'wall'},
  ...withField(subtract, CLOCK.lagOfNext),
  store(ZERO, PAGE, CLOCK.lagOfNext),
  {jump: JUMP.always, to: 'split'},
  'wall',
  ...withField(add, CLOCK.wallOffset),
  load(VALUE, PAGE, CLOCK.lag),
  store(VALUE, PAGE, CLOCK.lagOfNext),
  compareNumber(VALUE, 1),
  {jump: JUMP.ifBelowOrEqual, to: 'split'},
  subtractNumber(VALUE, VALUE, 1),
  store(VALUE, PAGE, CLOCK.lag),
  'split',
  set(VALUE, 1_000_000_000),
  divide(SECONDS, TIME, VALUE),
  store(SECONDS, RESULT),
  multiply(VALUE, VALUE, SECONDS),
  subtract(TIME, TIME, VALUE),
  store(TIME, RESULT, 8),
  set(0, 0),
  RETURN,
]);
