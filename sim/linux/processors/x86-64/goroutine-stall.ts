// sim/linux/processors/x86-64/goroutine-stall.ts: where one goroutine can stall while the others run.
// Most functions begin with a check of the stack. If that fails, they save their arguments, call the runtime, and begin
// again. At that call the runtime knows every pointer of the goroutine. So the supervisor takes that branch, and calls
// entersyscallblock and exitsyscall in place of morestack: to Go, the goroutine is in a slow system call.

import type {StallPoint} from '../processor.ts';
import type {FunctionTable, GoFunction} from '../program.ts';

/** `CMP reg, 16(g)` and a short or a near JBE, in hex with a space after each byte. */
const STACK_CHECK = /3b (?:41|61|66) 10 (?:(76) .. |0f 86 (?:.. ){4})/;
const PROLOGUE_BYTES_MAX = 64;
const CALL = 0xe8;
const CALL_BYTES = 5;

/** Undefined: the function has no such check, or is a closure, whose context the runtime would not keep. */
export function stallPointOf(table: FunctionTable, one: GoFunction): StallPoint | undefined {
  const enterSyscall = table.named('runtime.entersyscallblock')?.address;
  const exitSyscall = table.named('runtime.exitsyscall')?.address;
  const code = table.codeOf(one).bytes;
  const check = STACK_CHECK.exec(code.toString('hex', 0, PROLOGUE_BYTES_MAX).replace(/../g, '$& '));
  if (enterSyscall === undefined || exitSyscall === undefined || check === null) return undefined;
  const end = (check.index + check[0].length) / 3;
  const branch = end + (check[1] !== undefined ? code.readInt8(end - 1) : code.readInt32LE(end - 4));
  for (
    let at = code.indexOf(CALL, branch);
    at >= 0 && at + CALL_BYTES <= code.length;
    at = code.indexOf(CALL, at + 1)
  ) {
    const afterCall = one.address + at + CALL_BYTES;
    if (table.at(afterCall + code.readInt32LE(at + 1))?.fullName === 'runtime.morestack_noctxt')
      return {branch: one.address + branch, call: one.address + at, afterCall, enterSyscall, exitSyscall};
  }
  return undefined;
}
