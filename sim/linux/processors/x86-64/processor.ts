// sim/linux/processors/x86-64/processor.ts: the processors of Intel and AMD.

import type {Processor} from '../processor.ts';
import {ABI, BREAKPOINT, SYSTEM_CALL_CODE} from './abi.ts';
import {callDetours, hasAllDetours} from './call-detours.ts';
import {CLOCK_GETTIME} from './clock-code.ts';
import {isSpill, jumpsUnlessNil} from './conditions.ts';
import {constantsIn} from './constants.ts';
import {counterReaderIn, hideCounter} from './counter.ts';
import {DEBUGGING} from './debugging.ts';
import {stallPointOf} from './goroutine-stall.ts';
import {decode} from './instructions.ts';
import {jump} from './jumps.ts';
import {LAYOUT} from './layout.ts';
import {differsOnlyInReferences, withoutReferences} from './references.ts';
import {REGISTERS} from './registers.ts';
import {useOfResults} from './results.ts';
import {selectGuard} from './select-code.ts';
import {STEADY_CODE} from './steady-code.ts';
import {stepsOf} from './steps.ts';
import {timerContexts} from './timer-code.ts';

export const X86_64: Processor = {
  name: 'x86-64',
  ofNode: 'x64',
  ofGo: 'amd64',
  baseVariant: 'v1',
  elf: {machine: 62, relativeRelocation: 8},
  abi: ABI,
  layout: LAYOUT,
  registers: REGISTERS,
  code: {
    dataFlow: {jumpsUnlessNil, isSpill, useOfResults, constantsIn},
    breakpoint: Uint8Array.of(BREAKPOINT),
    systemCall: SYSTEM_CALL_CODE,
    padding: BREAKPOINT,
    decode,
    jump,
    differsOnlyInReferences,
    withoutReferences,
    stepsOf,
  },
  runtime: {
    vdso: {symbol: '__vdso_clock_gettime', version: 'LINUX_2.6', code: CLOCK_GETTIME},
    // Programs ask the processor itself. GODEBUG makes Go ignore the answer (linux-process.ts).
    features: [],
    firstCalls: [],
    hideHost: hideCounter,
    steady: STEADY_CODE,
    selectGuard,
    timerContexts,
    callDetours,
    hasAllShortcuts: (table) => hasAllDetours(table) && counterReaderIn(table) !== undefined,
    stallPointOf,
  },
  debugging: DEBUGGING,
};
