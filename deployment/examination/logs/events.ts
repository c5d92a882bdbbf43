// deployment/examination/logs/events.ts: the entries that tell of a start, a stall or an end, and what they add to a story.
import {type Entry, fieldOf, type Level, levelOf, timeOf, wordsOf} from './entry.ts';
import {squeezed} from './squeezed.ts';
import {type Ending, type Stall, type StoryWriter, WRAPPER_STEP} from './story.ts';
import {hasPatch, releaseIn, VERSION_PHRASES} from './versions.ts';

export const READY = 'ready to serve client requests';

/** With their position among the lines of one start. etcd: etcdmain/etcd.go, embed/etcd.go. */
const STARTS: Readonly<Record<string, number>> = {
  'starting k3s v': WRAPPER_STEP,
  'starting rke2 v': WRAPPER_STEP,
  'starting etcd setup': WRAPPER_STEP,
  '"running: ","args"': 1,
  'etcdmain: etcd version': 2,
  // Up to 3.4, etcd writes to the journal without its time, level and package.
  ']: etcd version': 2,
  'starting an etcd server': 3,
};

export const START_PHRASES = Object.keys(STARTS).filter((phrase) => STARTS[phrase] !== WRAPPER_STEP);

/** etcd: pkg/osutil. The last ones are those of systemd, Linux and Kubernetes. */
const ENDS: Readonly<Record<string, Ending['how']>> = {
  'received signal; shutting down': 'signal',
  'signal, shutting down': 'signal',
  'closed etcd server': 'closed',
  'main process exited, code=': 'reported',
  'out of memory: kill': 'reported',
  'reason: oomkilled': 'reported',
};

const STALLS: Readonly<Record<string, Stall['kind']>> = {
  'slow fdatasync': 'fdatasync',
  'sync duration of': 'fdatasync',
  'apply request took too long': 'apply',
  'took too long (': 'apply',
};

/** An entry with one of these may be an exit; its level decides. */
const NEAR_EXIT = [
  'flag provided but not defined',
  'failed to verify flags',
  'error verifying flags',
  'invalid value',
  'invalid boolean value',
  'has been permanently removed',
  'leaderelection lost',
  'unable to create storage backend',
];

/** Only entries with one of these are examined. */
export const EVENT_PHRASES = [READY, ...[STARTS, ENDS, STALLS].flatMap(Object.keys), ...VERSION_PHRASES, ...NEAR_EXIT];

/** Of levels, which are too short for a phrase: a rare part of each, and what must stand before it. */
const SHORT_MARKS: readonly (readonly [rare: string, before: string])[] = [
  ['fata', ''],
  ['panic', ''],
  ['|', 'cf'],
  ['==>', 'r'],
];

/** `bytes`: squeezed. */
export function eachLevelMark(bytes: Buffer, onFound: (at: number) => void): void {
  for (const [rare, before] of SHORT_MARKS)
    for (let at = bytes.indexOf(rare); at >= 0; at = bytes.indexOf(rare, at + 1))
      if (before === '' || before.includes(String.fromCharCode(bytes[at - 1] ?? 0))) onFound(at);
}

const TOOK = /^(?:.*?took[:=])??((?:[\d.]+[hm])*[\d.]+s)/;
const TOOK_DISTANCE = 100;
const UNIT_SECONDS: Readonly<Record<string, number>> = {h: 3600, m: 60, s: 1};

/** After a phrase that ends at `end` of squeezed bytes. Go prints less than a second in other units, so that gives undefined. */
export const tookAfter = (bytes: Buffer, end: number): string | undefined =>
  TOOK.exec(bytes.toString('latin1', end, end + TOOK_DISTANCE))?.[1];

export const isStall = (phrase: string): boolean => Object.hasOwn(STALLS, phrase);

const secondsOf = (took: string): number =>
  [...took.matchAll(/([\d.]+)([hms])/g)].reduce(
    (sum, [, count, unit]) => sum + Number(count) * (UNIT_SECONDS[unit ?? ''] ?? 0),
    0,
  );

export interface Event {
  readonly entry: Entry;
  readonly level: Level;
  /** Those of EVENT_PHRASES that it has. */
  readonly phrases: string[];
  took: string | undefined;
  /** The text of the entry before it, if it is near. */
  readonly before: () => string | undefined;
}

/** A journal of a whole machine tells of the ends of other programs too. */
const ABOUT_ETCD = /etcd|k3s|rke2|oomkilled/;
const IN_JOURNAL = / etcd\w*\[\d+\]: /;

export function tell(writer: () => StoryWriter, {entry, level, phrases, took, before}: Event, number: number): void {
  const {text} = entry;
  const at = {number, time: timeOf(text)};
  const release = releaseIn(entry) ?? '';
  if (level === 'fatal' || level === 'panic') return writer().ended({...at, how: level, text: wordsOf(text)});
  for (const phrase of phrases) {
    const [step, how, kind] = [STARTS[phrase], ENDS[phrase], STALLS[phrase]];
    if (phrase === READY) writer().served();
    else if (step !== undefined) writer().started(at, step, hasPatch(release) ? release : undefined);
    else if (kind !== undefined && took !== undefined) writer().stalled({...at, kind, took, seconds: secondsOf(took)});
    else if (how === 'signal') {
      const signal = fieldOf(text, 'signal') ?? /received (\w+) signal/.exec(text)?.[1] ?? '';
      writer().ended({...at, how, text: {terminated: 'SIGTERM', interrupt: 'SIGINT'}[signal] ?? 'a signal'});
    } else if (how !== undefined && ABOUT_ETCD.test(squeezed(text))) {
      const last = before() ?? '';
      // Such a line has no level, so only its place shows that it is the reason.
      const isReason = IN_JOURNAL.test(last) && levelOf(last) === 'unknown' && text.includes('code=exited');
      writer().ended({...at, how, text: `${wordsOf(text)}${isReason ? `, after: ${wordsOf(last)}` : ''}`});
    }
  }
}
