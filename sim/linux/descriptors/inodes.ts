// sim/linux/descriptors/inodes.ts: what Linux knows about a file besides its name and content. Only real programs ask for it, so the
// virtual disk does not have it, and a power cut loses none of it.
import type {DiskNode} from '../../disk-names.ts';
import type {Machine} from '../../machine.ts';

export interface Inode {
  readonly number: number;
  /** As for chmod(2). Undefined: no program has chosen one. */
  mode: number | undefined;
  /** By the wall clock. */
  modifiedUs: number;
}

const INODES = new WeakMap<DiskNode, Inode>();
const COUNTS = new WeakMap<Machine, number>();

export function inodeOf(machine: Machine, node: DiskNode): Inode {
  const known = INODES.get(node);
  if (known !== undefined) return known;
  const inode = {number: (COUNTS.get(machine) ?? 0) + 1, mode: undefined, modifiedUs: machine.clock.wallUs()};
  COUNTS.set(machine, inode.number);
  INODES.set(node, inode);
  return inode;
}

const USUAL_FILE_MODE = 0o600;

export const modeOf = (machine: Machine, node: DiskNode): number =>
  node.kind === 'directory' ? node.permissions : (inodeOf(machine, node).mode ?? USUAL_FILE_MODE);

export function setMode(machine: Machine, node: DiskNode, mode: number): void {
  if (node.kind === 'directory') node.permissions = mode & 0o7777;
  else inodeOf(machine, node).mode = mode & 0o7777;
}
