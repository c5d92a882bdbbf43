// runs/jobs/robustness-write.ts: `etcdsim run … --robustness-report DIR`: writes a run as a report of
// etcd's robustness tests, which etcd's own checker can judge: what clients requested and received, and the WAL files
// of the members. A record has no files, so the run is replayed.

import {must} from '../../base/assert.ts';
import {isCasePath} from '../../base/case-path.ts';
import {DEFAULTS} from '../../base/defaults.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {InputError} from '../../base/input-error.ts';
import {PROBE_KEY} from '../../cluster/control/end/probe-requests.ts';
import {DATA_DIR, memberFiles, writeDataFiles} from '../../deployment/files/data-dir-files.ts';
import {readLogs, readWal} from '../../deployment/files/robustness-log.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {readCasePlan} from '../../library/journal/record.ts';
import {replayCase} from '../../library/journal/replay.ts';
import type {RobustnessReport} from '../../reports/run/robustness-report.ts';
import {requireModelled, robustnessReport} from '../../reports/run/robustness-report.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {World} from '../../sim/world.ts';
import type {RunJob} from './job.ts';

/**
 * Settings that a drawn plan needs for a report: clients send only writes that etcd's checker has a model for, and
 * members keep their whole log.
 */
const REPORTABLE: readonly PlanOverride[] = [
  {path: 'traffic.weights.deleteRange', value: 0},
  {path: 'traffic.weights.multiTxn', value: 0},
  {path: 'traffic.leaseHolderCount', value: 0},
  {path: 'traffic.workloads', value: {}},
  // Five segments are kept.
  {path: 'cluster.walSegmentBytes', value: DEFAULTS.cluster.walSegmentBytes},
];

/**
 * The overrides, and the settings that the user does not choose: those above, and a cluster that begins with an empty
 * store. Throws InputError if a release of the run has no report.
 */
export function reportableOverrides(scenario: string, seed: number, given: readonly PlanOverride[]): PlanOverride[] {
  const isOpen = ({path}: PlanOverride) => !given.some((other) => path.startsWith(other.path));
  const fresh: PlanOverride = {path: 'history', value: 'fresh'};
  // Scenarios without histories reject the setting.
  const history = planOf(scenario, {seed, overrides: given}).history === 'fresh' || !isOpen(fresh) ? [] : [fresh];
  const isChosen = given.some(({path}) => path === 'cluster.release' || path === 'path');
  // A history can begin with an older release than the run with an empty store.
  const releases = releasesOf(planOf(scenario, {seed, overrides: [...given, ...history]}));
  requireReportable(releases, isChosen ? 'the plan' : `seed ${seed} (choose another seed, --release or --path)`);
  return [...given, ...REPORTABLE.filter(isOpen), ...history];
}

/**
 * Throws InputError if a run with these releases can have no report. `source`: where they come from, such as "the
 * plan".
 */
export function requireReportable(releases: readonly string[], source: string): void {
  // 3.0 sends linearizable reads through the log, and etcd's checker panics at them.
  const old = releases.find((release) => !isSince(release, '3.1.0'));
  if (old === undefined) return;
  throw new InputError(
    `--robustness-report: etcd's checker cannot read the log of ${old}, a release of ${source}; use 3.1 or newer`,
  );
}

/**
 * Replays the run and writes its report to the folder, which must be empty or new. Returns the lines to print. Throws
 * InputError.
 */
export function writeRobustnessReport(job: RunJob, recordText: string | undefined, folder: string): string[] {
  if (recordText === undefined) throw new InputError('--robustness-report: the run has no record, so it has no report');
  const record = decodeRunRecord(recordText, job.scenario);
  const world = replayed(job, record);
  const servers = new Map(record.members.map((name) => [name, walFiles(world, name)]));
  const {memberIds, writes} = readLogs(new Map([...servers].map(([name, files]) => [name, readWal(files)])));
  // Also what no client sent.
  for (const step of writes) requireModelled(step, 'a write in its log');
  const report = robustnessReport(
    {...record, operations: [...record.operations, ...probesIn(writes, record)]},
    memberIds,
  );
  const files = new Map<string, FileData>();
  for (const [path, text] of report.files) files.set(path, new TextEncoder().encode(text));
  for (const wal of servers.values()) for (const [path, bytes] of wal) files.set(path, bytes);
  writeDataFiles(folder, files);
  return linesOf(report, folder);
}

/**
 * The writes with which a case demands progress at its end, as a client whose responses are unknown: etcd's checker
 * rejects a log with a write that no client has sent. etcd: validatePersistedRequestMatchClientRequests.
 */
function probesIn(writes: readonly KvStep[], {plan, scenario, operations, watches = []}: RunRecord): Operation[] {
  const probes = writes.filter((write) => write.kind === 'delete-range' && write.key === PROBE_KEY);
  if (probes.length === 0) return [];
  const callUs = readCasePlan(plan, scenario).journal.find(({input}) => input.do === 'probe')?.atUs;
  if (callUs === undefined) return [];
  const client = [...operations, ...watches].reduce((most, one) => Math.max(most, one.client), 0) + 1;
  const open = {client, callUs, returnUs: undefined, outcome: {kind: 'open'}} as const;
  return probes.map((request, i) => ({...open, id: operations.length + i, request}));
}

function replayed({scenario, seed, plant, overrides}: RunJob, record: RunRecord): World {
  if (isCasePath(scenario)) return replayCase(record, scenario, {}).sim;
  let world: World | undefined;
  runPlan(planOf(scenario, {seed, overrides}), {
    seed,
    plant,
    inspect: (end) => {
      world = end;
    },
  });
  return must<World>(world, 'a run ends with its world');
}

/** The WAL of a member, by path in the report. */
function walFiles(world: World, name: string): Map<string, FileData> {
  const files = memberFiles(world.machine(name), DATA_DIR);
  return new Map(
    [...files].filter(([path]) => path.endsWith('.wal')).map(([path, bytes]) => [`server-${name}/${path}`, bytes]),
  );
}

function linesOf({operationCount, watchCount, omitted}: RobustnessReport, folder: string): string[] {
  const lines = [`report ${folder}: ${operationCount} operations, ${watchCount} watches`];
  for (const [reason, count] of omitted)
    lines.push(`       without ${count} ${reason}, for which etcd's robustness checker has no model`);
  return lines;
}
