// cluster/evidence/outside-steps.ts: what the WALs and databases of binaries showed during a run, for the story of a
// failure. Nothing shows when a binary applies an entry, so there is no such step.
import type {Entry} from '../../server-core/raftpb/types.ts';

/** The end of a member's log. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Entries up to here are on disk; 0: that is not known. */
  readonly syncedIndex: number;
}

interface Seen {
  readonly atUs: number;
  readonly member: string;
}

export class OutsideSteps {
  /** Each entry once, with the member that was the first to write it. */
  readonly entries: (Seen & {readonly entry: Entry})[] = [];
  /** What a process has found in its files. `consistentIndex` 0: there is no database that can be read. */
  readonly starts: (Seen & {readonly lastIndex: number; readonly consistentIndex: number})[] = [];
  private readonly known = new Set<string>();
  private readonly logs = new Map<string, (LogEnd & {readonly atUs: number})[]>();

  wrote(seen: Seen, entry: Entry): void {
    const key = `${entry.index} ${entry.term}`;
    if (!this.known.has(key)) this.entries.push({...seen, entry});
    this.known.add(key);
  }

  hasLog({atUs, member}: Seen, end: LogEnd): void {
    const own = this.logs.get(member) ?? [];
    const last = own.at(-1);
    const isSame = (['lastIndex', 'lastTerm', 'syncedIndex'] as const).every((field) => last?.[field] === end[field]);
    if (!isSame) own.push({atUs, ...end});
    this.logs.set(member, own);
  }

  logAt(member: string, atUs: number): LogEnd | undefined {
    return this.logs.get(member)?.findLast((one) => one.atUs <= atUs);
  }
}
