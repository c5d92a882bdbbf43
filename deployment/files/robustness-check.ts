// deployment/files/robustness-check.ts: `etcdsim check DIR` for a report of etcd's robustness tests: reads the requests and responses of its clients and the
// log of its members, and judges them like a run.
// The log is needed: a report does not say at which revision a key was created, nor its lease, and the checks compare both.

import {existsSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {foldersIn, namesIn, readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {sharedMemory} from '../../base/parse-memory.ts';
import {type CheckedHistory, coverageFrom} from '../../checkers/check-history.ts';
import {checkRun} from '../../checkers/check-run.ts';
import {partsOf} from '../../checkers/kv/check-rejections.ts';
import {SWEEP_STEPS_MAX_DEFAULT} from '../../checkers/kv/etcd-history.ts';
import {NOBODY} from '../../checkers/kv/lease-ends.ts';
import {narrowByPersistedOrder} from '../../checkers/kv/persisted-order.ts';
import type {RunEvidence} from '../../checkers/run-evidence.ts';
import {type PersistedWrites, persistedFromSteps} from '../../checkers/watch/persisted-writes.ts';
import {requestText} from '../../history/applied-writes.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {KeyValue, KvStep, Operation} from '../../history/operation.ts';
import {isReadOnly} from '../../history/operation.ts';
import type {ClientFiles, ReportedHistory, ReportFile, VersionOf} from '../../history/readers/robustness-report.ts';
import {plainRequest, readClients} from '../../history/readers/robustness-report.ts';
import type {Compaction} from '../../history/run-record.ts';
import {ShortValues} from '../../history/short-values.ts';
import {verdictOf} from '../../history/verdict.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {WalDump} from '../../server-core/datadir/wal-dump.ts';
import {readDataFiles} from './data-dir-files.ts';
import {lossIn, upToRevision} from './robustness-durability.ts';
import {type ReportedLog, readLogs, readWal} from './robustness-log.ts';

const CLIENT = /^client-\d+$/;
const SERVER = /^server-./;

/** Is this folder a report? Only folders count, so a file such as server-1.log is no part of one. */
export const isRobustnessReport = (folder: string): boolean =>
  [CLIENT, SERVER].some((pattern) => foldersIn(folder, pattern).length > 0);

/** Checks the report. Throws InputError. */
export function checkRobustnessReport(folder: string, budget: number = SWEEP_STEPS_MAX_DEFAULT): CheckedHistory {
  const {servers, warnings} = serversIn(folder);
  const log = logOf(folder, servers, warnings);
  const applied = log.writes.map(plainRequest);
  const persisted = persistedFromSteps(applied);
  if (persisted === undefined)
    throw new InputError(`${folder}: the log of its servers has a request that no etcd can execute`);
  const versions = new Map<string, KeyValue>();
  for (const {changes} of persisted.revisions)
    for (const {kv} of changes) if (kv !== undefined) versions.set(`${kv.modRevision} ${kv.key}`, kv);
  const versionOf: VersionOf = (key, modRevision) => versions.get(`${modRevision} ${key}`);
  const history = readClients(clientsIn(folder), versionOf);
  const {operations, watches, calls} = history;
  if (operations.length === 0) throw new InputError(`${folder}: its clients have no operation on keys`);
  const compactions = effective(log.compactions, persisted).map((revision) => timedCompaction(revision, calls));
  const tornNames = [...servers].filter(([, {isTorn}]) => isTorn).map(([name]) => name);
  const {findings, checkedTo} = judge({...history, applied, compactions}, {...log, persisted, tornNames}, budget);
  const missing = findings.find(({rule}) => rule === 'client-missing');
  if (missing !== undefined && findings.every(({kind}) => kind === 'unknown'))
    throw new InputError(`${folder}: ${missing.message}`);
  const {checked, notChecked} = coverageFrom([
    ['linearizability', true],
    ['revisions', true],
    ['durability', true],
    ['watches', watches.length > 0],
    ['compaction', checkedTo === undefined],
    ['databases of members', false],
    ['cluster changes', false],
  ]);
  const rest = checkedTo === undefined ? [] : [`responses after revision ${checkedTo}`];
  return {
    format: 'robustness-report',
    model: 'etcd',
    operationCount: operations.length,
    verdict: verdictOf(findings),
    findings,
    warnings,
    notes: knownBugNotes(findings),
    coverage: {checked, notChecked: [...rest, ...notChecked]},
  };
}

/** Explains findings that a report with the verdict "passed" from etcd's checker can have. A report does not name its release. */
function knownBugNotes(findings: readonly Finding[]): string[] {
  const count = findings.filter(({rule}) => rule === 'progress-below-start').length;
  if (count === 0) return [];
  const id = '20221-progress';
  const {title, releases} = must(KNOWN_BUGS.get(id), 'the bug is known', {id});
  const subject = count === 1 ? '1 finding matches' : `${count} findings match`;
  return [`${subject} known bug ${id} (${releases}): ${title}. etcd's own checker does not have this rule.`];
}

interface ReportEvidence extends RunEvidence {
  readonly applied: readonly KvStep[];
}

interface ExecutedLog extends ReportedLog {
  readonly persisted: PersistedWrites;
  readonly tornNames: readonly string[];
}

/** `checkedTo`: the log has no evidence about responses after this revision; absent: all were checked. */
function judge(
  evidence: ReportEvidence & ReportedHistory,
  {persisted, tornNames, hasAllCommitted, committedCount}: ExecutedLog,
  budget: number,
): {readonly findings: Finding[]; readonly checkedTo?: number} {
  const upTo = (checkedTo: number, first: Finding) => ({
    findings: [first, ...findingsOf(upToRevision(evidence, persisted, checkedTo), budget)],
    checkedTo,
  });
  const loss = lossIn(evidence, persisted, tornNames);
  if (hasAllCommitted)
    return loss === undefined ? {findings: findingsOf(evidence, budget)} : upTo(loss.revision - 1, loss.finding);
  // A log that explains all responses is enough. If it does not, only its committed entries prove something.
  if (loss === undefined && checkRun(evidence, budget).length === 0) return {findings: []};
  const {baseRevision, revisions} = persisted;
  const committed = baseRevision + revisions.filter(({stepIndex = 0}) => stepIndex < committedCount).length;
  if (loss !== undefined && loss.revision <= committed) return upTo(loss.revision - 1, loss.finding);
  return upTo(committed, finding('server-logs-missing', {revision: committed}));
}

/**
 * Without one of its clients, a correct history has revisions that no request explains. Then only the findings count that no such client can
 * explain.
 */
function findingsOf(evidence: ReportEvidence, budget: number): Finding[] {
  const findings = checkRun(evidence, budget);
  const unsent = findings.length === 0 ? undefined : unsentWrite(evidence);
  if (unsent === undefined) return findings;
  return [...checkRun(withMissingClient(evidence), budget), unsent];
}

/**
 * The finding for the first write that the log has more often than the clients have sent it; undefined: there is none. Equal requests are counted,
 * because a missing client can have sent the same one as another client.
 */
function unsentWrite({applied, operations}: ReportEvidence): Finding | undefined {
  const values = new ShortValues();
  const unused = new Map<string, number>();
  for (const {request, outcome} of operations) {
    if (isReadOnly(request) || (outcome.kind === 'error' && outcome.effect === 'none')) continue;
    const text = requestText(request, values);
    unused.set(text, (unused.get(text) ?? 0) + 1);
  }
  for (const step of applied) {
    const write = partsOf(step).find((part) => part.kind === 'put' || part.kind === 'delete-range');
    if (write === undefined) continue;
    const text = requestText(step, values);
    const count = unused.get(text);
    if (count === undefined || count === 0) return finding('client-missing', {write, isSent: count === 0});
    unused.set(text, count - 1);
  }
  return undefined;
}

/**
 * The evidence with all that a missing client can have requested, at any time: each write in the log for which no other
 * client has a response. It can have sent the same request as another client, and earlier.
 */
function withMissingClient(evidence: ReportEvidence): ReportEvidence {
  const {operations, applied} = evidence;
  // The checks add the ends of leases themselves.
  const firstId = (operations.at(-1)?.id ?? -1) + 1;
  const possible = applied
    .filter(({kind}) => kind !== 'lease-revoke')
    .map(
      (request, at): Operation => ({
        id: firstId + at,
        client: NOBODY,
        request,
        callUs: 0,
        returnUs: undefined,
        outcome: {kind: 'open'},
      }),
    );
  // Each write without a response makes the search longer, so keep only those that the log needs.
  const narrowed = must(narrowByPersistedOrder([...operations, ...possible], applied), 'the log was executed before');
  return {
    ...evidence,
    operations: [...operations, ...possible.filter((_, at) => narrowed[operations.length + at]?.outcome.kind === 'ok')],
  };
}

function clientsIn(folder: string): ClientFiles[] {
  const kept = sharedMemory(folder);
  const clients = foldersIn(folder, CLIENT).map((name) => {
    const files = namesIn(join(folder, name));
    const read = (file: string): ReportFile | undefined => {
      const path = join(folder, name, file);
      if (!files.includes(file)) return undefined;
      return {path, text: kept(existsSync(path) ? statSync(path).size : 0, () => readText(path))};
    };
    return {
      client: Number(name.slice('client-'.length)),
      operations: read('operations.json'),
      watches: read('watch.json'),
    };
  });
  return clients.sort((a, b) => a.client - b.client);
}

/** The WALs that can be read, and a warning for each other one. etcd: report.PersistedRequests. Throws InputError if there is none. */
function serversIn(folder: string): {servers: Map<string, WalDump>; warnings: string[]} {
  const servers = new Map<string, WalDump>();
  const warnings: string[] = [];
  for (const name of foldersIn(folder, SERVER)) {
    const path = join(folder, name, 'member', 'wal');
    try {
      const wal = readWal(readDataFiles(path).files);
      if (wal.entries.length === 0) throw new InputError(`${path}: has no entries`);
      servers.set(name.slice('server-'.length), wal);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      warnings.push(`the log of ${name} cannot be used: ${error.message}`);
    }
  }
  if (servers.size > 0) return {servers, warnings};
  const reason = warnings.length > 0 ? warnings.join('; ') : 'the report has no server-NAME/member/wal';
  throw new InputError(`${folder}: ${reason}, and the checks need the log of the servers`);
}

/** As readLogs(). An error names the report, and the servers that could have had the missing entries. */
function logOf(folder: string, servers: ReadonlyMap<string, WalDump>, warnings: readonly string[]): ReportedLog {
  try {
    return readLogs(servers);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${folder}: ${[error.message, ...warnings].join('; ')}`);
  }
}

/** The revisions of the compactions that were not rejected at their place in the log. etcd: store.updateCompactRev. */
function effective(compactions: ReportedLog['compactions'], {baseRevision, revisions}: PersistedWrites): number[] {
  let compacted = 0;
  return compactions.flatMap(({revision, writeCount}) => {
    const madeBy = revision <= baseRevision ? -1 : revisions[revision - baseRevision - 1]?.stepIndex;
    if (revision <= compacted || madeBy === undefined || madeBy >= writeCount) return [];
    compacted = revision;
    return [revision];
  });
}

/** Only a successful call shows when a compaction took place. Without one it can be automatic, or of a missing client. */
function timedCompaction(revision: number, calls: readonly LoggedCall[]): Compaction {
  const successes = calls.filter(({request, outcome}) => request['revision'] === revision && outcome.kind === 'ok');
  return {
    revision,
    atUs: successes.length === 0 ? 0 : Math.min(...successes.map(({callUs}) => callUs)),
    // A read that starts in the same microsecond can have started earlier.
    latestUs: Math.min(...successes.map(({returnUs = Number.POSITIVE_INFINITY}) => returnUs + 1)),
  };
}
