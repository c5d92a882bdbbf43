// deployment/examination/logs/evidence.ts: what logs contain: the phrases of signatures, the releases, and the story and state of each member.
// Only the few entries with such a phrase are examined, so it does not matter what else is around them.
import {
  beginsEntry,
  ENTRY_LINES_MAX,
  type Entry,
  entryAt,
  firstReleaseOf,
  type Level,
  levelOf,
  memberOf,
  type Sample,
  type SeenLine,
  timeOf,
} from './entry.ts';
import {EVENT_PHRASES, type Event, eachLevelMark, isStall, tell, tookAfter} from './events.ts';
import {bytesOfLog, type LogSource} from './log-source.ts';
import {LoggedMember, STATE_PHRASES} from './logged-member.ts';
import {PhraseSearch} from './phrase-search.ts';
import {SqueezedLines, squeezed} from './squeezed.ts';
import {type MemberStory, StoryWriter} from './story.ts';
import {HEAD_LINE_COUNT, hasPatch, releaseIn} from './versions.ts';

export interface Sighting {
  /** The first entries that have the phrase, and the first exits. */
  readonly samples: Sample[];
  count: number;
  /** By source: the number of its last line. */
  readonly lastLines: Map<string, number>;
}

export interface Evidence {
  readonly phrases: ReadonlyMap<string, Sighting>;
  /** In the order in which they appear. */
  readonly releases: readonly string[];
  readonly lineCount: number;
  readonly stories: readonly MemberStory[];
  readonly members: readonly LoggedMember[];
  /** The user has singled this text out. */
  readonly isMessage?: true;
}

const RELEASES_MAX = 20;
const MEMBERS_MAX = 20;
const SAMPLES_MAX = 12;
const NEWLINE = 10;
const ESCAPE = 27;
/** A longer line is searched in pieces. */
const LINE_SIZE_MAX = 1 << 20;
/** How much of an entry is kept before and after its phrase. */
const SHOWN = {before: 220, after: 260};
const COLOUR = new RegExp(`${String.fromCharCode(ESCAPE)}\\[[\\d;]*[mK]`, 'g');

export const isExit = ({level}: {readonly level: Level}): boolean => level === 'fatal' || level === 'panic';

function textAround(text: string, phrase: string): string {
  const letters = [...phrase.replace(/[^a-z\d]/g, '')].join('\\W*');
  const at = Math.max(0, text.search(new RegExp(letters, 'i')));
  const [from, to] = [Math.max(0, at - SHOWN.before), at + SHOWN.after];
  const shown = `${from > 0 ? '…' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}`;
  // A slice would keep its whole entry in memory.
  return Buffer.from(shown.replace(/, ?"stacktrace":.*/, '…')).toString();
}

const withoutColours = (bytes: Buffer): Buffer =>
  bytes.includes(ESCAPE) ? Buffer.from(bytes.toString('latin1').replace(COLOUR, ''), 'latin1') : bytes;

/** Before the last entry, which may go on in the next chunk. */
function endOfWholeEntries(bytes: Buffer): number {
  const lastLine = bytes.lastIndexOf(NEWLINE) + 1;
  if (bytes.length - lastLine > LINE_SIZE_MAX * 2) return bytes.length - LINE_SIZE_MAX;
  let end = lastLine;
  for (let i = 0; end > 1 && i < ENTRY_LINES_MAX && lastLine - end < LINE_SIZE_MAX; i++) {
    const start = bytes.lastIndexOf(NEWLINE, end - 2) + 1;
    if (beginsEntry(withoutColours(bytes.subarray(start, end - 1)).toString())) return start;
    end = start;
  }
  // A short text without any beginning of an entry stays together.
  return end === 0 ? 0 : lastLine;
}

async function* piecesOf(source: LogSource): AsyncGenerator<SqueezedLines> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of bytesOfLog(source)) {
    const bytes = Buffer.concat([rest, chunk]);
    const end = endOfWholeEntries(bytes);
    yield new SqueezedLines(withoutColours(bytes.subarray(0, end)));
    rest = bytes.subarray(end);
  }
  yield new SqueezedLines(withoutColours(rest));
}

type Hit = readonly [phrase: string, start: number, end: number];

/** By the index of each of their lines. `headCount`: so many of the lines belong to the head of the log. */
function eventsIn(lines: SqueezedLines, hits: readonly Hit[], headCount: number): Map<number, Event> {
  const events = new Map<number, Event>();
  const eventOf = (index: number): Event => {
    const known = events.get(index);
    if (known !== undefined) return known;
    const entry = entryAt(lines, index);
    const before = (): string | undefined => (entry.first === 0 ? undefined : entryAt(lines, entry.first - 1).text);
    const event = {entry, level: levelOf(entry.text), phrases: [], took: undefined, before};
    for (let i = entry.first; i <= entry.last; i++) if (!events.has(i)) events.set(i, event);
    return event;
  };
  eachLevelMark(lines.bytes, (at) => eventOf(lines.indexAt(at)));
  for (const [phrase, start, end] of hits) {
    const took = isStall(phrase) ? tookAfter(lines.bytes, end) : undefined;
    if (isStall(phrase) && took === undefined) continue;
    const event = eventOf(lines.indexAt(start));
    event.phrases.push(phrase);
    event.took ??= took;
  }
  for (let index = 0; index < Math.min(headCount, lines.count); index++)
    if (releaseIn(entryAt(lines, index)) !== undefined) eventOf(index);
  return events;
}

/** The item of the member that the entry names. */
function ofMember<T>(items: Map<string | undefined, T>, {text}: Entry, create: (member: string | undefined) => T): T {
  const named = memberOf(text);
  const member = items.size < MEMBERS_MAX || items.has(named) ? named : undefined;
  return items.getOrInsertComputed(member, () => create(member));
}

/** Throws InputError. */
export async function evidenceIn(sources: readonly LogSource[], wanted: readonly string[]): Promise<Evidence> {
  const [ofCauses, ofEvents] = [new Set(wanted), new Set([...EVENT_PHRASES, ...STATE_PHRASES])];
  const search = new PhraseSearch([...new Set([...ofCauses, ...ofEvents])]);
  const phrases = new Map<string, Sighting>();
  const releases = new Set<string>();
  const stories: MemberStory[] = [];
  const members: LoggedMember[] = [];
  let lineCount = 0;
  for (const source of sources) {
    const {name} = source;
    const linesBefore = lineCount;
    const writers = new Map<string | undefined, StoryWriter>();
    const logged = new Map<string | undefined, LoggedMember>();
    for await (const lines of piecesOf(source)) {
      const firstNumber = lineCount - linesBefore + 1;
      const hits: Hit[] = [];
      search.each(lines.bytes, (...hit) => hits.push(hit));
      const events = eventsIn(
        lines,
        hits.filter(([phrase]) => ofEvents.has(phrase)),
        HEAD_LINE_COUNT - firstNumber + 1,
      );
      const sampleOf = ({first, text}: Entry, phrase: string): Sample => ({
        source: name,
        number: firstNumber + first,
        time: timeOf(text),
        member: memberOf(text),
        text: textAround(text, phrase),
        level: levelOf(text),
        firstRelease: firstReleaseOf(text),
      });
      for (const event of [...new Set(events.values())].sort((a, b) => a.entry.first - b.entry.first)) {
        const {entry} = event;
        const release = releaseIn(entry) ?? '';
        if (hasPatch(release) && releases.size < RELEASES_MAX) releases.add(release);
        tell(
          () => ofMember(writers, entry, (member) => new StoryWriter(name, member)),
          event,
          firstNumber + entry.first,
        );
        ofMember(logged, entry, (member) => new LoggedMember(member ?? name)).note(event, (phrase) =>
          sampleOf(entry, phrase),
        );
      }
      for (const [phrase, start] of hits) {
        if (!ofCauses.has(phrase)) continue;
        const index = lines.indexAt(start);
        const seen: Sighting = phrases.get(phrase) ?? {samples: [], count: 0, lastLines: new Map()};
        if (seen.count++ === 0) phrases.set(phrase, seen);
        seen.lastLines.set(name, firstNumber + index);
        const event = events.get(index);
        if (seen.samples.length >= SAMPLES_MAX * (event !== undefined && isExit(event) ? 2 : 1)) continue;
        seen.samples.push(sampleOf(event?.entry ?? entryAt(lines, index), phrase));
      }
      lineCount += lines.count;
    }
    members.push(...logged.values());
    stories.push(...[...writers.values()].map((writer) => writer.finish()));
  }
  return {phrases, releases: [...releases], lineCount, stories, members};
}

/** People also quote only a part of a message. */
export function asMessage(evidence: Evidence, line: SeenLine, wanted: readonly string[]): Evidence {
  const quoted = squeezed(line.text);
  const isPart = (phrase: string): boolean =>
    /\S\s+\S/.test(line.text) && squeezed(phrase).includes(quoted) && 2 * quoted.length >= squeezed(phrase).length;
  const seen: Sighting = {
    samples: [{...line, level: 'unknown', time: undefined}],
    count: 1,
    lastLines: new Map([[line.source, line.number]]),
  };
  const parts = wanted.filter(isPart).map((phrase) => [phrase, seen] as const);
  return {...evidence, phrases: new Map([...parts, ...evidence.phrases]), isMessage: true};
}
