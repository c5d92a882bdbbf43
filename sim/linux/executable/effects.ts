// sim/linux/executable/effects.ts: the instructions of a Go function whose moment another goroutine can notice, unless it has a data race.

import {inPackages} from '../../../base/go-packages.ts';
import {isAtomicCall} from '../traps/preemption.ts';
import type {GoFunction, GoTable} from './go-table.ts';

export interface Effect {
  readonly address: number;
  /** It uses a lock, a channel or an atomic value. Otherwise it is a call that may. */
  readonly synchronizes: boolean;
  /** Undefined: it is no direct call. */
  readonly callee: string | undefined;
}

const SYNCHRONIZING =
  /^(?:sync\.\(\*(?:RW)?Mutex\)\.|runtime\.(?:chansend1|chanrecv[12]|selectgo|selectnb\w+|closechan)$)/;
/** They allocate, compute, log or count. */
const computes = inPackages('runtime', 'text', 'data', 'logger', 'metrics');
/** `go` and `defer` start more, and a sleep lets others run. */
const IMPURE = /^(?:runtime\.(?:newproc|deferreturn)|time\.Sleep)/;
const isPure = (name: string): boolean => computes(name) && !IMPURE.test(name);

const known = new WeakMap<GoFunction, readonly Effect[]>();

export function effectsIn(table: GoTable, one: GoFunction): readonly Effect[] {
  const effects =
    known.get(one) ??
    (table.instructionsOf(one) ?? []).flatMap(({at, kind, target = 0, isAtomic}): Effect[] => {
      const address = one.address + at;
      if (isAtomic === true) return [{address, synchronizes: true, callee: undefined}];
      if (kind === 'indirect call') return [{address, synchronizes: false, callee: undefined}];
      const callee = kind === 'call' ? table.at(one.address + target) : undefined;
      const {fullName = ''} = callee ?? {};
      const synchronizes = SYNCHRONIZING.test(fullName) || isAtomicCall(table, fullName);
      return callee !== undefined && (synchronizes || !isPure(callee.fullName))
        ? [{address, synchronizes, callee: callee.name}]
        : [];
    });
  known.set(one, effects);
  return effects;
}
