// cluster/protocol/generator/arbitraries.ts: the small parts of requests. Value pools are small, so that operations affect each
// other.
import * as fc from 'fast-check';
import type {Binding, Caller, CallOp, Op, Reference} from './call-sequence.ts';
import type {Plain} from './codec.ts';

/**
 * Features of the cluster under comparison: a plan must not use a missing feature, because that could crash the server.
 */
export interface Features {
  readonly memberCount: number;
  /** Learners exist (3.4). Before, the flag is ignored and a voter is added. */
  readonly learners: boolean;
  /** A role without a name is rejected (3.4); before, the server crashes. */
  readonly refusesEmptyRole: boolean;
  /**
   * A transaction with an empty operation, or one that the release does not support, is rejected (3.2.1); before, the
   * server crashes.
   */
  readonly refusesEmptyOps: boolean;
  /** A user without a name is rejected (3.1); before, the server crashes. */
  readonly refusesEmptyUser: boolean;
  /** Servers may choose lease ids. If they do, hashes of the store differ between any two clusters. */
  readonly drawnIds: boolean;
  /** Values of a megabyte and more may be written at any time. With a small quota, only one group does so. */
  readonly largeValues: boolean;
  /** The servers compact at times that they choose. Plans then omit some requests about older revisions: see EXCLUSIONS. */
  readonly compactsItself: boolean;
}

/** One of several, with weights. */
export function odds<T>(...choices: readonly (readonly [number, fc.Arbitrary<T>])[]): fc.Arbitrary<T> {
  return fc.oneof(...choices.map(([weight, arbitrary]) => ({weight, arbitrary})));
}

export const one = <T extends Plain>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);

/** References are plain data for the codec; their type only helps when writing them. */
export const reference = (value: Reference): Plain => value as unknown as Plain;

export const slot = (count: number): fc.Arbitrary<number> => fc.noBias(fc.integer({min: 0, max: count - 1}));

export const memberOf = ({memberCount}: Features): fc.Arbitrary<number> => slot(memberCount);

/** Mostly root (if authentication is enabled), sometimes a user with fewer permissions, or none. */
export const caller: fc.Arbitrary<Caller> = odds<Caller>(
  [80, fc.constant('auto')],
  [9, fc.constant('alice')],
  [4, fc.constant('bob')],
  [2, fc.constant('nobody')],
  [1, fc.constant('forged')],
  [1, fc.constant('stale')],
);

const COMMON_KEYS = ['a', 'b', 'c', 'd', 'k0', 'k1', 'k2', 'k3', 'k4'];
const RARE_KEYS = ['ab', 'a\0', '\0', '\xff', '\xff\xff', '\0\0', 'n5', 'k', 'k'.repeat(300), 'Ä', ' '];

export const key: fc.Arbitrary<string> = odds(
  [60, fc.constantFrom(...COMMON_KEYS)],
  [10, fc.constantFrom(...RARE_KEYS)],
  [1, fc.constant('')],
);

/** The end of a range: none, everything above, a prefix's end, or any key (also one below the beginning). */
export const rangeEnd: fc.Arbitrary<string> = odds(
  [10, fc.constant('')],
  [5, fc.constantFrom('\0', 'l', 'b', 'o', 'e')],
  [2, key],
);

export const value: fc.Arbitrary<Plain> = odds<Plain>(
  [40, fc.constantFrom<Plain>('v0', 'v1', 'v2', '10', '9')],
  [5, fc.constantFrom<Plain>('', '\0', 'x\xff\x80y', 'a longer value with some words in it')],
  [2, fc.constant(reference({$: 'repeat', text: 'z', count: 5_000}))],
);

/** Numbers of 64 bits at the limits of Go, and one that JavaScript cannot represent. */
export const extreme = one<Plain>('9223372036854775807', '-9223372036854775808', '9007199254740993');

export const lease: fc.Arbitrary<Plain> = odds<Plain>(
  [20, slot(6).map((index) => reference({$: 'lease', slot: index}))],
  [1, odds<Plain>([2, fc.constantFrom<Plain>(424242, -5)], [1, extreme])],
);

const near = (from: 'head' | 'compacted', min: number, max: number): fc.Arbitrary<Plain> =>
  fc.noBias(fc.integer({min, max})).map((plus) => reference({$: 'rev', from, plus}));

/** A revision: mostly a readable one, sometimes compacted, in the future, or absent. */
export const revision: fc.Arbitrary<Plain> = odds<Plain>(
  [20, near('head', -12, 0)],
  [3, near('compacted', -1, 2)],
  [2, near('head', 1, 3)],
  [1, odds<Plain>([2, fc.constantFrom<Plain>(-1, 1)], [1, extreme])],
);

/** Revisions just before and after the oldest available one. */
export const pastRevision: fc.Arbitrary<Plain> = odds<Plain>([10, near('head', -12, 0)], [2, near('compacted', -1, 1)]);
export const nextRevision: fc.Arbitrary<Plain> = near('head', 1, 4);

/** Present with a probability of 1 in N; present values shrink to absence. */
function absentOr(oneIn: number, arbitrary: fc.Arbitrary<Plain>): fc.Arbitrary<Plain | undefined> {
  const absent = {weight: oneIn - 1, arbitrary: fc.constant<Plain | undefined>(undefined)};
  return fc.oneof({withCrossShrink: true}, absent, {weight: 1, arbitrary});
}

/** Absent fields leave no trace in a request. */
export function compact(fields: Readonly<Record<string, Plain | undefined>>): Plain {
  return Object.fromEntries(Object.entries(fields).filter((entry): entry is [string, Plain] => entry[1] !== undefined));
}

/** A message with optional fields, each present with a probability of 1 in N. */
export function message(
  always: Readonly<Record<string, fc.Arbitrary<Plain>>>,
  options: Readonly<Record<string, readonly [number, fc.Arbitrary<Plain>]>> = {},
): fc.Arbitrary<Plain> {
  const optional = Object.fromEntries(
    Object.entries(options).map(([name, [oneIn, arbitrary]]) => [name, absentOr(oneIn, arbitrary)]),
  );
  return fc.record({...always, ...optional}).map((drawn) => compact(drawn as Record<string, Plain | undefined>));
}

/** A unary call to any member by any caller. */
export function call(
  features: Features,
  rpc: string,
  request: fc.Arbitrary<Plain>,
  {bind, as = caller}: {readonly bind?: Binding; readonly as?: fc.Arbitrary<Caller>} = {},
): fc.Arbitrary<Op> {
  return fc
    .record({member: memberOf(features), as, request})
    .map((drawn): Op => ({op: 'call', rpc, ...drawn, ...(bind === undefined ? {} : {bind})}));
}

/** A call without random parts. */
export function fixedCall(
  rpc: string,
  request: Plain,
  options: Partial<Pick<CallOp, 'as' | 'bind' | 'member'>> = {},
): CallOp {
  return {op: 'call', rpc, member: 0, as: 'auto', request, ...options};
}
