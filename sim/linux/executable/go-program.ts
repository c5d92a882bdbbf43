// sim/linux/executable/go-program.ts: whether a file is a Go program that the supervisor can run.

import {readFileSync} from 'node:fs';
import {get64} from '../calls/abi.ts';
import {HOST, PROCESSORS} from '../processors/processors.ts';
import {SECTION_HEADER_BYTES} from './elf-file.ts';

const MACHINES: Readonly<Record<number, string>> = {3: 'x86', 21: 'ppc64', 22: 's390x', 40: 'arm'};

const isElf = (file: Buffer): boolean =>
  file.length >= SECTION_HEADER_BYTES && file.toString('latin1', 0, 4) === '\x7fELF';

/** The system or the processor that a program is for. Undefined: it is for this computer, or is no program. */
function otherPlatformOf(file: Buffer): string | undefined {
  const start = file.toString('latin1', 0, 4);
  if (start.startsWith('MZ')) return 'Windows, not for Linux';
  if (start === '\xcf\xfa\xed\xfe' || start === '\xca\xfe\xba\xbe') return 'macOS, not for Linux';
  if (!isElf(file)) return undefined;
  const machine = file[5] === 1 ? file.readUInt16LE(18) : file.readUInt16BE(18);
  const name = PROCESSORS.find(({elf}) => elf.machine === machine)?.name ?? MACHINES[machine];
  return machine === HOST.elf.machine ? undefined : `${name ?? 'another architecture'}, not for ${HOST.name}`;
}

/** Why this computer cannot execute a program at all, with the solution. */
export function whyNotForThisComputer(file: Buffer): string | undefined {
  const other = otherPlatformOf(file);
  if (other !== undefined) return `it is a program for ${other}; build it with GOOS=linux GOARCH=${HOST.ofGo}`;
  return HOST.runtime.whyNotExecutable?.(file, readFileSync('/proc/cpuinfo', 'latin1'));
}

/** Why this file cannot be supervised; undefined: it is a Go program for this computer. */
export function whyNotGoProgram(file: Buffer): string | undefined {
  if (file.toString('latin1', 0, 2) === '#!') return 'it is a script; give the program that it starts';
  const why = whyNotForThisComputer(file);
  if (why !== undefined) return why;
  if (!isElf(file)) return 'it is not a program';
  if (isIncomplete(file)) return 'the file is incomplete';
  return file.includes('runtime.goexit') ? undefined : 'it is not a Go program';
}

/** Is it a program for Linux without its end, where its table of sections is? */
export const isIncomplete = (file: Buffer): boolean =>
  file.length < SECTION_HEADER_BYTES
    ? '\x7fELF'.startsWith(file.toString('latin1', 0, 4))
    : isElf(file) && get64(file, 40) > file.length;
