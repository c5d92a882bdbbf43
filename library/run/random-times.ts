// library/run/random-times.ts: something that a case does again and again next to its own steps.
import type {Random} from '../../base/random.ts';
import type {Traffic} from '../api/cluster.ts';
import type {CaseTime} from './time.ts';
import type {TrafficMode} from './traffic.ts';

/** `everyUs`: the mean time between two calls of `act`. */
export function atRandomTimes(time: CaseTime, random: Random, everyUs: number, act: () => void): Traffic {
  let mode: TrafficMode = 'draw';
  let cancel = (): void => undefined;
  const next = (): void => {
    cancel = time.after(random.between(1, 2 * everyUs), () => {
      if (mode === 'draw') act();
      if (mode !== 'stop') next();
    });
  };
  next();
  const set = (now: TrafficMode) => () => {
    mode = now;
    if (now === 'stop') cancel();
  };
  return {pause: set('pause'), resume: set('draw'), stop: set('stop')};
}
