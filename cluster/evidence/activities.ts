// cluster/evidence/activities.ts: what each member was in the middle of, and what binaries have logged. A story tells the work that a
// crash or the failure has interrupted.

/** By what a member begins to do: the lines of its log at the beginning and at the end, in zap's words and in those of 3.3. */
const WORKS: readonly (readonly [what: string, begins: RegExp, ends: RegExp])[] = [
  // etcd: EtcdServer.applySnapshot.
  ['apply the snapshot', /applying snapshot/, /applied snapshot|finished applying (?:incoming )?snapshot/],
  // etcd: treeIndex.Compact and store.scheduleCompaction.
  ['compact its store', /compact tree index|store\.index: compact/, /finished scheduled compaction|Failed compaction/],
  // etcd: maintenanceServer.Defragment.
  ['defragment its database', /starting (?:to )?defragment/, /(?:finished|failed to) defragment/],
  // etcd: corruptionChecker.InitialCheck.
  [
    'compare its hash with those of its peers',
    /starting initial corruption check/,
    /initial corruption checking passed|succeeded on initial corruption/,
  ],
];

/** From the start of a process until it serves clients. */
export const STARTING = 'start';

export interface Activity {
  readonly member: string;
  /** It completes "m1 begins to …". */
  readonly what: string;
  readonly fromUs: number;
  /** Undefined: it lasts to the end of the run. */
  untilUs?: number;
  /** The process has ended first. */
  isInterrupted?: true;
}

export interface PrintedLine {
  readonly member: string;
  readonly atUs: number;
  readonly text: string;
}

export class Activities {
  readonly all: Activity[] = [];
  readonly lines: PrintedLine[] = [];
  private readonly open = new Map<string, Activity>();

  begin(member: string, what: string, fromUs: number): void {
    if (this.open.has(`${member} ${what}`)) return;
    const activity = {member, what, fromUs};
    this.all.push(activity);
    this.open.set(`${member} ${what}`, activity);
  }

  end(member: string, what: string, atUs: number): void {
    const activity = this.open.get(`${member} ${what}`);
    if (activity !== undefined) activity.untilUs = atUs;
    this.open.delete(`${member} ${what}`);
  }

  printed(line: PrintedLine): void {
    const {member, atUs, text} = line;
    this.lines.push(line);
    for (const [what, begins, ends] of WORKS) {
      if (ends.test(text)) this.end(member, what, atUs);
      else if (begins.test(text)) this.begin(member, what, atUs);
    }
  }

  processEnded(member: string, atUs: number): void {
    for (const activity of this.open.values()) {
      if (activity.member !== member) continue;
      activity.isInterrupted = true;
      this.end(member, activity.what, atUs);
    }
  }
}
