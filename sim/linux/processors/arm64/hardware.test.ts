// What real arm64 processors and kernels demand, and an emulator forgives.
import {expect, test} from 'vitest';
import {int32s} from '../../calls/abi.ts';
import {CannotSupervise, requireAddressBits} from '../../tracing/native.ts';
import {whyNotExecutable} from './features.ts';
import {decode} from './instructions.ts';
import {LAYOUT} from './layout.ts';

const [LDAXR, COMPARE, STLXR, RET, MOVE] = [0x885ffc65, 0x6b0400bf, 0x881bfc66, 0xd65f03c0, 0xaa0103e0];
const branch = (opcode: number, count: number) => opcode | ((count & 0x7ffff) << 5);
const [IF_NOT_EQUAL, IF_NOT_ZERO, LOAD_LITERAL] = [0x54000001, 0xb500001b, 0x58000000];
const decoded = (...words: number[]) =>
  decode({address: 0x10000, bytes: int32s(...words)})?.map(({at, kind}) => `${at / 4} ${kind}`);

test('an exclusive load, its store and the branch back are one instruction without a breakpoint', () => {
  const swap = [LDAXR, COMPARE, branch(IF_NOT_EQUAL, 3), STLXR, branch(IF_NOT_ZERO, -4)];
  expect(decoded(MOVE, ...swap, RET)).toEqual(['0 other', '1 repeat', '6 leave']);
});

test.each([
  ['has no store', [LDAXR, RET]],
  ['is entered in its middle', [branch(IF_NOT_EQUAL, 2), LDAXR, STLXR, RET]],
])('a function whose exclusive load %s is not decoded', (_, words) => expect(decoded(...words)).toBeUndefined());

test('a constant in the code is no instruction', () => {
  expect(decoded(branch(LOAD_LITERAL, 2), RET, MOVE, RET)).toEqual(['0 other', '1 leave', '2 padding', '3 padding']);
});

test('each fixed address suits pages of 64 kB', () => {
  const near = [0x11000, 2 ** 44 + 0x11000].flatMap((address) =>
    ['selectGuard', 'steadyCode', 'clockPage'].map((page) => LAYOUT.near(address, page)),
  );
  const all = [LAYOUT.vdso, LAYOUT.clockPage, ...near];
  expect(all.filter((address) => address % 65_536 !== 0)).toEqual([]);
  expect(new Set(all).size).toBe(all.length);
});

test.each([
  ['v8.0', 'fp asimd', false],
  ['v8.0,crypto', 'fp asimd', false],
  ['v8.0,lse', 'fp asimd', true],
  ['v9.0', 'fp asimd', true],
  ['v9.0', 'fp asimd atomics', false],
])('GOARM64=%s on a processor with %s is refused: %s', (level, features, isRefused) => {
  const why = whyNotExecutable(Buffer.from(`\nbuild\tGOARM64=${level}\n`), `processor\t: 0\nFeatures\t: ${features}\n`);
  expect(why).toEqual(isRefused ? expect.stringContaining('build it with GOARM64=v8.0') : undefined);
});

test('a kernel with too few bits of addresses is refused', () => {
  const check = (top: string) => () =>
    requireAddressBits(`10000-20000 r-xp 0 0:0 0 /node\n1-${top} rw-p 0 0:0 0   [stack]\n`);
  expect(check('7fe3c5e000')).toThrow(CannotSupervise);
  expect(check('3ffe3c50000')).toThrow('47 bits or more, and this one has 42');
  for (const top of ['7ffc3c5e4000', 'ffffe3c5e000']) expect(check(top)).not.toThrow();
});
