// cluster/faults/function-fault.ts: the fault that stalls or crashes a binary at one of its Go functions.
import {hashText} from '../../base/digest.ts';
import {noteOf} from '../../history/notes.ts';
import {DISK_MOMENTS, type FunctionTrap, type GoFrame} from '../../sim/function-traps.ts';
import type {Machine} from '../../sim/machine.ts';
import type {ClusterPort} from '../port.ts';
import type {Fault} from './fault-schema.ts';
import {noteIdleFault} from './idle-faults.ts';

export type FunctionFault = Extract<Fault, {kind: 'function'}>;

const MOMENTS: readonly string[] = Object.values(DISK_MOMENTS).flat();

/**
 * The choice depends only on the name, so a plan means the same functions in another build. A receiver such as
 * `(*store)` is meant literally, and the moments of the disk are only meant by names that begin with `disk.`.
 */
export function matcherOf({
  name,
  oneIn,
  pick,
}: Pick<FunctionFault, 'name' | 'oneIn' | 'pick'>): FunctionTrap['matches'] {
  const parts = name.split(/(?<![([\]])\*/).map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  const pattern = new RegExp(`^${parts.join('.*')}$`);
  return (candidate) =>
    pattern.test(candidate) &&
    MOMENTS.includes(candidate) === name.startsWith('disk.') &&
    (oneIn === 1 || hashText(`${pick} ${candidate}`) % oneIn === 0);
}

const placeOf = ({name, oneIn}: FunctionFault): string => (oneIn === 1 ? name : 'a random function');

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
      const hits = (hitsByName.get(name) ?? 0) + 1;
      hitsByName.set(name, hits);
      if (++hitCount < afterHits) return undefined;
      const frames = stack();
      if (fault.oneIn > 1 && frames.some(isInitialization)) return undefined;
      hasActed = true;
      const note = noteOf(port.nowUs(), member, {kind: 'function-hit', name, hits, how, delayUs});
      port.recorder.event({...note, stack: frames});
      return {stallUs: delayUs, crash: how === 'stall' ? undefined : how};
    },
  };
  traps.arm(trap);
  return () => {
    traps.disarm(trap);
    if (!hasActed) noteIdleFault(port, `${placeOf(fault)} was called too rarely`, member);
  };
}
