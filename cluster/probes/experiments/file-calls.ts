// cluster/probes/experiments/file-calls.ts: names the system calls on files that a move makes, and lets one of them fail. A name has
// no line in it, so it means the same call in another build.
import {inPackages} from '../../../base/go-packages.ts';
import type {GoFrame} from '../../../base/go-process.ts';

/** One call, as `fdatasync in wal.(*WAL).sync`, with the functions on its stack. */
export interface FileCall {
  readonly call: string;
  readonly member: string;
  /** 1: the first one of that name during the move. */
  readonly hit: number;
  readonly functions: readonly string[];
}

/** These packages only pass a call on. */
const isOfFiles = inPackages('runtime', 'system calls', 'files');
/** A frame in code that the Go program does not have is named by its address. */
const passesOn = (name: string): boolean => name.startsWith('0x') || isOfFiles(name);

/** `reached` returns true to make the call fail. */
export function fileCallTrap(
  member: string,
  reached: (call: FileCall) => boolean,
): (systemCall: string, stack: readonly GoFrame[]) => boolean {
  const hits = new Map<string, number>();
  return (systemCall, stack) => {
    const functions = stack.map(({name}) => name);
    const call = `${systemCall} in ${functions.find((name) => !passesOn(name))}`;
    const hit = (hits.get(call) ?? 0) + 1;
    hits.set(call, hit);
    return reached({call, member, hit, functions});
  };
}
