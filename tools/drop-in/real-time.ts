// tools/drop-in/real-time.ts: runs one member by the real clock. Unlike in a served cluster, time never slips: other processes count the same seconds.
import type {Machine} from '../../sim/machine.ts';
import type {World} from '../../sim/world.ts';
import type {Inject} from './real-connection.ts';

/** Events that are due within the grain of Node's timers are fired early. */
const LEAD_US = 1_000;
/** Time in which the process did not run is treated as a pause from this length on, so that its tickers drop ticks as those of Go do. */
const STALL_US = 100_000;

export function runInRealTime(world: World, machine: Machine): Inject {
  const zeroUs = performance.now() * 1000;
  const nowUs = (): number => Math.floor(performance.now() * 1000 - zeroUs);
  const dueUs = (): number => world.kernel.nextTimeUs() ?? nowUs() + STALL_US;
  const arrived: (() => void)[] = [];
  let timer: NodeJS.Timeout | undefined;
  function turn(): void {
    clearTimeout(timer);
    const isStalled = nowUs() - dueUs() > STALL_US;
    if (isStalled) machine.pause();
    world.runUntil(nowUs());
    if (isStalled) machine.resume();
    for (const act of arrived.splice(0)) act();
    for (const endUs = nowUs() + LEAD_US; dueUs() <= endUs && world.step(); );
    timer = setTimeout(turn, Math.max(1, (dueUs() - nowUs()) / 1000));
  }
  setImmediate(turn);
  return (act) => {
    if (arrived.push(act) === 1) setImmediate(turn);
  };
}
