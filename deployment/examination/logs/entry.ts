// deployment/examination/logs/entry.ts: one entry of a log, which a terminal, a mail or jq may have spread over several lines:
// its text, its level, its time, and the member in whose name journalctl, kubectl or Compose have printed it.
import {type SqueezedLines, squeezed} from './squeezed.ts';

export interface Entry {
  /** Indexes of its lines. */
  readonly first: number;
  readonly last: number;
  /** On one line, with plain spaces and quotes. */
  readonly text: string;
}

/** `fatal`, `panic`: the process exits with it. `running`: a logger says that it goes on. `unknown`: the line does not say. */
export type Level = 'fatal' | 'panic' | 'running' | 'unknown';

export interface SeenLine {
  readonly source: string;
  readonly number: number;
  readonly text: string;
}

/** An entry with a phrase. */
export interface Sample extends SeenLine {
  readonly level: Level;
  readonly time: string | undefined;
  /** If the line names it. */
  readonly member?: string | undefined;
  /** No earlier release writes an entry in this form. */
  readonly firstRelease?: string | undefined;
}

export const ENTRY_LINES_MAX = 60;
/** No terminal is narrower. */
const WIDTH_MIN = 24;
const HEAD_LENGTH = 200;

const BEGINNING = new RegExp(
  [
    /^[\s>│]*(?:$|\{\s*$|\{\W{0,3}(?:level|log)\b|time=|[A-Z]{4}\[\d|[IWEF]\d{4} |\d{4}[-/]\d\d[^\s"“”]*\s)/,
    /^[\s>│]*(?:panic:|fatal error:|Error:|goroutine \d|\S+ exited with code |\[pod\/|[\w.-]+\s+\|\s)/,
    // Before etcd has a logger, it prints these without a time. They follow the last line of the previous process.
    /^[\s>│]*(?:\[WARNING\] |flag provided but not defined: |invalid (?:boolean )?value .* for (?:flag )?-)/,
    /^[^"“”]{0,60}\s\d\d:\d\d:\d\d/,
    /\{["“”]level["“”]:/,
  ]
    .map(({source}) => source)
    .join('|'),
);

export const beginsEntry = (line: string): boolean => BEGINNING.test(line.slice(0, HEAD_LENGTH));

function continues(before: string, line: string): boolean {
  if (beginsEntry(line) || /["”]\}\s*$|^\}$/.test(before.slice(-HEAD_LENGTH))) return false;
  // A word that is too long for the rest of a line leaves that line short. jq indents each field.
  return /^\s+["“”}\]]/.test(line) || (before !== '' && before.length + line.search(/\s|$/) >= WIDTH_MIN);
}

const isOpen = (line: string): boolean =>
  line.split(/["“”]/).length % 2 === 0 || line.lastIndexOf('{') > line.lastIndexOf('}');

/** A terminal fills each line and breaks words; a mail breaks between words. */
function joined(lines: readonly string[]): string {
  const width = Math.max(...lines.map(({length}) => length));
  const full = lines.slice(0, -1);
  // Of any two lines, one is the longer. So one line alone shows a cut only if it ends within quotes or braces.
  const isCut = full.every(({length}) => length >= width - 1) && (full.length > 1 || isOpen(full[0] ?? ''));
  return lines.map((line) => (isCut && line.length === width ? line : `${line} `)).join('');
}

export function entryAt(lines: SqueezedLines, index: number): Entry {
  const texts = [lines.line(index)];
  let [first, last] = [index, index];
  for (; first > 0 && index - first < ENTRY_LINES_MAX; first--) {
    const before = lines.line(first - 1);
    if (!continues(before, texts[0] ?? '')) break;
    texts.unshift(before);
  }
  for (; last + 1 < lines.count && last - index < ENTRY_LINES_MAX; last++) {
    const next = lines.line(last + 1);
    if (!continues(texts.at(-1) ?? '', next)) break;
    texts.push(next);
  }
  const text = joined(texts)
    .replace(/\\+"|[“”„]/g, '"')
    .replace(/[‘’]/g, "'")
    .replace(/\s+/g, ' ');
  return {first, last, text: text.trim()};
}

/** zap's JSON and logrus, in squeezed text. */
const NAMED_LEVEL = /level[:=](debug|info|warn|error|panic|fatal)/;
/** capnslog, klog, logrus on a terminal, zap's console, and Bitnami's scripts, which exit after an ERROR. */
const FATAL_LEVEL = /\d [CF] \| |(?:^| )F\d{4} \d\d:|\bFATA\[|[\dZ] (?:fatal|FATAL) |\bERROR ==>/;
const OTHER_LEVEL = /\d [DINWE] \| |(?:^| )[IWE]\d{4} \d\d:|\b(?:INFO|WARN|ERRO)(?:\[| ==>)|[\dZ] (?:info|warn|error) /;
const GO_PANIC = /(?:^|[ "`])(?:panic|fatal error): |[\dZ] (?:panic|PANIC) /;
/** etcd exits after these, although it logs them as warnings or without a logger. */
const LAST_WORDS =
  /flagprovidedbutnotdefined|failedtoverifyflags|errorverifyingflags|invalid(?:boolean)?value.*for(?:flag)?-|memberhasbeenpermanentlyremoved/;

export function levelOf(text: string): Level {
  const plain = squeezed(text);
  const [, named] = NAMED_LEVEL.exec(plain) ?? [];
  if (named === 'fatal' || named === 'panic') return named;
  // The other members quote the last of these words, with the id of their peer.
  if (LAST_WORDS.test(plain) && !/remote-peer|rafthttp|failedtodial/.test(plain)) return 'fatal';
  if (named === undefined && FATAL_LEVEL.test(text)) return 'fatal';
  if (named !== undefined || OTHER_LEVEL.test(text)) return 'running';
  return GO_PANIC.test(text) ? 'panic' : 'unknown';
}

/** A client's line says nothing about the server, so only the server's packages count. */
const FORMATS: readonly (readonly [release: string, pattern: RegExp])[] = [
  ['3.5.0', /etcd\/server\/v3\b/],
  ['3.4.0', /"caller" ?: ?"(?:etcdserver|etcdmain|embed|rafthttp|membership|mvcc|backend|wal|snap)\//],
];

/** The first release that writes an entry in this form. */
export const firstReleaseOf = (text: string): string | undefined =>
  FORMATS.find(([, pattern]) => pattern.test(text))?.[0];

const TIME = /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d|\b[A-Z][a-z]{2} \d\d? \d\d:\d\d:\d\d|\b\d\d:\d\d:\d\d/;

/** As the log has it, to the second and without a zone. */
export const timeOf = (text: string): string | undefined =>
  TIME.exec(text.slice(0, HEAD_LENGTH))?.[0].replace('T', ' ');

/** Undefined if one is missing, or they have different forms. */
export function secondsBetween(from: string | undefined, to: string | undefined): number | undefined {
  const ms = (time: string): number =>
    Date.parse(`${/^\d\d:/.test(time) ? '2000-01-01 ' : /^\d/.test(time) ? '' : '2000 '}${time} UTC`);
  if (from === undefined || to === undefined || Math.abs(from.length - to.length) > 1) return undefined;
  const seconds = (ms(to) - ms(from)) / 1000;
  return Number.isNaN(seconds) ? undefined : seconds;
}

const MEMBER = /^([a-z][\w.-]*) \| |^\[pod\/([^/\]]+)|^(?:\S+ \d\d? [\d:]{8}|\d{4}-\S+) ([\w.-]+) [\w.-]+\[\d+\]: /i;

export const memberOf = (text: string): string | undefined => MEMBER.exec(text)?.slice(1).find(Boolean);

const QUOTE_LENGTH_MAX = 600;

export const fieldOf = (text: string, name: string): string | undefined =>
  new RegExp(`"${name}" ?: ?"(.*?)(?:" ?(?:, ?"[\\w -]+" ?:|\\})|"?$)`).exec(text)?.[1];

/** What an entry says, without what its logger has added. */
export function wordsOf(text: string): string {
  const fields = ['msg', 'error', 'panic'].flatMap((name) => fieldOf(text, name) ?? []);
  const plain = (): string =>
    /level=\w+ msg="(.*)"/.exec(text)?.[1] ??
    text.replace(/^.*?(?:\d [A-Z] \| |FATA\[\S*\] |==> |(?=panic: |fatal error: )|\]: )/, '');
  const words = fields.length > 0 ? fields.join(': ') : plain().replace(/\\n","stream".*| goroutine \d+ \[.*/, '');
  return words.length > QUOTE_LENGTH_MAX ? `${words.slice(0, QUOTE_LENGTH_MAX)}…` : words;
}
