// cluster/clients/outside/testing/odd-requests.ts: requests that can be decoded, and that no client would make: fields and values are drawn without a look at their meaning.
import {fromBytes, toBytes} from '../../../../base/byte-string.ts';
import type {Random} from '../../../../base/random.ts';
import {WireError} from '../../../../base/wire.ts';
import {type Method, RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';

const NUMBERS = [
  0n,
  1n,
  1n,
  2n,
  2n,
  3n,
  4n,
  5n,
  100n,
  2n ** 31n,
  2n ** 53n + 1n,
  2n ** 63n - 1n,
  -1n,
  -2n,
  -(2n ** 63n),
];
const TEXTS = ['', 'a', 'a', 'b', '\0', '\xff\xfe', 'root', '__proto__', 'http://x:1', '3.5', '3.5.0', '/', '%'];

function varint(value: bigint): number[] {
  const rest = BigInt.asUintN(64, value);
  return rest < 128n ? [Number(rest)] : [Number(rest & 127n) | 128, ...varint(rest >> 7n)];
}

function drawField(random: Random, depth: number): number[] {
  const number = 1 + random.below(random.below(2) === 0 ? 3 : 13);
  const kind = random.below(depth < 3 ? 3 : 2);
  if (kind === 0) return [number * 8, ...varint(NUMBERS[random.below(NUMBERS.length)] ?? 0n)];
  const bytes =
    kind === 1
      ? [...toBytes(random.pick(TEXTS))]
      : Array.from({length: random.below(4)}, () => drawField(random, depth + 1)).flat();
  return [number * 8 + 2, ...varint(BigInt(bytes.length)), ...bytes];
}

/** In base64. */
export function drawOddRequest(random: Random, method: Method): string {
  let bytes: number[] = [];
  for (let count = random.below(24); count > 0; count--) {
    const longer = [...bytes, ...drawField(random, 0)];
    try {
      RPCS[method].request.decode(Uint8Array.from(longer));
      bytes = longer;
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
  }
  return btoa(fromBytes(Uint8Array.from(bytes)));
}
