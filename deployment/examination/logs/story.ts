// deployment/examination/logs/story.ts: the processes of each member in order: when each started, what stalled, and how it ended.
// From the second on, processes in a row that end alike are one item, and the number of items is limited, so a log of any size fits.
import {secondsBetween} from './entry.ts';

export interface Moment {
  /** Of the line. */
  readonly number: number;
  readonly time: string | undefined;
}

export interface Stall extends Moment {
  readonly kind: 'fdatasync' | 'apply';
  /** As etcd has printed it. */
  readonly took: string;
  readonly seconds: number;
}

export interface Ending extends Moment {
  /** `reported`: only systemd, the kernel or Kubernetes tell of it. `closed`: etcd has shut down without giving a reason. */
  readonly how: 'signal' | 'fatal' | 'panic' | 'reported' | 'closed';
  readonly text: string;
}

export interface Process {
  /** Undefined: the log begins later. */
  readonly start: Moment | undefined;
  release: string | undefined;
  /** It has become ready for clients. */
  hasServed: boolean;
  /** The longest of each kind, if it took a second or more. */
  stalls: Stall[];
  /** Undefined: the log ends, or the next start follows without an end. */
  end: Ending | undefined;
  /** So many in a row have ended alike. The other fields are those of the first, apart from the stalls. */
  count: number;
  /** The end of the last of them, or its start if it has none. */
  until: Moment | undefined;
}

export interface MemberStory {
  readonly source: string;
  /** If the lines of the source name it. */
  readonly member: string | undefined;
  readonly processes: Process[];
  /** Further processes, for which there was no room. */
  omittedCount: number;
  /** How many got a signal soon after their start. */
  stoppedSoonCount: number;
}

const ITEMS_MAX = 20;
/** The first ones are kept, because trouble begins there. */
const FIRST_ITEMS = 5;
/** Probes and a kubelet that recreates its pods stop a process within this time. */
const SOON_SECONDS = 600;
/** The step of a program that runs etcd, such as k3s, which starts it twice in one process. */
export const WRAPPER_STEP = 0;

const keyOf = ({end, release}: Process): string =>
  `${release} ${end?.how} ${end?.text.replace(/\b[\da-fx]*\d[\da-f]*\b/g, '')}`;

const isExit = (end: Ending | undefined): boolean => end?.how === 'fatal' || end?.how === 'panic';

function withStall(stalls: readonly Stall[], stall: Stall): Stall[] {
  const others = stalls.filter(({kind}) => kind !== stall.kind);
  const longer = stalls.find(({kind, seconds}) => kind === stall.kind && seconds >= stall.seconds);
  return [...others, longer ?? stall].sort((a, b) => a.number - b.number);
}

/** Gets the events of one member in order. */
export class StoryWriter {
  private readonly story: MemberStory;
  private current: Process | undefined;
  /** The first and the latest line of the start of `current`. */
  private steps: [first: number, latest: number] = [0, 0];

  constructor(source: string, member: string | undefined) {
    this.story = {source, member, processes: [], omittedCount: 0, stoppedSoonCount: 0};
  }

  /** A start prints several lines. `step`: the position of this one among them. */
  started(at: Moment, step: number, release: string | undefined): void {
    const {current} = this;
    const [first, latest] = this.steps;
    const isWrapped = first === WRAPPER_STEP && step !== WRAPPER_STEP;
    const isSame =
      current?.start !== undefined &&
      (isWrapped ? (current.end?.how ?? 'closed') === 'closed' : current.end === undefined && step > latest);
    const process = isSame ? current : this.next(at);
    this.steps = [isSame ? first : step, step];
    process.end = undefined;
    process.release ??= release;
  }

  served(): void {
    this.running().hasServed = true;
  }

  stalled(stall: Stall): void {
    const process = this.current ?? this.next(undefined);
    process.stalls = withStall(process.stalls, stall);
  }

  ended(end: Ending): void {
    const before = this.current?.end;
    if (this.current === undefined || before === undefined) this.running().end = end;
    else if (before.how === 'closed') this.current.end = end.how === 'closed' ? before : end;
    // After the logger, Go prints the same panic again.
    else if (isExit(end) ? !repeats(end, before) : end.how === 'signal') this.next(undefined).end = end;
  }

  finish(): MemberStory {
    // Without an end, the last one has not ended like those before it.
    this.store(this.current?.end !== undefined);
    return this.story;
  }

  private running(): Process {
    return this.current !== undefined && this.current.end === undefined ? this.current : this.next(undefined);
  }

  private next(start: Moment | undefined): Process {
    this.store();
    this.current = {
      start,
      release: undefined,
      hasServed: false,
      stalls: [],
      end: undefined,
      count: 1,
      until: undefined,
    };
    return this.current;
  }

  private store(mayJoin = true): void {
    const {current, story} = this;
    if (current === undefined) return;
    const {start, end, stalls} = current;
    if (end?.how === 'signal' && (secondsBetween(start?.time, end.time) ?? SOON_SECONDS) < SOON_SECONDS)
      story.stoppedSoonCount++;
    const last = story.processes.at(-1);
    // A process that serves after others that could not is news.
    const isAlike = (other: Process | undefined): boolean =>
      other !== undefined && keyOf(other) === keyOf(current) && other.hasServed === current.hasServed;
    if (mayJoin && last !== undefined && isAlike(last) && isAlike(story.processes.at(-2))) {
      last.count++;
      last.until = end ?? start;
      last.stalls = stalls.reduce(withStall, last.stalls);
    } else if (story.processes.push(current) > ITEMS_MAX) this.dropOne();
  }

  /** If possible one whose last words are not lost with it. */
  private dropOne(): void {
    const {processes} = this.story;
    const keys = processes.map(keyOf);
    const isSpare = ({end}: Process, i: number): boolean =>
      i >= FIRST_ITEMS && i < ITEMS_MAX && (!isExit(end) || keys.some((key, j) => j !== i && key === keys[i]));
    const [dropped] = processes.splice(Math.max(FIRST_ITEMS, processes.findIndex(isSpare)), 1);
    this.story.omittedCount += dropped?.count ?? 0;
  }
}

const REPEATED_LENGTH = 20;

const repeats = (end: Ending, before: Ending): boolean =>
  end.text.startsWith('panic: ') && before.text.includes(end.text.slice('panic: '.length).slice(0, REPEATED_LENGTH));

/** In seconds; 0 if none took a second. */
export const longestSync = (stories: readonly MemberStory[]): number =>
  stories
    .flatMap(({processes}) => processes.flatMap(({stalls}) => stalls))
    .reduce((longest, {kind, seconds}) => (kind === 'fdatasync' ? Math.max(longest, seconds) : longest), 0);

/**
 * The starts that were cut off before they served. etcd handles signals only once it is ready (etcdmain/etcd.go), so
 * even a SIGTERM leaves no line then. The last process can still be running.
 */
export function killedStartCount({processes}: MemberStory): number {
  const isKilled = ({end}: Process, i: number): boolean =>
    end === undefined ? i < processes.length - 1 : end.how === 'reported' && end.text.includes('code=killed');
  return processes
    .filter((process, i) => process.start !== undefined && !process.hasServed && isKilled(process, i))
    .reduce((sum, {count}) => sum + count, 0);
}
