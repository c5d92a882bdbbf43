// library/run/virtual-random.ts: random numbers and bytes inside a simulated case: they depend on the seed alone.
import crypto from 'node:crypto';
import type {Random} from '../../base/random.ts';
import type {VirtualFunctions, VirtualTime} from './time.ts';

const RANGE = 2 ** 32;

function fill<T extends ArrayBufferView>({random}: VirtualTime, view: T): T {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.below(256);
  return view;
}

/** Version 4 of RFC 9562. */
function uuid(time: VirtualTime): string {
  const bytes = fill(time, Buffer.alloc(16));
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

type Done<T> = (error: null, value: T) => void;

/** The value, or a call of `done` with it in the next moment. */
function deliver<T>(time: VirtualTime, value: T, done: Done<T> | undefined): T | undefined {
  if (done === undefined) return value;
  time.after(0, () => done(null, value));
  return undefined;
}

const drawInt = (random: Random, min: number, max: number): number =>
  min + Math.floor((random.below(RANGE) / RANGE) * (max - min));

/** The objects that make random numbers, with their functions inside a case. */
export const randomFunctions = (): readonly (readonly [object, VirtualFunctions])[] => [
  [Math, {random: ({random}) => random.below(RANGE) / RANGE}],
  [globalThis.crypto, {getRandomValues: fill, randomUUID: uuid}],
  [
    crypto,
    {
      getRandomValues: fill,
      randomUUID: uuid,
      randomBytes: (time, size: number, done?: Done<Buffer>) => deliver(time, fill(time, Buffer.alloc(size)), done),
      randomInt: (time, ...given: (number | Done<number>)[]) => {
        const [first = 0, second] = given.filter((one) => typeof one === 'number');
        const done = given.find((one) => typeof one === 'function');
        const [min, max] = second === undefined ? [0, first] : [first, second];
        return deliver(time, drawInt(time.random, min, max), done);
      },
    },
  ],
];
