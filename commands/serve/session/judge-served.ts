// commands/serve/session/judge-served.ts: the end of a served run. Its journal is replayed with the observers that were absent while it was served, then the run
// ends and is judged as a case is. Guarantee: a replay that differs from the served run, or covers only a part of it, is never `ok`.

import {basename, dirname, join, resolve} from 'node:path';
import {setImmediate as turn} from 'node:timers/promises';
import {getHeapStatistics} from 'node:v8';
import {writeText} from '../../../base/host/files.ts';
import {InputError} from '../../../base/input-error.ts';
import {LIMITS, limitText} from '../../../base/limits.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import {Exits} from '../../../cluster/control/members/exits.ts';
import {exactSeconds} from '../../../deployment/files/member-disk.ts';
import {codeName, withCommit} from '../../../explain/repeat/code-commit.ts';
import {repeatingOverrides} from '../../../history/engine.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {encodeRunRecord} from '../../../history/record-text.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {Input} from '../../../library/journal/inputs.ts';
import {type JournalHead, type JournalLine, openJournal} from '../../../library/journal/journal-file.ts';
import {JOURNAL_FILE} from '../../../library/journal/journal-name.ts';
import {SteppedTime} from '../../../library/journal/judge-journal.ts';
import {recordOf, worldOf} from '../../../library/journal/record.ts';
import {JournalPlayer} from '../../../library/journal/replay.ts';
import {CaseEnd} from '../../../library/run/judge-case.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {KeptInputs} from './kept-inputs.ts';
import {LongRun} from './long-run.ts';

const LINES_AT_ONCE = 1_000;
/** The checks and the text of the record need the rest. */
const HEAP_SHARE_MAX = 0.5;
const CUT_OFF = 'its journal ends early, in the middle of a line, as on a full disk';

export interface JudgedRun {
  readonly record: RunRecord;
  /** False: the record has only the beginning of the run or an excerpt, or is of another run. */
  readonly isWhole: boolean;
  readonly notes: readonly string[];
}

export interface JudgeOptions {
  /** What the user's code has thrown. */
  readonly failure?: unknown;
  /** Why the journal lacks the end of the run. */
  readonly endsEarly?: string | undefined;
  readonly inputCountMax?: number;
  readonly partBytes?: number;
}

/** Throws InputError for a journal that cannot be read. */
export async function judgeServed(path: string, options: JudgeOptions = {}): Promise<JudgedRun> {
  const journal = openJournal(path);
  const replay = new Replay(journal.head, resolve(path), options);
  let cut: string | undefined;
  let count = 0;
  for (const line of journal.lines()) {
    const isPause = ++count % LINES_AT_ONCE === 0;
    if (isPause) await turn();
    cut = replay.kept.excess ?? (isPause ? memoryExcess() : undefined);
    if (cut !== undefined || !replay.take(line)) break;
  }
  const endsEarly = options.endsEarly ?? (journal.isCutOff ? CUT_OFF : undefined);
  const endUs = replay.port.nowUs();
  const record = await replay.end(cut ?? endsEarly, options.failure);
  const isWhole = [cut, endsEarly, replay.differsFrom, record.excerpt].every((one) => one === undefined);
  const {codeVersion} = journal.head;
  const isOther = replay.differsFrom !== undefined && codeVersion !== codeName();
  const notes = [
    ...(journal.head.served.isObserved
      ? []
      : ['What clients received was not checked: the members began with data that no history contains.']),
    ...(record.excerpt === undefined
      ? []
      : [
          'The run is long, so its record has only the operations around the findings and at the end. Keep the journal next to it.',
        ]),
    ...(isOther
      ? [`etcdsim ${codeVersion} has served this run; this is the run of ${codeName()} with the same inputs.`]
      : []),
    ...(endsEarly === undefined
      ? []
      : [
          `${path} has only the beginning of the run: it ends early${cut === undefined ? `, at ${exactSeconds(endUs)}` : ''}.`,
        ]),
    ...(cut === undefined
      ? []
      : [
          `${endsEarly === undefined ? `The whole run is in ${path}` : 'It has more than the record'}; \`etcdsim serve ${shellWord(path)} --at TIME\` shows any moment of it.`,
        ]),
  ];
  return {record, isWhole, notes};
}

/** The first state has a limit of its own. */
const sizeOf = (line: JournalLine): number =>
  'input' in line && line.input.do !== 'load-snapshot' && line.input.do !== 'write-file' ? line.sizeBytes : 0;

function memoryExcess(): string | undefined {
  const {used_heap_size: used, heap_size_limit: limit} = getHeapStatistics();
  if (used < limit * HEAP_SHARE_MAX) return undefined;
  return `its history needs more than the ${Math.round(limit / 2 ** 20)} MiB that Node may use; NODE_OPTIONS=--max-old-space-size=MIB gives it more`;
}

class Replay extends JournalPlayer {
  /** The first digest of the journal that this run did not have. */
  differsFrom: string | undefined;
  readonly kept: KeptInputs;
  private readonly head: JournalHead;
  private readonly path: string;
  private readonly long: LongRun;
  private readonly exits: Exits;
  private readonly caseEnd: CaseEnd;
  /** What ends the connections and the traffic that the run has left. */
  private readonly closers = new Map<string, Input>();
  private trafficCount = 0;
  private inputCount = 0;

  constructor(head: JournalHead, path: string, {inputCountMax, partBytes = LIMITS.servedPart.value}: JudgeOptions) {
    super(worldOf(head, {keyFiles: {}, served: head.served}));
    this.head = head;
    this.path = path;
    this.kept = new KeptInputs(head, inputCountMax);
    const {port, driver} = this;
    this.exits = new Exits(port);
    this.long = new LongRun(port, partBytes, () => [...port.observed, ...this.exits.findings]);
    this.caseEnd = new CaseEnd(driver, this.exits, {
      ...this.accepted,
      hasHistory: head.served.isObserved,
      parts: this.long.parts,
      calm: () => {
        for (const input of this.closers.values()) driver.perform(input);
        for (const id of driver.faults.ids) driver.perform({do: 'end-fault', id});
      },
    });
  }

  private get accepted() {
    const {accept} = this.head;
    return accept === undefined ? {} : {accept};
  }

  /** False: the simulation has failed, and cannot continue. */
  take(line: JournalLine): boolean {
    const {sim} = this.port;
    try {
      if ('expectedExit' in line) {
        this.exits.acknowledge(line.expectedExit);
        return true;
      }
      this.reach(line);
      if ('input' in line) this.takeInput(line.input);
      else if (line.failure !== undefined) throw new Error(line.failure);
      else if (line.digest !== sim.digest()) this.differsFrom ??= line.digest;
      if (this.long.fills(sizeOf(line))) this.endPart();
      return true;
    } catch (error) {
      this.time.ownFailure ??= error instanceof Error ? error : new Error(String(error));
      return false;
    }
  }

  private takeInput(input: Input): void {
    this.perform(input);
    this.inputCount++;
    this.kept.add(input);
    if (input.do === 'start-traffic') {
      const id = this.trafficCount++;
      this.closers.set(`traffic ${id}`, {do: 'set-traffic', id, mode: 'stop'});
    }
    if (input.do !== 'outside') return;
    const {t, c} = input.input;
    if (t === 'connect') this.closers.set(`connection ${c}`, {do: 'outside', input: {t: 'close', c}});
    else if (t === 'close') this.closers.delete(`connection ${c}`);
  }

  private endPart(): void {
    this.caseEnd.endPart();
    this.long.beginPart();
    // The file has the inputs of real clients. The end of the run needs to know the others.
    const {journal} = this.driver;
    const others = journal.filter(({input}) => input.do !== 'outside');
    journal.length = 0;
    for (const entry of others) journal.push(entry);
  }

  async end(why: string | undefined, failure: unknown): Promise<RunRecord> {
    const {port, head, differsFrom, long, inputCount} = this;
    const {journal} = this.driver;
    const {length} = journal;
    const own: Finding[] = [];
    if (why !== undefined)
      own.push(finding('run-checked-in-part', {seconds: Math.floor(port.nowUs() / 1_000) / 1_000, why}));
    if (differsFrom !== undefined && head.codeVersion === codeName())
      own.push(finding('run-differs-from-record', {recordedDigest: differsFrom}));
    const {findings, evidence, leftOut} = await this.caseEnd.judge(new SteppedTime(port)).finally(() => port.close());
    const {trace} = port.sim;
    const run = {
      findings: [...findings, ...own],
      evidence,
      leftOut,
      failure,
      members: [...new Set(journal.flatMap(({input}) => (input.do === 'start' ? [input.member] : [])))].sort(),
      releases: head.cluster,
      keyFiles: new Map(),
      marks: trace.marks(),
      journal: long.isLong ? journal.slice(length) : journal,
      ...port.fingerprint,
      virtualUs: port.nowUs(),
    };
    const {seed, plant, served} = head;
    const overrides = repeatingOverrides(head);
    const title = 'real clients on a served cluster';
    const origin = {title, name: 'serve', options: this.accepted, seed, plant, overrides, isBroken: false, served};
    const record = recordOf(run, origin);
    return withCommit(long.isLong ? long.recordFrom(record, {journal: this.path, inputCount}) : record);
  }
}

/** Writes the record of a journal next to it, and leaves the journal as it is: its cluster may still be served. Throws InputError. */
export async function recordOfJournal(
  journal: string,
): Promise<{readonly path: string; readonly notes: readonly string[]}> {
  const path = basename(journal) === JOURNAL_FILE ? join(dirname(journal), RECORD_FILE) : `${journal}.${RECORD_FILE}`;
  const {record, notes} = await judgeServed(journal);
  const why = writeRecord(path, record);
  if (why === undefined) return {path, notes};
  const [first] = record.findings;
  const verdict = first === undefined ? record.verdict : `${record.verdict}, ${first.check}: ${first.message}`;
  throw new InputError(`${journal}: its record cannot be written: ${why}. Its verdict is ${verdict}`);
}

/** Returns why the record was not written; undefined: it was. */
export function writeRecord(path: string, record: RunRecord): string | undefined {
  const tooLarge = `it would be larger than the limit of ${limitText('documentSize')}`;
  try {
    const text = encodeRunRecord(record);
    if (Buffer.byteLength(text) > LIMITS.documentSize.value) return tooLarge;
    writeText(path, text);
    return undefined;
  } catch (error) {
    if (error instanceof InputError) return error.message;
    // Longer than any string.
    if (error instanceof RangeError) return tooLarge;
    throw error;
  }
}
