// commands/fidelity/disk/cells.ts: what a member does when its disk fails in one way, for one part of its files, in one phase. Each cell is a small run of its
// own. The member is alone in its cluster, because others would give it back what it lost; only a received snapshot needs them.
import {must} from '../../../base/assert.ts';
import type {DiskCall, SectorDamage} from '../../../cluster/control/faults/file-roles.ts';
import {operationOf, ruleOf} from '../../../cluster/control/faults/file-roles.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import type {DiskFaultRule, DiskPlace} from '../../../sim/disk-faults.ts';
import {SECTOR_SIZE} from '../../../sim/disk-page.ts';
import type {DataFiles, Written} from './bench.ts';
import {Bench} from './bench.ts';
import type {DiskPart} from './places.ts';
import {isIn, sectorsOf} from './places.ts';

/** When the disk fails. */
export const PHASES = ['while stopped', 'start', 'writes', 'defragmentation', 'received snapshot'] as const;
export type Phase = (typeof PHASES)[number];

/** What the disk does. */
export type DiskFailure =
  | SectorDamage
  | `EIO on ${DiskCall}`
  | 'power cut before fsync'
  | 'ignored fsync'
  | 'one flipped byte'
  | 'all sectors flipped';

export interface Cell {
  readonly release: string;
  readonly part: DiskPart;
  readonly failure: DiskFailure;
  readonly phase: Phase;
}

/**
 * What came of it. `unreached`: the member does nothing there in this phase. `unharmed`: nothing was to be seen. `repaired`: etcd repaired it
 * without a loss. `restarts`: it exited, and runs again with all its data. `exits`: it does not start any more. `forgot`: it runs without
 * acknowledged writes. `wrong`: it returns values that were never written. `hangs`: it runs, and fails requests.
 */
export type Outcome = 'unreached' | 'unharmed' | 'repaired' | 'restarts' | 'exits' | 'forgot' | 'wrong' | 'hangs';

export interface CellResult {
  readonly outcome: Outcome;
  /** The last message of the member when it exited, as its release writes it. */
  readonly message?: string;
}

/** Data directories with which the phases begin, for one release. */
export interface Prepared {
  /** The only member of its cluster. */
  readonly alone: DataFiles;
  readonly written: Written;
  /** Members of one cluster. The last one needs a snapshot to catch up. */
  readonly three: ReadonlyMap<string, DataFiles>;
  readonly writtenByThree: Written;
}

/** Writes the data directories with which the cells of a release begin. */
export function prepareCells(release: string): Prepared {
  const one = new Bench(release, ['m1']);
  one.start('m1');
  one.write('m1', 45);
  one.port.signal('m1', 'SIGKILL');
  const names = ['m1', 'm2', 'm3'];
  const three = new Bench(release, names);
  three.start(...names);
  three.write('m1', 5);
  // They are stopped in order, so that they have nothing to repair.
  three.stop('m3');
  three.write('m1', 40);
  for (const name of ['m1', 'm2']) three.stop(name);
  return {
    alone: one.filesOf('m1'),
    written: one.written,
    three: new Map(names.map((name) => [name, three.filesOf(name)])),
    writtenByThree: three.written,
  };
}

/** Lets the disk fail. The result ends this, and returns whether it has failed. */
function failDisk({part, failure}: Cell, {port}: Bench, victim: string): () => boolean {
  const machine = port.machines.machine(victim);
  const {disk} = machine;
  const where = (place: DiskPlace): boolean => isIn(part, place, disk);
  if (failure === 'one flipped byte' || failure === 'all sectors flipped') return damageStored(part, failure, disk);
  if (failure === 'power cut before fsync') {
    let hasFailed = false;
    const stop = disk.onWrite((place) => {
      if (hasFailed || !where(place)) return;
      hasFailed = true;
      port.at(port.nowUs(), () => machine.powerOff());
    });
    return () => {
      stop();
      return hasFailed;
    };
  }
  const handle = disk.inject({...ruleFor(failure), where});
  return () => {
    handle.lift();
    return handle.hitCount > 0;
  };
}

function ruleFor(failure: SectorDamage | 'ignored fsync' | `EIO on ${DiskCall}`): DiskFaultRule {
  if (failure === 'ignored fsync') return {kind: 'directory-sync-ignored'};
  if (!failure.startsWith('EIO on ')) return {kind: ruleOf(failure as SectorDamage)};
  return {kind: 'error', operations: [operationOf(failure.slice('EIO on '.length) as DiskCall)], code: 'EIO'};
}

/** Changes one byte in the middle of the newest file, or one in each sector. It is one that is not zero, because most pages are not full. */
function damageStored(part: DiskPart, failure: 'one flipped byte' | 'all sectors flipped', disk: SimDisk) {
  const sectors = sectorsOf(part, disk);
  const newest = sectors.filter(({path}) => path === sectors.at(-1)?.path);
  const middle = Math.floor(newest.length / 2);
  const damaged = failure === 'one flipped byte' ? newest.slice(middle, middle + 1) : sectors;
  for (const path of new Set(damaged.map((one) => one.path))) {
    const bytes = must(disk.peek(path), 'a file with sectors');
    for (const {sector} of damaged.filter((one) => one.path === path)) {
      const start = sector * SECTOR_SIZE;
      const used = [...bytes.subarray(start, start + SECTOR_SIZE).keys()].filter((at) => bytes[start + at] !== 0);
      const at = start + must(used[Math.floor(used.length / 2)], 'a sector with data');
      bytes[at] = (bytes[at] as number) ^ 0x55;
    }
    disk.importFile(path, bytes);
  }
  return () => damaged.length > 0;
}

/** Lets the member do what belongs to the phase. */
function work(bench: Bench, phase: Phase, victim: string): void {
  if (phase === 'received snapshot') bench.catchUp(victim);
  else if (phase === 'defragmentation') bench.defragment(victim);
  else if (phase === 'writes') bench.write(victim, 25);
}

/** Runs one cell. `inspect` gets the files with which the member starts for the last time, and what was acknowledged. */
export function runCell(
  cell: Cell,
  prepared: Prepared,
  inspect?: (files: DataFiles, written: Written) => void,
): CellResult {
  const {phase, release} = cell;
  const isReceiving = phase === 'received snapshot';
  const names = isReceiving ? ['m1', 'm2', 'm3'] : ['m1'];
  const victim = names.at(-1) as string;
  const bench = new Bench(release, names, isReceiving ? prepared.writtenByThree : prepared.written);
  const {port, exits} = bench;
  for (const name of names) bench.put(name, isReceiving ? must(prepared.three.get(name), 'a member') : prepared.alone);
  if (isReceiving) bench.start('m1', 'm2');
  const startsLate = isReceiving || phase === 'start';
  if (!startsLate && phase !== 'while stopped') bench.start(victim);
  const repairsBefore = repairsIn(bench);
  const endFailure = failDisk(cell, bench, victim);
  if (startsLate) bench.start(victim);
  work(bench, phase, victim);
  const message = exits.get(victim);
  exits.clear();
  if (!endFailure()) return {outcome: 'unreached'};
  // Only then does the member read what the medium holds.
  port.machines.machine(victim).powerOff();
  inspect?.(bench.filesOf(victim), bench.written);
  bench.start(victim);
  if (isReceiving) bench.catchUp(victim);
  const difference = bench.isUp(victim) ? bench.compare(victim) : undefined;
  const last = exits.get(victim);
  if (last !== undefined) return {outcome: 'exits', message: last};
  const exited = message === undefined ? {} : {message};
  if (difference !== undefined) return {outcome: difference, ...exited};
  if (message !== undefined) return {outcome: 'restarts', message};
  return {outcome: repairsIn(bench) > repairsBefore ? 'repaired' : 'unharmed'};
}

/** How often members have cut off the end of a WAL, or renamed a snapshot that they cannot read. */
function repairsIn({port}: Bench): number {
  const marks = port.sim.trace.marks();
  return (marks['wal: torn tail repaired'] ?? 0) + (marks['snap: broken file renamed'] ?? 0);
}
