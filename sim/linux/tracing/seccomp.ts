// sim/linux/tracing/seccomp.ts: the filter that decides which system calls stop a thread. Every call that is not named here
// does, so nothing reaches the host by accident.

import {E, int32s} from '../calls/abi.ts';
import {HOST, NR, numbersOf} from '../processors/processors.ts';
import {MAPPING_SLOT_BYTES, MAPPING_SLOTS} from './layout.ts';

/** Code, instructions to skip if true and if false, and operand. */
type Instruction = readonly [code: number, ifTrue: number, ifFalse: number, operand: number];

const OP = {LOAD: 0x20, IF_EQUAL: 0x15, IF_AT_LEAST: 0x35, IF_SET: 0x45, RETURN: 0x06} as const;
const ACTION = {ALLOW: 0x7fff0000, STOP: 0x7ff00000, RETURN_ZERO: 0x00050000, KILL: 0x80000000} as const;
const MAP_ANONYMOUS = 0x20;
const CLONE_THREAD = 0x10000;

/** These change only the process itself. */
// biome-ignore format: a table
const HARMLESS = numbersOf(
  'rt_sigprocmask', 'rt_sigaction', 'rt_sigreturn', 'sigaltstack', 'madvise', 'mprotect', 'mremap', 'brk', 'arch_prctl',
  'set_robust_list',
);

const load = (offset: number): Instruction => [OP.LOAD, 0, 0, offset];
const end = (action: number): Instruction => [OP.RETURN, 0, 0, action];
const argument = (index: number): number => 16 + index * 8;
const on = (call: number, ...body: readonly Instruction[]): Instruction[] => [
  [OP.IF_EQUAL, 0, body.length, call],
  ...body,
];

/** The action if the low half of an argument passes the test, and otherwise a stop. */
const when = (index: number, test: number, operand: number, action: number): Instruction[] => [
  load(argument(index)),
  [test, 0, 1, operand],
  end(action),
  end(ACTION.STOP),
];

/** How often glibc unmaps other memory depends on random addresses, so that must not stop. */
const stopAtMappedFiles = (base: number): Instruction[] => [
  load(argument(0) + 4),
  [OP.IF_AT_LEAST, 0, 2, base / 2 ** 32],
  [OP.IF_AT_LEAST, 1, 0, (base + MAPPING_SLOTS * MAPPING_SLOT_BYTES) / 2 ** 32],
  end(ACTION.STOP),
  end(ACTION.ALLOW),
];

const STOP_WITHOUT_ADDRESS: readonly Instruction[] = [
  load(argument(0)),
  [OP.IF_EQUAL, 0, 3, 0],
  load(argument(0) + 4),
  [OP.IF_EQUAL, 0, 1, 0],
  end(ACTION.STOP),
];

/** What etcd can do without, at no cost. */
const SHORTCUTS: readonly Instruction[] = [
  // A poll without a timeout finds nothing. Go polls with one as soon as it has no other work.
  ...on(NR.epoll_pwait, ...when(3, OP.IF_EQUAL, 0, ACTION.RETURN_ZERO)),
  ...on(NR.setsockopt, end(ACTION.RETURN_ZERO)),
];

/** `placesMappings`: see page-size.ts. */
export function seccompFilter(isFullMachine: boolean, placesMappings: boolean, mappingsBase: number): Buffer {
  const program: readonly Instruction[] = [
    load(4),
    [OP.IF_EQUAL, 1, 0, HOST.abi.audit],
    end(ACTION.KILL),
    load(0),
    ...(isFullMachine ? [] : SHORTCUTS),
    ...on(NR.mmap, ...(placesMappings ? STOP_WITHOUT_ADDRESS : []), ...when(3, OP.IF_SET, MAP_ANONYMOUS, ACTION.ALLOW)),
    ...on(NR.munmap, ...stopAtMappedFiles(mappingsBase)),
    // ptrace reports the new thread. A signal can restart the call, so a stop before it would not be repeatable.
    ...on(NR.clone, ...when(0, OP.IF_SET, CLONE_THREAD, ACTION.ALLOW)),
    // glibc then uses clone. Docker's filter gives this answer before ours is asked, so it must not cost a stop.
    ...on(NR.clone3, end(ACTION.RETURN_ZERO | -E.NOSYS)),
    ...[...HARMLESS, NR.rseq].flatMap((call) => on(call, end(ACTION.ALLOW))),
    end(ACTION.STOP),
  ];
  return int32s(...program.flatMap(([code, yes, no, operand]) => [code | (yes << 16) | (no << 24), operand]));
}
