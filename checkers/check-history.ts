// checkers/check-history.ts: judges a history in any supported format.
// Formats: Jepsen's histories of registers, Porcupine's key-value log, etcdsim's run record. The first lines determine the format unless
// it is named. Text may come in pieces: logs are read line by line, so a file may be much larger than the longest string; a run record is
// one JSON document and has a size limit.
// Guarantee: unusable text causes one InputError with place, line and reason.

import {InputError} from '../base/input-error.ts';
import {LIMITS, limitText} from '../base/limits.ts';
import {joinedText} from '../base/parse-memory.ts';
import {operationCounts} from '../history/call-log.ts';
import {countFindings, countingIn} from '../history/counted-findings.ts';
import {exemptionsIn} from '../history/exemptions.ts';
import {type Finding, finding} from '../history/findings/finding.ts';
import type {LeftOut} from '../history/left-out.ts';
import {createJepsenReader, isJepsenEdn, isJepsenLine} from '../history/readers/jepsen-files.ts';
import type {RegisterHistory} from '../history/readers/jepsen-register.ts';
import {type HistoryReader, isBinary, quoteLine} from '../history/readers/lines.ts';
import {createPorcupineKvReader, isPorcupineKvLine, type KvCall} from '../history/readers/porcupine-kv.ts';
import {decodeRunRecord} from '../history/record-text.ts';
import type {RunRecord} from '../history/run-record.ts';
import {type VerdictKind, verdictOf, withoutAccepted} from '../history/verdict.ts';
import {AuthTimeline} from './auth/auth-timeline.ts';
import {checkRun} from './check-run.ts';
import {SWEEP_STEPS_MAX_DEFAULT} from './kv/etcd-history.ts';
import {keysOf, kvByKeyModel, kvWholeModel} from './models/kv.ts';
import {registerModel, versionedRegisterModel} from './models/register.ts';
import {checkCalls, STEPS_MAX_DEFAULT} from './porcupine/check.ts';
import {checkProgram} from './program.ts';
import {evidenceOf} from './run-evidence.ts';

export type HistoryFormat = 'jepsen' | 'porcupine-kv' | 'etcdsim';

/** kv: partitioned by key; kv-whole: the store as one object (slow, for comparison). */
export type HistoryModel = 'register' | 'kv' | 'kv-whole' | 'etcd';

export interface CheckHistoryOptions {
  /** The path for error messages. */
  readonly place: string;
  readonly format?: HistoryFormat | 'auto' | undefined;
  readonly model?: HistoryModel | undefined;
  /** Steps of the search; the default takes about a minute. */
  readonly budget?: number | undefined;
}

export interface CheckedHistory {
  /** A report of etcd's robustness tests has several files, so deployment/files/robustness-check.ts reads it. */
  readonly format: HistoryFormat | 'robustness-report';
  readonly model: HistoryModel;
  readonly operationCount: number;
  readonly verdict: VerdictKind;
  /** Made by the checks now. */
  readonly findings: readonly Finding[];
  /** Only of a run record: findings of the run that these checks cannot make again. They count for the verdict. */
  readonly recorded?: readonly Finding[];
  /** Only of a run record: findings that the run accepts. */
  readonly accepted?: readonly string[];
  /** Only of a robustness report: the parts of it that cannot be read. */
  readonly warnings?: readonly string[];
  /** What helps to read the result: operations that were not used, known bugs. */
  readonly notes?: readonly string[];
  /** Only of a run record or a robustness report. */
  readonly coverage?: Coverage;
  /** Only of a run record: what the verdict of the run does not cover. */
  readonly leftOut?: readonly LeftOut[];
}

/** What was checked, and what was not. */
export interface Coverage {
  readonly checked: readonly string[];
  readonly notChecked: readonly string[];
}

/** Sorts guarantees into those that were checked and the others; both keep their order. */
export function coverageFrom(parts: readonly (readonly [name: string, isChecked: boolean])[]): Coverage {
  const names = (isChecked: boolean) => parts.filter((part) => part[1] === isChecked).map(([name]) => name);
  return {checked: names(true), notChecked: names(false)};
}

/** Characters that determine the format. */
const HEAD_SIZE = 16_384;

/** The models that fit a format; the first is the default. */
const MODELS: Readonly<Record<HistoryFormat, readonly HistoryModel[]>> = {
  jepsen: ['register'],
  'porcupine-kv': ['kv', 'kv-whole'],
  etcdsim: ['etcd'],
};

/** @forTests Judges a whole text, which commands give in pieces. Throws InputError. */
export function checkHistory(text: string, options: CheckHistoryOptions): CheckedHistory {
  const checker = createHistoryChecker(options);
  checker.push(text);
  return checker.finish();
}

/** Checks a history whose text comes in pieces. Throws InputError as soon as a piece cannot be used. */
export function createHistoryChecker(options: CheckHistoryOptions): HistoryReader<CheckedHistory> {
  let head = '';
  let inner: HistoryReader<CheckedHistory> | undefined;
  const open = (): HistoryReader<CheckedHistory> => {
    const {format = 'auto'} = options;
    return createChecker(format === 'auto' ? detectFormat(head, options.place) : format, options);
  };
  return {
    push(chunk) {
      if (inner !== undefined) return inner.push(chunk);
      head += chunk;
      if (head.length < HEAD_SIZE) return;
      inner = open();
      inner.push(head);
      head = '';
    },
    finish() {
      if (inner === undefined) {
        if (head.trim() === '') throw new InputError(`${options.place}: line 1: empty file`);
        inner = open();
        inner.push(head);
      }
      return inner.finish();
    },
  };
}

/** The format of a history, by its first lines. Throws InputError. */
function detectFormat(head: string, place: string): HistoryFormat {
  const lines = head.slice(0, HEAD_SIZE).split('\n');
  const first = Math.max(
    0,
    lines.findIndex((line) => !/^\s*(?:;|$)/.test(line)),
  );
  const line = (lines[first] ?? '').trim();
  if (isPorcupineKvLine(line)) return 'porcupine-kv';
  if (isJepsenEdn(lines.slice(first).join('\n'))) return 'jepsen';
  if (line.startsWith('{')) return 'etcdsim';
  // The output of a console begins with lines of Leiningen and Java.
  if (lines.some(isJepsenLine)) return 'jepsen';
  const at = `${place}: line ${first + 1}`;
  if (isBinary(line)) throw new InputError(`${at}: binary content, not text`);
  throw new InputError(`${at}: not a history of a known format (jepsen, porcupine-kv, etcdsim): ${quoteLine(line)}`);
}

function createChecker(format: HistoryFormat, options: CheckHistoryOptions): HistoryReader<CheckedHistory> {
  const models = MODELS[format];
  const model = options.model ?? (models[0] as HistoryModel);
  if (!models.includes(model)) {
    throw new InputError(`${options.place}: model ${model} does not fit format ${format}; use ${models.join(' or ')}`);
  }
  switch (format) {
    case 'jepsen': {
      const reader = createJepsenReader(options.place);
      return {push: reader.push, finish: () => judgeRegister(reader.finish(), options)};
    }
    case 'porcupine-kv': {
      const reader = createPorcupineKvReader(options.place);
      return {push: reader.push, finish: () => judgeKv(reader.finish(), model, options)};
    }
    case 'etcdsim':
      return createRunRecordChecker(options);
  }
}

function judgeRegister({calls, hasVersions, omitted}: RegisterHistory, {budget}: CheckHistoryOptions): CheckedHistory {
  const options = {stepsMax: budget ?? STEPS_MAX_DEFAULT};
  const {findings} = hasVersions
    ? checkCalls(versionedRegisterModel, calls, options)
    : checkCalls(registerModel, calls, options);
  // Any order explains such a history, so "ok" would say nothing about etcd.
  const all: readonly Finding[] = calls.some(({output}) => output !== undefined)
    ? findings
    : [finding('history-without-response', {})];
  const counts = [
    [omitted.failed, 'failed operations'],
    [omitted.unanswered, 'reads without a response'],
    [omitted.nemesis, 'lines of the nemesis'],
  ] as const;
  const parts = counts.filter(([count]) => count > 0).map(([count, name]) => `${name}: ${count}`);
  const notes = parts.length === 0 ? [] : [`not counted, because they constrain no order: ${parts.join(', ')}`];
  return {
    format: 'jepsen',
    model: 'register',
    operationCount: calls.length,
    verdict: verdictOf(all),
    findings: all,
    notes,
  };
}

function judgeKv(calls: readonly KvCall[], model: HistoryModel, {budget}: CheckHistoryOptions): CheckedHistory {
  const options = {stepsMax: budget ?? STEPS_MAX_DEFAULT};
  const {verdict, findings} =
    model === 'kv-whole'
      ? checkCalls(kvWholeModel(keysOf(calls)), calls, options)
      : checkCalls(kvByKeyModel, calls, options);
  return {format: 'porcupine-kv', model, operationCount: calls.length, verdict, findings};
}

function createRunRecordChecker({place, budget}: CheckHistoryOptions): HistoryReader<CheckedHistory> {
  const chunks: string[] = [];
  let size = 0;
  return {
    push(chunk) {
      size += chunk.length;
      if (size > LIMITS.documentSize.value)
        throw new InputError(`${place}: larger than the limit of ${limitText('documentSize')}`);
      chunks.push(chunk);
    },
    finish() {
      const record = decodeRunRecord(joinedText(chunks, place), place);
      const {operations, calls = []} = record;
      if (record.excerpt !== undefined) return asRecorded(record);
      if (operations.length + calls.length === 0 && record.findings.length === 0)
        throw new InputError(`${place}: operations: the record has none, so there is nothing to check`);
      const isPartial = record.leftOut?.some(({name}) => name === 'history') === true;
      const found = isPartial
        ? []
        : checkRun(evidenceOf(record, exemptionsIn(record.plan)), budget ?? SWEEP_STEPS_MAX_DEFAULT);
      const counted = countFindings([...found, ...checkProgram(record)], countingIn(record.overrides ?? []));
      const {findings, accepted} = withoutAccepted(counted.findings, record.accept);
      const recorded = recordedOnly(record, findings);
      return {
        format: 'etcdsim',
        model: 'etcd',
        operationCount: operationCounts(operations, calls).operationCount,
        verdict: verdictOf([...findings, ...recorded]),
        findings,
        recorded,
        accepted,
        coverage: coverageOf(record),
        ...(record.leftOut === undefined ? {} : {leftOut: record.leftOut}),
      };
    },
  };
}

/** The checks would take what an excerpt lacks for violations. */
function asRecorded(record: RunRecord): CheckedHistory {
  const recorded = recordedOnly(record, []);
  return {
    format: 'etcdsim',
    model: 'etcd',
    operationCount: record.statistics.operationCount,
    verdict: verdictOf(recorded),
    findings: [],
    recorded,
    notes: [
      'this is the recorded verdict: the record of a long run has only an excerpt. To judge the run again, check its journal',
    ],
    ...(record.leftOut === undefined ? {} : {leftOut: record.leftOut}),
  };
}

/** Findings of the run that the checks did not make again. A record whose run was no success is never "ok". */
function recordedOnly({findings, verdict, earlier}: RunRecord, found: readonly Finding[]): readonly Finding[] {
  if (findings.length === 0 && verdict !== 'ok') {
    return [{...finding('verdict-without-finding', {verdict}), kind: verdict}];
  }
  // The generations of a record decide about reused revisions. Other versions of etcdsim also reported those that are lost by design.
  const isDecided = ({check}: Finding) => check === 'revision-reuse' && earlier !== undefined;
  return findings.filter((one) => !isDecided(one) && !found.some((other) => isSameFinding(other, one)));
}

/** Another version of etcdsim may have worded the message differently. */
function isSameFinding(a: Finding, b: Finding): boolean {
  if (a.check !== b.check || a.kind !== b.kind) return false;
  if (a.message === b.message) return true;
  const [first] = a.operations ?? [];
  return first === undefined ? a.atUs !== undefined && a.atUs === b.atUs : first === b.operations?.[0];
}

/** What the checks of a record cover, and what only the run itself can see. */
function coverageOf(record: RunRecord): Coverage {
  const {watches, finalStates, cluster, leases = [], calls = [], earlier = []} = record;
  const generations = [...earlier, record];
  const hasCall = (pattern: RegExp) => calls.some(({method}) => pattern.test(method));
  // The users of a cluster that began with data are not known.
  const hasUsers = generations.some(
    ({initial, authEntries}) => initial === undefined && AuthTimeline.of({authEntries, calls}).isUsed,
  );
  const hasOperations = record.operations.length > 0;
  const {checked, notChecked} = coverageFrom([
    ['linearizability', hasOperations],
    ['serializable reads', hasOperations],
    ['revisions', hasOperations],
    ['durability', finalStates !== undefined],
    ['watches', watches !== undefined],
    ['compaction', generations.some(({compactions}) => compactions !== undefined)],
    ['leases', leases.length > 0],
    ['locks', hasCall(/^(Lock|Election)\//) && generations.some(({applied}) => applied !== undefined)],
    ['permissions', hasUsers],
    ['alarms', hasCall(/^Maintenance\/Alarm$/)],
    ['hashes', hasCall(/^Maintenance\/HashKV$/)],
    ['snapshots', hasCall(/^Maintenance\/Snapshot$/)],
    ['v2 API', hasCall(/^V2\//)],
    ['cluster changes', cluster !== undefined],
  ]);
  return {checked, notChecked: [...notChecked, ...ONLY_IN_THE_RUN]};
}

const ONLY_IN_THE_RUN = ['raft invariants', 'equal states of members', 'crashes', 'progress after faults'];
