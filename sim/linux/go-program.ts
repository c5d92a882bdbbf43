// sim/linux/go-program.ts: whether a file is a Go program that the supervisor can run.

import {SECTION_HEADER_BYTES} from './elf-file.ts';
import {ARCHITECTURE, get64} from './x86-64/abi.ts';

const MACHINES: Readonly<Record<number, string>> = {3: 'x86', 21: 'ppc64', 22: 's390x', 40: 'arm', 183: 'arm64'};

/** Why this file cannot be supervised; undefined: it is a Go program for Linux on this architecture. */
export function whyNotGoProgram(file: Buffer): string | undefined {
  const start = file.toString('latin1', 0, 4);
  if (start.startsWith('#!')) return 'it is a script; give the program that it starts';
  if (start.startsWith('MZ')) return 'it is a program for Windows, not for Linux';
  if (start === '\xcf\xfa\xed\xfe' || start === '\xca\xfe\xba\xbe') return 'it is a program for macOS, not for Linux';
  if (start !== '\x7fELF' || file.length < SECTION_HEADER_BYTES) return 'it is not a program';
  const machine = file[5] === 1 ? file.readUInt16LE(18) : file.readUInt16BE(18);
  if (machine !== ARCHITECTURE.elfMachine)
    return `it is a program for ${MACHINES[machine] ?? 'another architecture'}, not for ${ARCHITECTURE.name}`;
  if (isIncomplete(file)) return 'the file is incomplete';
  return file.includes('runtime.goexit') ? undefined : 'it is not a Go program';
}

/** Is it a program for Linux without its end, where its table of sections is? */
export const isIncomplete = (file: Buffer): boolean =>
  file.length < SECTION_HEADER_BYTES
    ? '\x7fELF'.startsWith(file.toString('latin1', 0, 4))
    : file.toString('latin1', 0, 4) === '\x7fELF' && get64(file, 40) > file.length;
