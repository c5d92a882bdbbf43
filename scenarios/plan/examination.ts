// scenarios/plan/examination.ts: the checks of a plan's real processes (cluster/probes/processes/ and scenarios/audit/after-run.ts).
// Most of them come after the history has been judged, so they change neither its evidence nor its digest, and only add
// findings to its record.

import type {Fiber} from '../../base/env/fiber.ts';
import type {Phases} from '../../cluster/control/end/phases.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {OperatedCluster} from '../../cluster/operator/audit-step.ts';
import type {Operator} from '../../cluster/operator/operator.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {votersOf} from '../../cluster/probes/experiments/reset.ts';
import {voterNamed} from '../../cluster/probes/processes/choices.ts';
import {type Examining, ProcessChecks, type ProcessScene} from '../../cluster/probes/processes/process-checks.ts';
import {countingIn, passesOtherwise, withFindings} from '../../history/counted-findings.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type LeftOutName, leftOutOf} from '../../history/left-out.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {withoutAccepted} from '../../history/verdict.ts';
import {auditAfterRun} from '../audit/after-run.ts';
import type {AuditedCluster} from '../audit/auditor.ts';
import type {Plan} from './plan.ts';
import {waitsOf} from './waits.ts';

/** etcd: DefaultMaxRequestBytes. */
const DEFAULT_REQUEST_BYTES_MAX = 1.5 * 2 ** 20;

/** A smaller limit does not count, because a member allocates that much for other reasons. */
export const requestBytesMaxOf = ({cluster}: Plan): number =>
  Math.max(DEFAULT_REQUEST_BYTES_MAX, Number({...cluster.flags, ...cluster.binaryFlags}['max-request-bytes']) || 0);

type Parts = Omit<ProcessScene, 'port' | 'rude' | 'goVariables' | 'waits' | 'choices' | 'repeatedActions'> & {
  readonly rude: ProcessScene['rude'] | undefined;
};

/** Undefined: the plan does not ask for them, or these members cannot have them, which the record then says. */
export function processChecksOf(plan: Plan, port: ClusterPort, {rude, ...parts}: Parts): ProcessChecks | undefined {
  if (plan.checksProcesses !== true) return undefined;
  const {cluster, examination: choices, repeatedActions = []} = plan;
  const {goVariables} = cluster;
  if (port instanceof SimulatedCluster && rude !== undefined)
    return new ProcessChecks({...parts, port, rude, goVariables, waits: waitsOf(plan), choices, repeatedActions});
  port.recorder.leftOut.add('processes');
  return undefined;
}

interface EndedRun {
  readonly port: ClusterPort;
  readonly processes: ProcessChecks | undefined;
  readonly operator: Operator;
  audited(cluster: OperatedCluster): AuditedCluster;
}

/** The members can have several releases. A part that depends on one asks for that of its member. */
function scriptOf(run: EndedRun, examining: Examining, isShort: boolean): Fiber<void> {
  const {env, port, members} = examining.site;
  const voters = votersOf(members);
  const cluster = run.audited({
    recorder: port.recorder,
    release: members.specOf(voterNamed(undefined, voters)).release,
    running: () => voters,
    perform: (step) => run.operator.perform(env, step),
  });
  return auditAfterRun(examining, cluster, isShort);
}

const withLeftOut = (record: RunRecord, names: readonly LeftOutName[]): RunRecord => ({
  ...record,
  leftOut: leftOutOf([...(record.leftOut ?? []).map(({name}) => name), ...names]),
});

/** The findings of an examination have the time at which the history ends, and no event. A few others do too. */
export const mayBeOfExamination = ({atEvent, atUs}: Finding, {statistics}: RunRecord): boolean =>
  atEvent === undefined && atUs === statistics.simulatedUs;

/** `play` lets the time pass. `isShort`: only the services are used. */
export function examined(
  judged: RunRecord,
  run: EndedRun,
  play: <T>(phases: Phases<T>) => T,
  isShort: boolean,
): RunRecord {
  const {port, processes} = run;
  if (processes === undefined) return judged;
  const isAtRest = judged.settled !== undefined && passesOtherwise(judged) && (port.unsupported ?? []).length === 0;
  if (!isAtRest) return withLeftOut(judged, ['processes']);
  // A run that is made for one finding needs no others.
  if (countingIn(judged.overrides ?? []).only !== undefined && judged.verdict === 'violation') return judged;
  // The recorder goes on writing into its lists.
  const {plan, ...evidence} = judged;
  const before = structuredClone(evidence);
  const {findings, leftOut, repeated} = play(processes.examine((examining) => scriptOf(run, examining, isShort)));
  // Each later run of this plan, as on the baseline or on a fix, then repeats the same actions.
  const record = {...judged, ...before, plan: repeated.length === 0 ? plan : {...plan, repeatedActions: repeated}};
  const atEnd = findings.map(({atEvent: _, ...found}) => ({...found, atUs: record.statistics.simulatedUs}));
  return withFindings(withLeftOut(record, leftOut), withoutAccepted(atEnd, record.accept).findings);
}
