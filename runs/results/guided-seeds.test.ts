import {expect, test} from 'vitest';
import {GuidedSeeds} from './guided-seeds.ts';

test.each([
  [{functions: ['wal.Repair']}, 1],
  [{decisions: [7]}, 1],
  [{}, 0],
])('of two runs that reach %j, the last with something new is number %d', (reached, lastNewRun) => {
  const guide = new GuidedSeeds();
  guide.learn({marks: {}, ...reached});
  guide.learn({marks: {}, ...reached});
  expect(guide.growth).toMatchObject({runs: 2, lastNewRun});
});

test('growth stops when a quarter of the runs reached nothing new, but not in the first 50', () => {
  const guide = new GuidedSeeds();
  const run = (count: number, mark: (index: number) => string) => {
    for (let i = 0; i < count; i++) guide.learn({marks: {[mark(i)]: 1}});
    return guide.growth;
  };
  expect(run(30, () => 'same')).toEqual({
    runs: 30,
    marks: 1,
    situations: 0,
    lastNewRun: 1,
    hasStopped: false,
  });
  expect(run(300, (i) => `new ${i}`)).toMatchObject({marks: 301, lastNewRun: 330, hasStopped: false});
  expect(run(80, () => 'same').hasStopped).toBe(false);
  expect(run(40, () => 'same').hasStopped).toBe(true);
});
