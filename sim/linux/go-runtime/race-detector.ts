// sim/linux/go-runtime/race-detector.ts: what differs for a program that was built with -race.
// docs/contributors/race-detector.md says why the supervisor does not disturb the detector.
import {PAGE_BYTES} from '../calls/abi.ts';
import {hasRaceDetector} from '../executable/go-build.ts';
import type {GoTable} from '../executable/go-table.ts';
import type {Changes} from '../processors/processor.ts';
import type {LinuxSpec} from '../supervision.ts';
import {MAPPINGS_BASE, RACE_MAPPINGS_BASE} from '../tracing/layout.ts';

/** Other programs keep the address that their stored runs have seen. */
export const mappingsBaseOf = (path: string): number => (hasRaceDetector(path) ? RACE_MAPPINGS_BASE : MAPPINGS_BASE);

/**
 * The detector drops a race whose earlier access has left the history of its goroutine. Here a goroutine runs until it blocks,
 * so far more can happen between the two accesses than on several cores. Go 1.18 takes no higher value.
 */
const LONG_HISTORY = 'history_size=7';

/** The reports must be in the output, with the paths by which a frame is known to be of a library. */
const READABLE = 'log_path=stderr strip_path_prefix=""';

/** A race must neither end etcd, nor change how and when it exits. */
const OF_ETCD = 'halt_on_error=0 exitcode=0 atexit_sleep_ms=0';
const OF_USER = 'exitcode=66';

/** The detector reads its variable from /proc, and not from the stack as Go does. */
export function withRaceSettings(spec: LinuxSpec): LinuxSpec {
  const {path, variables = {}, files = [], isOfUser} = spec;
  if (!hasRaceDetector(path)) return spec;
  const all = {...variables, ...raceVariables(path, variables['GORACE'], isOfUser)};
  const environ = Object.entries(all).map(([name, text]) => `${name}=${text}\0`);
  return {...spec, variables: all, files: new Map([...files, ['/proc/self/environ', Buffer.from(environ.join(''))]])};
}

/** The variable GORACE, if the program needs it. `given`: the user's own. Of two values of a setting, the later one counts. */
export function raceVariables(path: string, given: string | undefined, isOfUser = false): {readonly GORACE?: string} {
  const settings = [LONG_HISTORY, given ?? [], READABLE, isOfUser ? OF_USER : OF_ETCD];
  return hasRaceDetector(path) ? {GORACE: settings.flat().join(' ')} : {};
}

const TIMER_CONTEXTS = 8;

/**
 * To the detector, all timers of a P fire in one goroutine, its context. So whoever gets the tick of a timer comes after all who
 * have set earlier ones, and with our single P, that would hide races which several cores show. Go may fire a timer on any P, so
 * here each gets another context. go: runtime.(*timer).unlockAndRun.
 */
export function separateTimers(table: GoTable): Changes {
  const {layout, runtime} = table.file.processor;
  const run = table.named('runtime.(*timer).unlockAndRun');
  // The timers of a bubble of testing/synctest share a context on any number of cores.
  const hasBubbles = table.named('internal/synctest.Run') !== undefined;
  if (run === undefined || hasBubbles) return {};
  // The test for a context comes before the call that makes one. Later code has tests of the same shape.
  const start = table.named('runtime.racegostart')?.address;
  const call = table
    .instructionsOf(run)
    ?.find(({kind, target = 0}) => kind === 'call' && run.address + target === start);
  if (call === undefined) return {};
  const beginning = {address: run.address, bytes: table.codeOf(run).bytes.subarray(0, call.at)};
  const [code, contexts] = [layout.near(run.address, 'timerCode'), layout.near(run.address, 'timerContexts')];
  const changes = runtime.timerContexts?.(beginning, {code, table: contexts, count: TIMER_CONTEXTS});
  return changes === undefined ? {} : {...changes, memory: [{address: contexts, length: PAGE_BYTES, content: 'zeros'}]};
}
