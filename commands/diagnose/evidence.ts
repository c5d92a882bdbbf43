// commands/diagnose/evidence.ts: what logs contain: the phrases of signatures, and the releases. Nothing is parsed, so
// it does not matter what journalctl, kubectl or Compose put around a line, or where it is cut off.
import {bytesOfLog, type LogSource} from './log-source.ts';
import {PhraseSearch} from './phrase-search.ts';

export interface SeenLine {
  readonly source: string;
  readonly number: number;
  readonly text: string;
}

export interface Evidence {
  /** By phrase: its first line, and how often it occurs. */
  readonly phrases: ReadonlyMap<string, {readonly first: SeenLine; readonly count: number}>;
  /** In the order in which they appear. */
  readonly releases: readonly string[];
  readonly lineCount: number;
}

/** What stands before the release at each start. The second one is also escaped, in the JSON of Docker and journalctl. */
const BEFORE_RELEASE = ['etcd version: ', 'etcd-version', 'local-server-version', 'starting server... [version: '];
const RELEASE = /^[\\": ]*(\d\.\d{1,2}\.\d{1,3})\b/;
const RELEASES_MAX = 20;
const NEWLINE = 10;
/** A longer line is searched in pieces. */
const LINE_SIZE_MAX = 1 << 20;
/** How much of a line is kept before and after its phrase. */
const SHOWN = {before: 220, after: 260};

function countLines(bytes: Buffer, end: number): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0 && at < end; at = bytes.indexOf(NEWLINE, at + 1)) count++;
  return count;
}

function textAround(bytes: Buffer, at: number): string {
  const start = bytes.lastIndexOf(NEWLINE, at) + 1;
  const next = bytes.indexOf(NEWLINE, at);
  const end = next < 0 ? bytes.length : next;
  const [from, to] = [Math.max(start, at - SHOWN.before), Math.min(end, at + SHOWN.after)];
  const text = `${from > start ? '…' : ''}${bytes.toString('utf8', from, to).trim()}${to < end ? '…' : ''}`;
  return text.replace(/,\\?"stacktrace\\?":.*/s, '…');
}

/** Throws InputError. */
export async function evidenceIn(sources: readonly LogSource[], wanted: readonly string[]): Promise<Evidence> {
  const search = new PhraseSearch([...wanted, ...BEFORE_RELEASE]);
  const phrases = new Map<string, {readonly first: SeenLine; count: number}>();
  const releases = new Set<string>();
  let lineCount = 0;
  for (const source of sources) {
    const linesBefore = lineCount;
    const scan = (bytes: Buffer): void => {
      search.each(bytes, (phrase, at) => {
        const known = phrases.get(phrase);
        if (known !== undefined) known.count++;
        else if (BEFORE_RELEASE.includes(phrase)) {
          const [, release] = RELEASE.exec(bytes.toString('latin1', at + phrase.length, at + phrase.length + 20)) ?? [];
          if (release !== undefined && releases.size < RELEASES_MAX) releases.add(release);
        } else {
          const number = lineCount - linesBefore + countLines(bytes, at) + 1;
          phrases.set(phrase, {first: {source: source.name, number, text: textAround(bytes, at)}, count: 1});
        }
      });
      lineCount += countLines(bytes, bytes.length);
    };
    let rest: Buffer = Buffer.alloc(0);
    for await (const chunk of bytesOfLog(source)) {
      const bytes = Buffer.concat([rest, chunk]);
      const end = Math.max(
        bytes.lastIndexOf(NEWLINE) + 1,
        bytes.length > LINE_SIZE_MAX * 2 ? bytes.length - LINE_SIZE_MAX : 0,
      );
      scan(bytes.subarray(0, end));
      rest = bytes.subarray(end);
    }
    if (rest.length > 0) scan(Buffer.concat([rest, Buffer.of(NEWLINE)]));
  }
  return {phrases, releases: [...releases], lineCount};
}

/** People also quote only a part of a message. */
export function withQuotedParts(evidence: Evidence, line: SeenLine, wanted: readonly string[]): Evidence {
  const quoted = line.text.toLowerCase().replace(/\s+/g, ' ').trim();
  const isPart = (phrase: string): boolean =>
    quoted.includes(' ') && phrase.includes(quoted) && 2 * quoted.length >= phrase.length;
  const parts = wanted.filter(isPart).map((phrase) => [phrase, {first: line, count: 1}] as const);
  return {...evidence, phrases: new Map([...parts, ...evidence.phrases])};
}
