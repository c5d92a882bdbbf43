// sim/linux/processors/arm64/processor.ts: Arm's processors with 64 bits, from Armv8.0 on.
import type {Processor} from '../processor.ts';
import {ABI} from './abi.ts';
import {CLOCK_GETTIME} from './clock-code.ts';
import {DEBUGGING} from './debugging.ts';
import {BREAKPOINT, jump, SYSTEM_CALL} from './encode.ts';
import {canSetPageSize, FEATURES, hideHost, NO_POINTER_AUTHENTICATION, whyNotExecutable} from './features.ts';
import {decode} from './instructions.ts';
import {LAYOUT} from './layout.ts';
import {differsOnlyInReferences, withoutReferences} from './references.ts';
import {REGISTERS} from './registers.ts';
import {selectGuard} from './select-code.ts';
import {STEADY_CODE} from './steady-code.ts';
import {stepsOf} from './steps.ts';

export const ARM64: Processor = {
  name: 'arm64',
  ofNode: 'arm64',
  ofGo: 'arm64',
  baseVariant: 'v8',
  elf: {machine: 183, relativeRelocation: 1027},
  abi: ABI,
  layout: LAYOUT,
  registers: REGISTERS,
  code: {
    breakpoint: Uint8Array.from(BREAKPOINT),
    systemCall: Uint8Array.from(SYSTEM_CALL),
    padding: 0,
    decode,
    jump,
    differsOnlyInReferences,
    withoutReferences,
    stepsOf,
  },
  // No stallPointOf: at its entry, a function has its return address only in a register. Go forgets that one when it
  // enters a system call, and could not walk the stack (go: unwinder.initAt).
  runtime: {
    // go: runtime/vdso_linux_arm64.go.
    vdso: {symbol: '__kernel_clock_gettime', version: 'LINUX_2.6.39', code: CLOCK_GETTIME},
    features: FEATURES,
    firstCalls: [NO_POINTER_AUTHENTICATION],
    hideHost,
    canSetPageSize,
    whyNotExecutable,
    steady: STEADY_CODE,
    selectGuard,
  },
  debugging: DEBUGGING,
};
