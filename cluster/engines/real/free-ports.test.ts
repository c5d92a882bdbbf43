// Members get ports that no outgoing connection and no other cluster takes.
import {expect, test} from 'vitest';
import {type ReservedPorts, reservePorts} from './free-ports.ts';

test('clusters get different ports, below those of outgoing connections, also while none of them is used', async () => {
  const reserved: ReservedPorts[] = [];
  try {
    // Drawn independently, 2,560 of 22,768 ports would have about 140 duplicates.
    for (let i = 0; i < 80; i++) reserved.push(await reservePorts(32));
    const ports = reserved.flatMap((one) => one.ports);
    expect(new Set(ports).size).toBe(80 * 32);
    expect(Math.max(...ports)).toBeLessThan(32_768);
  } finally {
    for (const one of reserved) one.release();
  }
});

test('released ports are used again', async () => {
  // There are 355 blocks.
  for (let i = 0; i < 400; i++) {
    const {ports, release} = await reservePorts(1);
    release();
    expect(ports).toHaveLength(1);
  }
});
