// Plain async code over virtual time: same order every time, real time kept out.
import {setTimeout as realSleep} from 'node:timers/promises';
import {expect, test} from 'vitest';
import {sleepUs} from '../../base/env/fiber.ts';
import {World} from '../../sim/world.ts';
import {ForeignCall} from './errors.ts';
import {CaseStuck, Turns} from './turns.ts';

const MINUTE_US = 60_000_000;

/** A world in which something happens every 100 us. */
function ticking(limitUs = 10 * MINUTE_US) {
  const world = new World({seed: 1});
  world.addMachine('m').start('ticker', function* (env) {
    for (;;) yield* sleepUs(env.clock, 100);
  });
  return {world, turns: new Turns(world.kernel, limitUs)};
}

test('sleeps end at their exact time, in order', async () => {
  const {world, turns} = ticking();
  const log: string[] = [];
  const sleeper = async (name: string, us: number) => {
    await turns.sleep(us);
    log.push(`${name}@${world.nowUs}`);
  };
  await Promise.all([sleeper('late', 5_000), sleeper('early', 1_234), sleeper('second', 1_234)]);
  expect(log).toEqual(['early@1234', 'second@1234', 'late@5000']);
});

test('waiting leaves no trace in the world', async () => {
  const quiet = ticking();
  quiet.world.runUntil(10_000);
  const busy = ticking();
  for (let i = 0; i < 10; i++) await busy.turns.sleep(1_000);
  await busy.turns.until(() => false, 0);
  expect(busy.world.digest()).toBe(quiet.world.digest());
});

test('a condition is seen after the event that makes it true', async () => {
  const {world, turns} = ticking();
  expect(await turns.until(() => world.nowUs > 3_000, MINUTE_US)).toBe(true);
  expect(world.nowUs).toBeLessThan(3_200);
  expect(await turns.until(() => false, 500)).toBe(false);
});

test('a real await alone stops virtual time', async () => {
  const {world, turns} = ticking();
  await turns.sleep(1_000);
  await realSleep(20);
  expect(world.nowUs).toBe(1_000);
  await turns.sleep(1_000);
  expect(world.nowUs).toBe(2_000);
});

test('a call from a real timer while time passes is rejected, with the way to do it', async () => {
  const {turns} = ticking();
  let isOver = false;
  const loop = (async () => {
    while (!isOver) await turns.sleep(1_000);
  })();
  await realSleep(20);
  expect(() => turns.defer()).toThrow(ForeignCall);
  expect(() => turns.defer()).toThrow(/cluster\.real/);
  isOver = true;
  await loop;
});

test('inside real() time stands still, also next to a running loop', async () => {
  const {world, turns} = ticking();
  let isOver = false;
  const loop = (async () => {
    while (!isOver) await turns.sleep(1_000);
  })();
  await turns.sleep(5_000);
  const times = await turns.real(async () => {
    const before = world.nowUs;
    await realSleep(20);
    return [before, world.nowUs];
  });
  expect(times[1]).toBe(times[0]);
  await turns.sleep(1_000);
  isOver = true;
  await loop;
});

test('a case that waits for nothing, or for too long, fails with the reason', async () => {
  const world = new World({seed: 1});
  await expect(new Turns(world.kernel, MINUTE_US).defer().promise).rejects.toThrow(CaseStuck);
  const {turns} = ticking(MINUTE_US / 60);
  await expect(turns.until(() => false, MINUTE_US)).rejects.toThrow(/more than 1 s of virtual time/);
});
