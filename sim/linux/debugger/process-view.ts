// sim/linux/debugger/process-view.ts: the registers and the memory of a stopped process as a debugger is to see them: those
// of the program in its file, without the supervisor's breakpoints and detours.
import {get64, set64, words} from '../calls/abi.ts';
import type {GoTable} from '../executable/go-table.ts';
import type {ShownRegister} from '../processors/processor.ts';
import {HOST} from '../processors/processors.ts';
import type {Supervision} from '../supervision.ts';
import {VIRTUAL_TIME} from '../tracing/layout.ts';
import {REG} from '../tracing/registers.ts';
import {TRANSFER_BYTES_MAX} from '../tracing/tracee.ts';

const SET = {general: {number: 1, bytes: REG.ints * 4}, float: {number: 2, bytes: HOST.debugging.floatBytes}} as const;
const AT_ENTRY = 9;
/** In the header of an ELF file. */
const ENTRY_OFFSET = 24;

/** It is valid for one stop. */
export class ProcessView {
  private readonly process: Supervision;
  private readonly table: GoTable;
  private readonly nowUs: number;
  private readonly sets = new Map<string, Buffer>();

  constructor(process: Supervision, table: GoTable, nowUs: number) {
    this.process = process;
    this.table = table;
    this.nowUs = nowUs;
  }

  register(tid: number, {set, offset, bytes}: ShownRegister): Buffer {
    const key = `${tid} ${set}`;
    const values = this.sets.getOrInsertComputed(key, () => this.readSet(tid, set));
    return values.subarray(offset, offset + bytes);
  }

  private readSet(tid: number, set: ShownRegister['set']): Buffer {
    const {tracee, threads} = this.process;
    const values = tracee.getSet(tid, SET[set].number, SET[set].bytes);
    const site = threads.find((one) => one.tid === tid)?.site;
    if (set === 'general' && site !== undefined) set64(values, REG.programCounter, site);
    return values;
  }

  /** Throws if the process has no such memory. */
  memory(address: number, length: number): Buffer {
    const {table, process} = this;
    if (address === VIRTUAL_TIME && length === 8) return Buffer.from(Float64Array.of(this.nowUs / 1e6).buffer);
    if (!Number.isSafeInteger(address) || !(length <= TRANSFER_BYTES_MAX)) throw new RangeError('no such memory');
    const isCode = table.at(address) !== undefined;
    return isCode ? table.file.read(address, length) : process.tracee.peek(address, length);
  }

  /** The part of the auxiliary vector from which a debugger learns where the program is loaded. */
  auxiliaryVector(): Buffer {
    const {base, bytes} = this.table.file;
    return words(AT_ENTRY, base + get64(bytes, ENTRY_OFFSET), 0, 0);
  }
}
