// cli/robustness-check.ts: `etcdsim check DIR` for a report of etcd's robustness tests: reads the requests and responses of its clients and the
// log of its members, and judges them like a run.
// The log is needed: a report does not say at which revision a key was created, nor its lease, and the checks compare both.
import {readdirSync} from 'node:fs';
import {join} from 'node:path';
import {describeBytes} from '../base/byte-string.ts';
import {InputError} from '../base/input-error.ts';
import type {CheckedHistory} from '../checkers/check-history.ts';
import {checkRun} from '../checkers/check-run.ts';
import {SWEEP_STEPS_MAX_DEFAULT} from '../checkers/kv/etcd-history.ts';
import {forEachPut} from '../checkers/linearizable/evidence.ts';
import {persistedFromSteps} from '../checkers/watch/persisted-writes.ts';
import type {KeyValue, KvStep, Operation, PutRequest} from '../history/operation.ts';
import type {ClientFiles, ReportFile, VersionOf} from '../history/readers/robustness-report.ts';
import {plainRequest, readClients} from '../history/readers/robustness-report.ts';
import type {Compaction} from '../history/run-record.ts';
import {verdictOf} from '../history/verdict.ts';
import type {DataFiles} from '../server-core/datadir/memory-disk.ts';
import {readDataFiles} from './data-dir-files.ts';
import {readText} from './files.ts';
import {readLogs} from './robustness-log.ts';

const CLIENT = /^client-(\d+)$/;
const SERVER = /^server-(.+)$/;

/** Do these names in a folder show that it is a report? */
export const isRobustnessReport = (names: readonly string[]): boolean =>
  names.some((name) => CLIENT.test(name) || SERVER.test(name));

/** Checks the report. Throws InputError. */
export function checkRobustnessReport(folder: string, budget: number = SWEEP_STEPS_MAX_DEFAULT): CheckedHistory {
  const names = readdirSync(folder);
  const {writes, compactions} = readLogs(serversIn(folder, names));
  const applied = writes.map(plainRequest);
  const persisted = persistedFromSteps(applied);
  if (persisted === undefined)
    throw new InputError(`${folder}: the log of its servers has a request that no etcd can execute`);
  const versions = new Map<string, KeyValue>();
  for (const {changes} of persisted.revisions)
    for (const {kv} of changes) if (kv !== undefined) versions.set(`${kv.modRevision} ${kv.key}`, kv);
  const versionOf: VersionOf = (key, modRevision) => versions.get(`${modRevision} ${key}`);
  const {operations, watches, compactedAtUs} = readClients(clientsIn(folder, names), versionOf);
  if (operations.length === 0) throw new InputError(`${folder}: its clients have no operation on keys`);
  const findings = checkRun(
    {
      operations,
      watches,
      applied,
      compactions: effective(compactions, persisted.revisions.length + 1).map(
        // One that no client requested is automatic and can have taken place at any time.
        (revision): Compaction => ({revision, atUs: compactedAtUs.get(revision) ?? 0}),
      ),
    },
    budget,
  );
  if (findings.length > 0) requireAllClients(folder, applied, operations);
  return {
    format: 'robustness-report',
    model: 'etcd',
    operationCount: operations.length,
    verdict: verdictOf(findings),
    findings,
    coverage: {
      checked: ['linearizability', 'revisions', ...(watches.length > 0 ? ['watches'] : [])],
      notChecked: [...(watches.length > 0 ? [] : ['watches']), 'durability', 'cluster changes'],
    },
  };
}

/** Without one of its clients, a correct history has revisions that no request explains. */
function requireAllClients(folder: string, applied: readonly KvStep[], operations: readonly Operation[]): void {
  const textOf = ({key, value}: PutRequest) => JSON.stringify([key, value]);
  const sent = new Set<string>();
  for (const {request} of operations) forEachPut(request, (put) => sent.add(textOf(put)));
  for (const step of applied) {
    forEachPut(step, (put) => {
      if (sent.has(textOf(put))) return;
      throw new InputError(
        `${folder}: the log has a put of ${describeBytes(put.key)} that no client has sent; add the missing client-N/operations.json`,
      );
    });
  }
}

function clientsIn(folder: string, names: readonly string[]): ClientFiles[] {
  const clients = names.flatMap((name) => {
    const number = CLIENT.exec(name)?.[1];
    if (number === undefined) return [];
    const files = readdirSync(join(folder, name));
    const read = (file: string): ReportFile | undefined => {
      const path = join(folder, name, file);
      return files.includes(file) ? {path, text: readText(path)} : undefined;
    };
    return [{client: Number(number), operations: read('operations.json'), watches: read('watch.json')}];
  });
  return clients.sort((a, b) => a.client - b.client);
}

function serversIn(folder: string, names: readonly string[]): Map<string, DataFiles> {
  const servers = new Map<string, DataFiles>();
  for (const name of names.toSorted()) {
    const server = SERVER.exec(name)?.[1];
    if (server !== undefined) servers.set(server, readDataFiles(join(folder, name, 'member', 'wal')).files);
  }
  if (servers.size === 0)
    throw new InputError(
      `${folder}: the report has no server-NAME/member/wal, and the checks need the log of the servers`,
    );
  return servers;
}

/** Compactions that were not rejected. etcd: store.updateCompactRev. */
function effective(revisions: readonly number[], lastRevision: number): number[] {
  let compacted = 0;
  return revisions.filter((revision) => {
    if (revision <= compacted || revision > lastRevision) return false;
    compacted = revision;
    return true;
  });
}
