// sim/linux/processors/arm64/features.ts: makes each arm64 processor and kernel look the same to a program.
import {PAGE_BYTES} from '../../calls/abi.ts';
import {buildSetting} from '../../executable/go-build.ts';
import type {Changes, StartingProgram} from '../processor.ts';
import type {Code, FunctionTable} from '../program.ts';
import {NR} from './abi.ts';
import {INSTRUCTION_BYTES, setQuarter} from './encode.ts';
import {decode} from './instructions.ts';
import {systemRegisterPatches} from './system-registers.ts';

const AT_HWCAP = 16;
const FLOATING_POINT_AND_SIMD = 3;

/**
 * Go (hwcapInit) and glibc (init_cpu_features) learn from this vector which code they may use. So atomic operations are
 * always loops of exclusive loads and stores, also where the processor has single instructions for them.
 */
export const FEATURES: readonly number[] = [AT_HWCAP, FLOATING_POINT_AND_SIMD];

const PR_PAC_SET_ENABLED_KEYS = 60;
const ADDRESS_KEYS = 0xf;

/**
 * C code may sign its return addresses, with keys that the kernel draws at each exec. That would put random bits on the
 * stack. Before the first instruction, nothing is signed yet. linux: ptrauth_set_enabled_keys, since 5.13.
 */
export const NO_POINTER_AUTHENTICATION = [NR.prctl, PR_PAC_SET_ENABLED_KEYS, ADDRESS_KEYS, 0] as const;

const PAGE_SIZE_GETTER = 'syscall.Getpagesize';

/** bbolt takes the size of its own pages from there, and maps only whole files. */
function smallPagePatches(table: FunctionTable | undefined): Code[] {
  const getter = table?.named(PAGE_SIZE_GETTER);
  const code = getter && table?.codeOf(getter);
  const reading = code && decode(code)?.find(({readsGlobal}) => readsGlobal);
  if (code === undefined || reading === undefined) return [];
  // Before Go 1.20, the load follows the instructions that compute its address.
  const isLoad = (at: number): boolean => code.bytes.readUInt32LE(at) >>> 22 === 0x3e5;
  const at = [reading.end - INSTRUCTION_BYTES, reading.end].find(isLoad);
  if (at === undefined) return [];
  return [{address: code.address + at, bytes: Buffer.from(setQuarter(code.bytes.readUInt8(at) & 0x1f, PAGE_BYTES))}];
}

export const canSetPageSize = (table: FunctionTable): boolean =>
  table.named(PAGE_SIZE_GETTER) === undefined || smallPagePatches(table).length > 0;

export function hideHost(program: StartingProgram): Changes {
  if (program.isBrief) return {};
  const ofEtcd = program.isFullMachine ? [] : smallPagePatches(program.table());
  return {patches: [...systemRegisterPatches(program.file()), ...ofEtcd]};
}

/** On Linux, such a program does not check the processor (go: CHECK_GOARM64_LSE), and would crash at some time. */
export function whyNotExecutable(file: Buffer, cpuInfo: string): string | undefined {
  const level = buildSetting(file, 'GOARM64') ?? 'v8.0';
  const needsAtomics = !level.startsWith('v8.0') || level.includes('lse');
  const features = /^Features\s*:(.*)/m.exec(cpuInfo)?.[1]?.split(' ');
  return needsAtomics && features?.includes('atomics') === false
    ? `it was built with GOARM64=${level}, and this processor lacks its atomic instructions; build it with GOARM64=v8.0`
    : undefined;
}
