// sim/linux/processors/processors.ts: the processors that the supervisor knows, and the one of this computer.

import type {CallName} from '../calls/call-names.ts';
import {ARM64} from './arm64/processor.ts';
import type {Processor} from './processor.ts';
import {X86_64} from './x86-64/processor.ts';

export const PROCESSORS: readonly Processor[] = [X86_64, ARM64];

/** Up to 0.4.0, etcdsim knew only this one, so records and the cache did not name it. */
export const UNNAMED_PROCESSOR: Processor = X86_64;

/** On any other computer, no program is started (native.ts). */
export const HOST: Processor = PROCESSORS.find(({ofNode}) => ofNode === process.arch) ?? UNNAMED_PROCESSOR;

/** The numbers of this computer's system calls. */
export const NR = HOST.abi.calls;

/** Of those that this computer has. */
export const numbersOf = (...names: readonly CallName[]): number[] => names.flatMap((name) => NR[name] ?? []);

const CALL_NAMES = new Map<number, string>(Object.entries(NR).map(([name, number]) => [number, name]));

export const nameOfCall = (number: number): string => CALL_NAMES.get(number) ?? `number ${number}`;
