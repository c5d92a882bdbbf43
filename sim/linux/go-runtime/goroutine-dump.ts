// sim/linux/go-runtime/goroutine-dump.ts: the stacks of all goroutines of a stopped process, as Go prints them on SIGQUIT. That
// ends the process, so the run cannot continue afterwards.

import {E, SIG} from '../calls/abi.ts';
import {NR} from '../processors/processors.ts';
import {sys} from '../tracing/native.ts';
import {REG} from '../tracing/registers.ts';
import type {Thread} from '../tracing/thread.ts';

const STANDARD_ERROR = 2;
/** Go prints each word with a call of its own. */
const CALLS_MAX = 2_000_000;
const FIRST_GOROUTINE = /^goroutine [1-9]/m;
/** After a signal, Go adds them to each goroutine, to each frame, and at the end. */
const REGISTERS = new RegExp(String.raw` gp=\S+ m=\S+(?: mp=\S+)?| fp=\S+ sp=\S+ pc=\S+|\n${REG.firstName} .*`, 'gs');

/** `thread`: one that is stopped in a system call. Outside of virtual time, every call of it succeeds at once. */
export function dumpGoroutines(thread: Thread): string {
  const {tracee} = thread.process;
  sys(NR.tgkill, tracee.pid, thread.tid, SIG.QUIT);
  let text = '';
  let call = thread.continueWith(E.INTR);
  for (let count = 0; typeof call === 'number' && call !== NR.exit_group && count < CALLS_MAX; count++) {
    const [descriptor, from, length] = thread.args;
    const isPrinted = call === NR.write && descriptor === STANDARD_ERROR;
    if (isPrinted) text += tracee.peek(from, length).toString();
    call = thread.continueWith(isPrinted ? length : 0);
  }
  return text.slice(Math.max(0, text.search(FIRST_GOROUTINE))).replace(REGISTERS, '');
}
