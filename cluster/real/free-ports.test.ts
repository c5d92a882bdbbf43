// Members get ports that no outgoing connection takes.
import {expect, test} from 'vitest';
import {freePorts} from './free-ports.ts';

test('ports are different, and below those of outgoing connections', async () => {
  const ports = await freePorts(300);
  expect(new Set(ports).size).toBe(300);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});
