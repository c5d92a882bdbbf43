// cluster/engines/binary/etcd-blocks.ts: the basic blocks of etcd, raft and bbolt, and the set of those that a search has reached.
// A run gets breakpoints only at the others, so measuring costs less the more is known.
import {hashText} from '../../../base/digest.ts';
import {blocksOf} from '../../../sim/linux/executable/go-blocks.ts';
import type {FunctionSpec} from '../../../sim/linux/supervision.ts';

interface Block {
  /** `mvcc.(*store).Compact@3` is the third block of that function. A change to another function does not rename it. */
  readonly name: string;
  readonly hash: number;
  readonly address: number;
}

/** The hashes of the names of blocks. Plain data for a job, which means the same for every binary. */
export type BlockHashes = Int32Array;

export class KnownBlocks {
  private readonly all = new Set<number>();
  private copy: BlockHashes | undefined;

  get count(): number {
    return this.all.size;
  }

  /** The set as it is now. Later additions do not change it. */
  get hashes(): BlockHashes {
    this.copy ??= Int32Array.from(this.all);
    return this.copy;
  }

  /** Takes the hashes of names, and returns those that are new. */
  add(hashes: readonly number[]): number[] {
    const added = hashes.filter((hash) => !this.all.has(hash));
    for (const hash of added) this.all.add(hash);
    if (added.length > 0) this.copy = undefined;
    return added;
  }
}

const decoded = new WeakMap<FunctionSpec['own'], readonly Block[]>();

function allBlocksOf({table, own}: FunctionSpec): readonly Block[] {
  const blocks =
    decoded.get(own) ??
    own.flatMap((one) =>
      // A function that cannot be decoded counts as one block.
      (blocksOf(table, one) ?? [[one.address]])
        .flatMap((addresses) => addresses.slice(0, 1))
        .map((address, index) => {
          const name = `${one.name}@${index + 1}`;
          return {name, hash: hashText(name), address};
        }),
    );
  decoded.set(own, blocks);
  return blocks;
}

/** The names of the blocks that are not known, by their addresses. */
export function unknownBlocksOf(functions: FunctionSpec, known: BlockHashes): Map<number, string> {
  const hashes = new Set(known);
  const unknown = allBlocksOf(functions).filter(({hash}) => !hashes.has(hash));
  return new Map(unknown.map(({address, name}) => [address, name]));
}
