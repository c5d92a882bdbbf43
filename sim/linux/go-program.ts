// sim/linux/go-program.ts: whether a file is a Go program that the supervisor can run.

import {readFileSync} from 'node:fs';
import {get64} from './abi.ts';
import {SECTION_HEADER_BYTES} from './elf-file.ts';
import {HOST, PROCESSORS} from './processors.ts';

const MACHINES: Readonly<Record<number, string>> = {3: 'x86', 21: 'ppc64', 22: 's390x', 40: 'arm'};

/** Why this file cannot be supervised; undefined: it is a Go program for Linux on this architecture. */
export function whyNotGoProgram(file: Buffer): string | undefined {
  const start = file.toString('latin1', 0, 4);
  if (start.startsWith('#!')) return 'it is a script; give the program that it starts';
  if (start.startsWith('MZ')) return 'it is a program for Windows, not for Linux';
  if (start === '\xcf\xfa\xed\xfe' || start === '\xca\xfe\xba\xbe') return 'it is a program for macOS, not for Linux';
  if (start !== '\x7fELF' || file.length < SECTION_HEADER_BYTES) return 'it is not a program';
  const machine = file[5] === 1 ? file.readUInt16LE(18) : file.readUInt16BE(18);
  const name = PROCESSORS.find(({elf}) => elf.machine === machine)?.name ?? MACHINES[machine];
  if (machine !== HOST.elf.machine)
    return `it is a program for ${name ?? 'another architecture'}, not for ${HOST.name}`;
  if (isIncomplete(file)) return 'the file is incomplete';
  if (!file.includes('runtime.goexit')) return 'it is not a Go program';
  return HOST.runtime.whyNotExecutable?.(file, readFileSync('/proc/cpuinfo', 'latin1'));
}

/** Is it a program for Linux without its end, where its table of sections is? */
export const isIncomplete = (file: Buffer): boolean =>
  file.length < SECTION_HEADER_BYTES
    ? '\x7fELF'.startsWith(file.toString('latin1', 0, 4))
    : file.toString('latin1', 0, 4) === '\x7fELF' && get64(file, 40) > file.length;
