// sim/linux/processors/x86-64/call-detours.ts: jumps before the busiest `syscall` instructions of Go's runtime. The code behind them
// answers a call by itself (answer-code.ts), or posts it to the supervisor (mailbox-code.ts), or lets it be made as usual.
//
// That code finds the registers of a system call, and the address of call-memory.ts in r11. The kernel would overwrite
// rcx and r11, so they are free. The others may change once the call is certain not to be made as usual, except for rdx:
// these functions are in assembly, so their callers keep nothing in registers.
import {int32s} from '../../calls/abi.ts';
import {CALL_MEMORY_BYTES} from '../../tracing/call-memory.ts';
import {assemble, type Line} from '../assemble.ts';
import type {Changes} from '../processor.ts';
import type {Code, FunctionTable} from '../program.ts';
import {NR, SYSTEM_CALL_CODE} from './abi.ts';
import {ANSWER_CODE} from './answer-code.ts';
import {JUMP, jump} from './jumps.ts';
import {LAYOUT} from './layout.ts';
import {ADDRESS_CALL_MEMORY, POST_CODE} from './mailbox-code.ts';

interface Site {
  /** Of the function, in the releases of Go from 1.19 on. */
  readonly names: readonly string[];
  /** The instructions before `syscall`, which a jump replaces. */
  readonly before: readonly number[];
  readonly answer: readonly Line[];
  readonly post: (site: number) => readonly Line[];
}

/** mov eax, call */
const setCall = (call: number): number[] => [0xb8, ...int32s(call)];

const SITES: readonly Site[] = [
  {
    names: ['internal/runtime/syscall/linux', 'internal/runtime/syscall', 'runtime/internal/syscall'].map(
      (path) => `${path}.Syscall6`,
    ),
    // mov rsi, rcx; mov rdi, rbx
    before: [0x48, 0x89, 0xce, 0x48, 0x89, 0xdf],
    answer: ANSWER_CODE.onDescriptor,
    post: POST_CODE.anyCall,
  },
  {names: ['runtime.futex'], before: setCall(NR.futex), answer: ANSWER_CODE.futex, post: POST_CODE.futex},
  {names: ['runtime.usleep'], before: setCall(NR.nanosleep), answer: ANSWER_CODE.sleep, post: POST_CODE.sleep},
];

const known = new WeakMap<FunctionTable, Changes | undefined>();

function addressOf(table: FunctionTable, {names, before}: Site): number | undefined {
  const found = names.map((name) => table.named(name)).find((one) => one !== undefined);
  const at = found && table.codeOf(found).bytes.indexOf(Uint8Array.of(...before, ...SYSTEM_CALL_CODE));
  return found === undefined || at === undefined || at < 0 ? undefined : found.address + at;
}

export const hasAllDetours = (table: FunctionTable): boolean =>
  SITES.every((site) => addressOf(table, site) !== undefined);

function detoursOf(table: FunctionTable): Changes | undefined {
  const page = LAYOUT.near(table.functions[0]?.address ?? 0, 'callDetours');
  const jumps: Code[] = [];
  let code: Buffer = Buffer.alloc(0);
  for (const site of SITES) {
    const address = addressOf(table, site);
    if (address === undefined) continue;
    const detour = page + code.length;
    const call = address + site.before.length;
    const afterCall = call + SYSTEM_CALL_CODE.length;
    const lines = [
      ...[site.before, ADDRESS_CALL_MEMORY, ...site.answer],
      ...['stop', ...site.post(afterCall)],
      ...['usual', {jump: JUMP.always, to: call}],
      ...['done', {jump: JUMP.always, to: afterCall}],
    ];
    code = Buffer.concat([code, assemble(detour, lines)]);
    jumps.push({address, bytes: jump(address, detour)});
  }
  if (jumps.length === 0) return undefined;
  return {
    memory: [{address: LAYOUT.callMemory, length: CALL_MEMORY_BYTES, content: 'clock page'}],
    page: {address: page, bytes: code},
    patches: jumps,
  };
}

/** Undefined: its code is not recognised. */
export function callDetours(table: FunctionTable): Changes | undefined {
  if (!known.has(table)) known.set(table, detoursOf(table));
  return known.get(table);
}
