// sim/linux/x86-64/call-detours.ts: jumps before the busiest `syscall` instructions of Go's runtime. The code behind them
// answers a call by itself (answer-code.ts), or posts it to the supervisor (mailbox-code.ts), or lets it be made as usual.
//
// That code finds the registers of a system call, and the address of call-memory.ts in r11. The kernel would overwrite
// rcx and r11, so they are free. The others may change once the call is certain not to be made as usual, except for rdx:
// these functions are in assembly, so their callers keep nothing in registers.
import {type GoTable, tableOf} from '../go-table.ts';
import {mapCode, mapMemory} from '../launch.ts';
import {belowProgram, CALL_MEMORY} from '../layout.ts';
import type {Tracee} from '../tracee.ts';
import {int32s, NR, PAGE_BYTES, SYSTEM_CALL_CODE} from './abi.ts';
import {ANSWER_CODE} from './answer-code.ts';
import {assemble, JUMP, type Line} from './assemble.ts';
import {CALL_MEMORY_BYTES} from './call-memory.ts';
import {ADDRESS_CALL_MEMORY, POST_CODE} from './mailbox-code.ts';

/** Pages below the program. The nearer ones belong to other changes of its code. */
const CODE_PAGE = 16;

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

interface Detours {
  readonly page: number;
  readonly code: Buffer;
  /** By their addresses. */
  readonly jumps: ReadonlyMap<number, Buffer>;
}

const known = new WeakMap<GoTable, Detours>();

function addressOf(table: GoTable, {names, before}: Site): number | undefined {
  const found = names.map((name) => table.named(name)).find((one) => one !== undefined);
  const at = found && table.codeOf(found).indexOf(Uint8Array.of(...before, ...SYSTEM_CALL_CODE));
  return found === undefined || at === undefined || at < 0 ? undefined : found.address + at;
}

function detoursOf(table: GoTable): Detours {
  const page = belowProgram(table.functions[0]?.address ?? 0) - CODE_PAGE * PAGE_BYTES;
  const jumps = new Map<number, Buffer>();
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
    jumps.set(address, assemble(address, [{jump: JUMP.always, to: detour}]));
  }
  return {page, code, jumps};
}

/** For a process that has not begun. False: its code is not recognised, so it makes all calls as usual. */
export function addCallDetours(tracee: Tracee, path: string): boolean {
  const table = tableOf(path);
  if (table === undefined) return false;
  const detours = known.get(table) ?? detoursOf(table);
  known.set(table, detours);
  if (detours.jumps.size === 0) return false;
  mapMemory(tracee, CALL_MEMORY, CALL_MEMORY_BYTES, 'clock page');
  mapCode(tracee, detours.page, detours.code);
  for (const [address, jump] of detours.jumps) tracee.writeCode(address, jump);
  return true;
}
