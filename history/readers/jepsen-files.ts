// history/readers/jepsen-files.ts: the files in which Jepsen stores a history (jepsen.store, jepsen.print/op->str):
// - history.edn: a map for each operation, `{:index 0, :type :invoke, :process 0, :f :read, :value nil}`;
// - history.txt: `<process> :<type> :<f> <value> [<error>]`;
// - jepsen.log and the console: the same after the head of a log entry, between the entries of other loggers.
// Guarantee: a line that resembles an operation is never skipped.
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {type Edn, EdnError, EdnScanner, ednText, keywordOf, parseEdn} from './edn.ts';
import {type JepsenOperation, RegisterCalls, type RegisterHistory} from './jepsen-register.ts';
import {type HistoryReader, LineSplitter, quoteLine} from './lines.ts';

const LEVEL = '(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)';
const LOGGER = String.raw`([\w$.-]+)`;
/** The head of a log entry; the group is the logger. */
const HEADS = [
  // Jepsen 0.0: `INFO  jepsen.util - `
  new RegExp(String.raw`^${LEVEL}\s+${LOGGER}\s+-(?:\s+|$)`),
  // jepsen.log: `2021-02-26 23:39:01,300{GMT} INFO [jepsen worker 1] jepsen.util: `; a console can have it without the time
  new RegExp(String.raw`^(?:\d{4}-\d\d-\d\d[ T]\S+\s+)?${LEVEL}\s+\[(?!\d{4}-).*?\]\s+${LOGGER}:(?:\s+|$)`),
  // The console: `INFO [2019-04-17 17:38:16,855] jepsen worker 0 - jepsen.util `
  new RegExp(String.raw`^${LEVEL}\s+\[\d{4}-[^\]]*\]\s.*?\s-\s${LOGGER}(?:\s+|$)`),
];
const OPERATION = /^(\d{1,9})\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(\S.*)$/;
const NEMESIS = /^:nemesis\s+:/;
/** An operation after a head of another layout, or of a process that is neither a number nor the nemesis. */
const LIKE_OPERATION = /(?:^\S+|\s\d+)\s+:(?:invoke|ok|fail|info)\s+:[\w-]+\s/;
/** The start of an operation, from a logger that writes them or in history.txt. */
const CUT_OPERATION = /^(?:jepsen\.(?:util|print) \d+(?:\s+:|\s*$)| \d+\t:)/;
/** With more text, the last line would have another meaning: more digits, or an error. */
const MAY_BE_CUT = /:ok\s+:read\s+-?\d+$|:fail\s+:cas\s+\[[^:]*\]$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours of a console
const COLOUR = /\x1b\[[\d;]*m/g;
/** The start of history.edn, also as one vector or list, and with the tag of a record. */
const EDN_START = /^\s*(?:[[(]\s*$|(?:[[(]\s*)?(?:#[\w.]+\s*)?\{\s*(?::|$))/;

/** Is this the start of history.edn? `head` begins with the first line that is neither blank nor a comment. */
export const isJepsenEdn = (head: string): boolean => /^[\s[(]*(?:#[\w.]+\s*)?\{\s*:/.test(head);

/** Is this a line of history.txt or of a log? */
export function isJepsenLine(line: string): boolean {
  const plain = line.replace(COLOUR, '').trim();
  return OPERATION.test(plain) || NEMESIS.test(plain) || HEADS.some((head) => head.test(plain));
}

/** Reads the lines of one kind of file. Its methods return an error message, or throw EdnError. */
interface Syntax {
  take(line: string, number: number): string | undefined;
  finish(): string | undefined;
}

/** A reader of one of these files; `place` (a path) goes into errors. */
export function createJepsenReader(place: string): HistoryReader<RegisterHistory> {
  const calls = new RegisterCalls();
  let syntax: Syntax | undefined;
  let lastNumber = 0;
  const lines: LineSplitter = new LineSplitter(place, (line, number) => {
    if (syntax === undefined && line.trimStart().startsWith(';')) return;
    syntax ??= EDN_START.test(line) ? new Maps(calls) : new Columns(calls);
    lastNumber = number;
    let reason: string | undefined;
    try {
      reason = syntax.take(line, number);
    } catch (error) {
      if (!(error instanceof EdnError)) throw error;
      reason = error.message;
    }
    if (reason !== undefined) throw lines.error(number, reason);
  });
  return {
    push: (chunk) => lines.push(chunk),
    finish() {
      lines.finish(MAY_BE_CUT);
      const reason = syntax?.finish();
      if (reason !== undefined) throw lines.error(lastNumber, reason);
      const history = calls.finish();
      if (history === undefined) throw new InputError(`${place}: line 1: no operation in the whole file`);
      return history;
    },
  };
}

/** history.txt and the logs. */
class Columns implements Syntax {
  private readonly calls: RegisterCalls;
  /** May a line without a head follow? Errors and the entries of other loggers can have several lines; Leiningen writes before the first. */
  private mayContinue = true;
  private testCount = 0;

  constructor(calls: RegisterCalls) {
    this.calls = calls;
  }

  take(coloured: string): string | undefined {
    const line = coloured.replace(COLOUR, '').trim();
    let head: RegExpExecArray | null = null;
    for (const pattern of HEADS) head ??= pattern.exec(line);
    const message = line.slice(head?.[0].length ?? 0);
    const [, process, type, f, rest] = OPERATION.exec(message) ?? [];
    if (f !== undefined && rest !== undefined) {
      const end = new EdnScanner().endIn(rest, 0);
      if (end === undefined) return `the value has no end: ${quoteLine(rest)}`;
      const error = rest.slice(end).trim() || undefined;
      this.mayContinue = error !== undefined;
      const value = parseEdn(rest.slice(0, end));
      return this.calls.take({process: Number(process), type: type as JepsenOperation['type'], f, value, error});
    }
    const entry = `${head?.[1] ?? ''} ${message}`;
    if (NEMESIS.test(message)) this.calls.takeNemesis();
    else if (LIKE_OPERATION.test(message) || CUT_OPERATION.test(entry) || (head === null && !this.mayContinue))
      return `not a line of a Jepsen log: ${quoteLine(line)}`;
    // Each test begins with empty registers.
    if (entry.startsWith('jepsen.core Running test') && ++this.testCount > 1)
      return 'a second test begins; check the folder store, which has a history for each test';
    this.mayContinue = true;
    return undefined;
  }

  finish = (): undefined => undefined;
}

/** history.edn. */
class Maps implements Syntax {
  private readonly calls: RegisterCalls;
  private readonly scanner = new EdnScanner();
  /** Of the operation that has not ended. */
  private text = '';
  private firstNumber = 0;
  /** Vectors and lists around the operations. */
  private openCount = 0;

  constructor(calls: RegisterCalls) {
    this.calls = calls;
  }

  take(line: string, number: number): string | undefined {
    for (let at = 0; ;) {
      if (!this.scanner.isInside) {
        const [between = ''] = /^[\s,[\]()]*(?:;.*|#[\w.]+\s*(?=\{))?/.exec(line.slice(at)) ?? [];
        for (const char of between.split(';', 1)[0] ?? '')
          this.openCount += Number('[('.includes(char)) - Number('])'.includes(char));
        at += between.length;
        if (at >= line.length) return undefined;
        if (line[at] !== '{') return `not an operation of Jepsen: ${quoteLine(line.slice(at))}`;
        this.firstNumber = number;
      }
      const end = this.scanner.endIn(line, at);
      this.text += `${line.slice(at, end)}\n`;
      if (this.text.length > LIMITS.historyLine.value)
        return `${this.unended()} within the limit of ${limitText('historyLine')}`;
      if (end === undefined) return undefined;
      const reason = this.takeMap(parseEdn(this.text) as ReadonlyMap<Edn, Edn>);
      if (reason !== undefined) return reason;
      [this.text, at] = ['', end];
    }
  }

  finish(): string | undefined {
    if (this.scanner.isInside) return `the file is cut: ${this.unended()}`;
    return this.openCount === 0 ? undefined : 'the brackets around the operations do not match';
  }

  private unended = (): string => `the operation of line ${this.firstNumber} has no end`;

  private takeMap(map: ReadonlyMap<Edn, Edn>): string | undefined {
    const fields = new Map([...map].map(([name, value]) => [keywordOf(name), value]));
    const [process, type, f] = [fields.get('process'), keywordOf(fields.get('type')), keywordOf(fields.get('f'))];
    if (keywordOf(process) === 'nemesis') return void this.calls.takeNemesis();
    const isType = type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';
    if (typeof process !== 'number' || !isType || f === undefined || fields.has(undefined))
      return `not an operation of Jepsen, with the number of a :process, :type and :f: ${quoteLine(this.text.trimEnd())}`;
    const error = fields.get('error') ?? fields.get('exception') ?? null;
    const value = fields.get('value') ?? null;
    return this.calls.take({process, type, f, value, error: error === null ? undefined : ednText(error)});
  }
}
