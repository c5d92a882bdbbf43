// tools/upgrade-truth/outages/damage-files.ts: what disks and people do to the files of a real member.
// It shares no code with the product's readers, which it helps to measure.
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from 'node:fs';
import {dirname, join} from 'node:path';
import type {Random} from '../../../base/random.ts';
import {copyFolder, type RealMachine} from '../machines.ts';
import type {FileDamage} from './outage.ts';
import {writtenValue} from './writer.ts';

const PAGE_SIZE = 4096;
/** A WAL is damaged within so many of its last writes. A power cut tears only the very last. */
const TAIL_LENGTHS = [1, 1, 1, 3, 30];

export type Folders = Pick<RealMachine, 'dataDir' | 'walDir'>;

export const databaseOf = ({dataDir}: Folders): string => join(dataDir, 'member/snap/db');
const walOf = ({dataDir, walDir}: Folders): string => walDir ?? join(dataDir, 'member/wal');

const filesIn = (folder: string, end: string): string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith(end))
    .sort()
    .map((name) => join(folder, name));

function overwrite(path: string, offset: number, bytes: Uint8Array): void {
  const file = openSync(path, 'r+');
  writeSync(file, bytes, 0, bytes.length, offset);
  closeSync(file);
}

/** Free pages can have older copies. */
export function placesOf(text: string, path: string): number[] {
  const bytes = readFileSync(path);
  const places: number[] = [];
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) places.push(at);
  return places;
}

export function wipe(machine: RealMachine): void {
  for (const folder of [walOf(machine), join(machine.dataDir, 'member')])
    rmSync(folder, {recursive: true, force: true});
}

/** Also of a member that runs. The copy is as a snapshot of its disk. */
export async function copyFolders(from: RealMachine, to: Folders): Promise<void> {
  const child = from.running?.child;
  child?.kill('SIGSTOP');
  mkdirSync(dirname(to.dataDir), {recursive: true});
  if (existsSync(from.dataDir)) await copyFolder(from.dataDir, to.dataDir);
  if (to.walDir !== undefined && existsSync(walOf(from))) await copyFolder(walOf(from), to.walDir);
  child?.kill('SIGCONT');
}

/** `old`: an earlier copy of its files. `earlyCount`: of the writes that every member has applied. */
export async function damageFiles(
  machine: RealMachine,
  damage: FileDamage,
  random: Random,
  old: Folders,
  earlyCount: number,
): Promise<void> {
  const database = databaseOf(machine);
  const value = writtenValue(1 + random.below(earlyCount));
  const snaps = filesIn(join(machine.dataDir, 'member/snap'), '.snap');
  const segment = (): string => filesIn(walOf(machine), '.wal').at(-1) ?? '';
  const inWal = (): number =>
    random.pick(placesOf('<the value of write ', segment()).slice(-random.pick(TAIL_LENGTHS)));
  const acts: Record<FileDamage, () => unknown> = {
    wiped: () => wipe(machine),
    gone: () => wipe(machine),
    away: () => wipe(machine),
    'old-disk': () => copyFolders({...machine, ...old}, machine),
    'old-database': () => copyFileSync(databaseOf(old), database),
    'no-database': () => rmSync(database),
    'empty-database': () => truncateSync(database),
    'cut-database': () => truncateSync(database, 3 * PAGE_SIZE),
    'zeroed-page': () => {
      for (const at of placesOf(value, database)) overwrite(database, at - (at % PAGE_SIZE), new Uint8Array(PAGE_SIZE));
    },
    'changed-value': () => {
      for (const at of placesOf(value, database)) overwrite(database, at + 1, Buffer.from('T'));
    },
    'no-snap-files': () => {
      for (const path of snaps) rmSync(path);
    },
    'damaged-snap-files': () => {
      for (const path of snaps) truncateSync(path, random.below(100));
    },
    'no-wal': () => rmSync(walOf(machine), {recursive: true}),
    'cut-wal': () => truncateSync(segment(), inWal()),
    'zeroed-wal': () => {
      const {size} = statSync(segment());
      truncateSync(segment(), inWal());
      truncateSync(segment(), size);
    },
    'changed-wal': () => overwrite(segment(), inWal() + 1, Buffer.from('T')),
  };
  await acts[damage]();
}
