// checkers/processes/hangs.ts: the findings for a member that has not done something in time, with the goroutines that show why.

import type {Goroutine} from '../../base/go-process.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {goroutinesText, handles, placeOf, stuckGoroutines} from './go-stacks.ts';

/** Undefined: they cannot be read. */
type Goroutines = readonly Goroutine[] | undefined;

export function serviceHangs(
  call: {readonly member: string; readonly service: string; readonly rpc: string},
  waitedUs: number,
  goroutines: Goroutines,
): Finding {
  const stack = goroutinesText(stuckGoroutines(goroutines, handles(call.rpc)));
  return finding('service-hangs', {...call, seconds: waitedUs / SECOND_US, stack});
}

/** etcd: HandleInterrupts in pkg/osutil. */
const handlesSignal = ({createdBy}: Goroutine): boolean => createdBy.name.startsWith('osutil.');

export function shutdownHangs(member: string, waitedUs: number, goroutines: Goroutines): Finding {
  const stack = goroutinesText(stuckGoroutines(goroutines, handlesSignal));
  return finding('shutdown-hangs', {member, seconds: waitedUs / SECOND_US, stack});
}

const waitsToLog = (goroutine: Goroutine): boolean =>
  goroutine.stack().some(({name}) => /^zapcore\.\(\*CheckedEntry\)\.Write$|^capnslog\./.test(name));

/** etcd: linearizableReadLoop. */
const servesReads = (goroutine: Goroutine): boolean =>
  goroutine.stack().some(({name}) => /\.linearizableReadLoop$/i.test(name));

/** For a member that has answered a write but no read. Undefined: its log is not the reason. */
export function readWaitsForLog(member: string, goroutines: readonly Goroutine[]): Finding | undefined {
  const loop = goroutines.find((one) => servesReads(one) && waitsToLog(one));
  if (loop === undefined) return undefined;
  const place = placeOf(loop.stack().filter(({name}) => !name.startsWith('traceutil.')));
  return finding('read-waits-for-log', {member, place, stack: goroutinesText([loop])});
}
