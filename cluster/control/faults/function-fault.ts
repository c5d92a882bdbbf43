// cluster/control/faults/function-fault.ts: the fault that stalls or crashes a binary at one of its Go functions.
import {hashText} from '../../../base/digest.ts';
import {inPackages, LOGGERS} from '../../../base/go-packages.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {noteOf} from '../../../history/notes.ts';
import {type FunctionTrap, LOG_MOMENT, MOMENTS} from '../../../sim/function-traps.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ClusterPort} from '../../port.ts';
import type {Fault} from './fault-schema.ts';
import {noteIdleFault} from './idle-faults.ts';

export type FunctionFault = Extract<Fault, {kind: 'function'}>;

/** The choice depends only on the name, so a plan means the same places in another build. */
const isPicked = (name: string, {oneIn, pick}: Pick<FunctionFault, 'oneIn' | 'pick'>): boolean =>
  oneIn === 1 || hashText(`${pick} ${name}`) % oneIn === 0;

/** Does the name of a fault mean moments of the disk or the log, in place of functions? */
export const namesMoments = (name: string): boolean => /^(?:disk|log)\./.test(name);

/** A receiver such as `(*store)` is meant literally. */
export function matcherOf({
  name,
  oneIn,
  pick,
}: Pick<FunctionFault, 'name' | 'oneIn' | 'pick'>): FunctionTrap['matches'] {
  const parts = name.split(/(?<![([\]])\*/).map(RegExp.escape);
  const pattern = new RegExp(`^${parts.join('.*')}$`);
  return (candidate) =>
    pattern.test(candidate) &&
    MOMENTS.includes(candidate) === namesMoments(name) &&
    (candidate === LOG_MOMENT || isPicked(candidate, {oneIn, pick}));
}

/** The frames that every line of the log has on top of its stack. */
const isLogger = inPackages(...LOGGERS);
const isOfLogger = ({name}: GoFrame): boolean => isLogger(name) || name.includes('(*zapRaftLogger)');

/** All lines of the log are one moment, so `oneIn` chooses among the functions that write them. */
function counts(fault: FunctionFault, name: string, stack: () => GoFrame[]): boolean {
  const within = fault.within?.toLowerCase();
  if (within !== undefined && !stack().some((frame) => frame.name.toLowerCase().includes(within))) return false;
  if (name !== LOG_MOMENT || fault.oneIn === 1) return true;
  return isPicked(stack().find((frame) => !isOfLogger(frame))?.name ?? '', fault);
}

const placeOf = ({name, oneIn, within}: FunctionFault): string =>
  (oneIn === 1 ? name : 'a random function') + (within === undefined ? '' : ` within ${within}`);

export const detailOf = (fault: FunctionFault): string => `${fault.how} at ${placeOf(fault)}, call ${fault.afterHits}`;

/** While Go initializes its packages, nothing else runs and no file is open, so a random fault would be wasted there. */
const isInitialization = ({name}: GoFrame): boolean => name.startsWith('runtime.doInit');

/** The fault acts at most once on this machine. Returns what disarms it. */
export function armFunctionFault(fault: FunctionFault, {name: member, traps}: Machine, port: ClusterPort): () => void {
  const {how, afterHits, delayUs} = fault;
  const hitsByName = new Map<string, number>();
  let hitCount = 0;
  let hasActed = false;
  const trap: FunctionTrap = {
    matches: matcherOf(fault),
    reached: (name, stack) => {
      if (!counts(fault, name, stack)) return undefined;
      const hits = (hitsByName.get(name) ?? 0) + 1;
      hitsByName.set(name, hits);
      if (++hitCount < afterHits) return undefined;
      const frames = stack();
      if (fault.oneIn > 1 && frames.some(isInitialization)) return undefined;
      hasActed = true;
      const note = noteOf(port.nowUs(), member, {kind: 'function-hit', name, hits, how, delayUs});
      port.recorder.event({...note, stack: frames});
      if (delayUs > 0) port.states?.reached('stalled', member);
      return {stallUs: delayUs, crash: how === 'stall' ? undefined : how};
    },
  };
  traps.arm(trap);
  return () => {
    traps.disarm(trap);
    if (!hasActed) noteIdleFault(port, `${placeOf(fault)} was called too rarely`, member);
  };
}
