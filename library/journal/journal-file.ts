// library/journal/journal-file.ts: the journal of a served cluster as a file of JSON lines (docs/formats.md).
// Guarantee: an input is in the file before a client can see its effect, so `kill -9` loses nothing that clients saw.
// A file that lacks the rest of its run ends within a line.
import {closeSync, fstatSync, ftruncateSync, openSync, readSync, writeFileSync} from 'node:fs';
import {z} from 'zod';
import {explained, reasonOf} from '../../base/host/file-failure.ts';
import {InputError} from '../../base/input-error.ts';
import type {Input, JournalEntry} from './inputs.ts';
import {JOURNAL_FORMAT} from './journal-name.ts';
import {servedWorldSchema} from './record.ts';

const JOURNAL_VERSION = 1;
const CHUNK_SIZE = 1 << 20;
const NEWLINE = 0x0a;

const headSchema = z.strictObject({
  format: z.literal(JOURNAL_FORMAT),
  formatVersion: z.literal(JOURNAL_VERSION),
  codeVersion: z.string(),
  /** As in a record. Absent: 1. */
  schedule: z.literal([1, 2]).optional(),
  seed: z.int().min(0),
  plant: z.string().optional(),
  accept: z.array(z.strictObject({check: z.string(), why: z.string()})).optional(),
  /** Releases of the initial members, by name. */
  cluster: z.record(z.string(), z.string()),
  served: servedWorldSchema,
  /** Only if the members are binaries: they are named as in a record. */
  overrides: z.array(z.strictObject({path: z.string(), value: z.unknown()})).optional(),
});

const markSchema = z.union([
  /** How far the run has come. A replay must have the same digest there. `failure`: etcdsim itself has failed. */
  z.strictObject({event: z.int().min(0), atUs: z.int().min(0), digest: z.string(), failure: z.string().optional()}),
  /** The user's code has expected the last exit of this member. */
  z.strictObject({expectedExit: z.string()}),
]);

export type JournalHead = Readonly<z.infer<typeof headSchema>>;
export type JournalMark = Readonly<z.infer<typeof markSchema>>;

export class JournalWriter {
  readonly path: string;
  readonly head: Omit<JournalHead, 'format' | 'formatVersion'>;
  /** Why the file ends early; undefined: it has everything. */
  problem: string | undefined;
  private file: number | undefined;
  private text = '';

  /** Throws InputError. */
  constructor(path: string, head: JournalWriter['head']) {
    this.path = path;
    this.head = head;
    const file = explained(path, 'write', () => openSync(path, 'wx+'));
    this.file = file;
    const line = JSON.stringify({format: JOURNAL_FORMAT, formatVersion: JOURNAL_VERSION, ...head});
    explained(path, 'write', () => writeFileSync(file, `${line}\n`));
  }

  get isClosed(): boolean {
    return this.file === undefined;
  }

  entry({event, atUs, input}: JournalEntry): void {
    if (!this.isClosed) this.add(`[${event},${atUs},${JSON.stringify(input)}]\n`);
  }

  mark(mark: JournalMark): void {
    this.add(`${JSON.stringify(mark)}\n`);
  }

  private add(line: string): void {
    this.text += line;
    if (this.text.length > CHUNK_SIZE) this.flush();
  }

  /** The system has the lines after this, so they survive the process. Nothing follows a write that has failed. */
  flush(): void {
    const {file, text} = this;
    this.text = '';
    if (text === '' || file === undefined || this.problem !== undefined) return;
    try {
      writeFileSync(file, text);
    } catch (error) {
      this.problem = reasonOf(error);
      leaveUnfinishedLine(file);
    }
  }

  close(): void {
    this.flush();
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }
}

/** A full disk has no room for a note, and a write can fail between two lines. Removing the last newline needs no room. */
function leaveUnfinishedLine(file: number): void {
  try {
    if (!endsWithinLine(file)) ftruncateSync(file, fstatSync(file).size - 1);
  } catch {
    // The file cannot be changed at all. The verdict of the served run still reports the failed write.
  }
}

function endsWithinLine(file: number): boolean {
  const last = Buffer.alloc(1);
  readSync(file, last, 0, 1, fstatSync(file).size - 1);
  return last[0] !== NEWLINE;
}

function isCutOff(path: string): boolean {
  const file = explained(path, 'read', () => openSync(path, 'r'));
  try {
    return explained(path, 'read', () => endsWithinLine(file));
  } finally {
    closeSync(file);
  }
}

/** One line after the first. */
export type JournalLine = (JournalEntry & {readonly sizeBytes: number}) | JournalMark;

export interface Journal {
  readonly head: JournalHead;
  /** The run continued after the last whole line. */
  readonly isCutOff: boolean;
  /** Reads the file again, in little memory. Throws InputError at a damaged line. */
  lines(): Generator<JournalLine>;
}

/** Throws InputError. */
export function openJournal(path: string): Journal {
  const [first = ''] = linesOf(path);
  const json = parsed(first, `${path}:1`) as {readonly formatVersion?: unknown} | null;
  if (typeof json?.formatVersion === 'number' && json.formatVersion > JOURNAL_VERSION)
    throw new InputError(
      `${path}: journal of format version ${json.formatVersion}; this etcdsim reads ${JOURNAL_VERSION}`,
    );
  const head = headSchema.safeParse(json);
  if (!head.success) throw damaged(`${path}:1`);
  return {
    head: head.data,
    isCutOff: isCutOff(path),
    *lines() {
      let number = 0;
      for (const line of linesOf(path)) if (++number > 1) yield lineOf(line, `${path}:${number}`);
    },
  };
}

function lineOf(text: string, place: string): JournalLine {
  const json = parsed(text, place);
  if (!Array.isArray(json)) {
    const mark = markSchema.safeParse(json);
    if (!mark.success) throw damaged(place);
    return mark.data;
  }
  const [event, atUs, input] = json as [number, number, Input | null | undefined];
  if (!Number.isSafeInteger(event) || !Number.isSafeInteger(atUs) || typeof input?.do !== 'string')
    throw damaged(place);
  return {event, atUs, input, sizeBytes: text.length};
}

const damaged = (place: string): InputError =>
  new InputError(`${place}: this line of the journal is damaged; a copy with only the lines before it can be used`);

function parsed(text: string, place: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw damaged(place);
  }
}

/** Only lines with an end. The last one can be cut anywhere, also inside a character. */
function* linesOf(path: string): Generator<string> {
  const file = explained(path, 'read', () => openSync(path, 'r'));
  try {
    let begun: Buffer[] = [];
    for (;;) {
      const buffer = Buffer.allocUnsafe(CHUNK_SIZE);
      let rest = buffer.subarray(
        0,
        explained(path, 'read', () => readSync(file, buffer)),
      );
      if (rest.length === 0) return;
      for (let end = rest.indexOf(NEWLINE); end >= 0; end = rest.indexOf(NEWLINE)) {
        yield begun.length === 0
          ? rest.toString('utf8', 0, end)
          : Buffer.concat([...begun, rest.subarray(0, end)]).toString();
        begun = [];
        rest = rest.subarray(end + 1);
      }
      begun.push(rest);
    }
  } finally {
    closeSync(file);
  }
}
