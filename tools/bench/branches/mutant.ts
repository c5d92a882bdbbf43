// tools/bench/branches/mutant.ts: a copy of a build in which one branch is never taken, or one call is left out. Only a few bytes of its
// machine code differ, so it needs no source. It is a file like any other build, so each command can replay and explain its runs.
import {copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {must} from '../../../base/assert.ts';
import type {Entrance} from '../../../cluster/engines/binary/branches/decision.ts';
import {decisionsOf} from '../../../cluster/engines/binary/branches/decisions.ts';
import {DRIVER_NAME, driverPathOf, locateBuild, sha256Of} from '../../../cluster/engines/binary/build-file.ts';
import type {Build} from '../../../history/overrides.ts';
import {type GoTable, tableOf} from '../../../sim/linux/executable/go-table.ts';

const NOP = 0x90;
const JUMP = {short: 0xeb, long: 0xe9} as const;
const TOOLS = ['etcdctl', 'etcdutl'];

/** A conditional jump has an opcode of one or two bytes, and then the same distance as an unconditional one. */
function switchOff(instruction: Buffer, {fallsIn}: Entrance): void {
  if (!fallsIn) instruction.fill(NOP);
  else if (instruction.length === 2) instruction.set([JUMP.short]);
  else instruction.set([NOP, JUMP.long]);
}

export function mutatedBytes(table: GoTable, id: number): Buffer {
  const bytes = Buffer.from(table.file.bytes);
  for (const entrance of decisionsOf(table).find((one) => one.id === id)?.entrances ?? []) {
    const offset = must(table.file.offsetOf(entrance.address), 'code is in the file');
    switchOff(bytes.subarray(offset, offset + entrance.length), entrance);
  }
  return bytes;
}

/** Makes the mutants of one build in one folder, each in place of the last. */
export class MutantFolder {
  readonly path: string;
  private readonly clean: Build;
  /** By the names of their copies. They are kept here, because each mutant pushes a table out of the cache. */
  private readonly tables = new Map<string, GoTable>();

  constructor(clean: Build, folder: string) {
    this.clean = clean;
    this.path = join(folder, 'etcd');
    rmSync(folder, {recursive: true, force: true});
    mkdirSync(folder, {recursive: true});
    const etcd = locateBuild(clean);
    for (const tool of TOOLS.filter((name) => existsSync(join(dirname(etcd), name))))
      copyFileSync(join(dirname(etcd), tool), join(folder, tool));
    for (const [name, path] of Object.entries({etcd, [DRIVER_NAME]: driverPathOf(clean)}))
      if (path !== undefined) this.tables.set(name, must(tableOf(path), 'the night has read its table'));
  }

  /** The binary and its driver both have clientv3. */
  make(id: number): Build {
    const {clean} = this;
    const [etcd, driver] = ['etcd', DRIVER_NAME].map((name) => this.write(name, id));
    return {...clean, ...etcd, ...(clean.driver && {driver: {...clean.driver, ...driver}})};
  }

  private write(name: string, id: number): Pick<Build, 'file' | 'sha256'> | undefined {
    const table = this.tables.get(name);
    if (table === undefined) return undefined;
    const file = join(dirname(this.path), name);
    // A process that has just been killed can still have the old file open.
    rmSync(file, {force: true});
    writeFileSync(file, mutatedBytes(table, id), {mode: 0o755});
    return {file, sha256: must(sha256Of(file), 'it was just written')};
  }
}
