// cluster/control/end/judge.ts: the one judge of finished runs. It collects the evidence that a record stores, and runs every check on it.

import {checkRunWithGaps} from '../../../checkers/check-run.ts';
import {checkCluster} from '../../../checkers/cluster/check-cluster.ts';
import {checkProgram} from '../../../checkers/program.ts';
import {evidenceOf, type JudgedRecord, type RunEvidence} from '../../../checkers/run-evidence.ts';
import {checkKindsAnswered} from '../../../checkers/unanswered-kinds.ts';
import type {ClusterLog} from '../../../history/cluster-log.ts';
import {countFindings} from '../../../history/counted-findings.ts';
import {hasServed} from '../../../history/failed-start.ts';
import {type Excuse, excused} from '../../../history/findings/excuse.ts';
import {type Finding, finding as makeFinding} from '../../../history/findings/finding.ts';
import {isDifference, isIndependent} from '../../../history/findings/independent.ts';
import type {LeaseCheckpoints} from '../../../history/lease-log.ts';
import {type LeftOut, leftOutOf} from '../../../history/left-out.ts';
import {toleratedCount} from '../../../sim/fault-atlas.ts';
import {type RecordedMember, withNotes, withReason} from '../../evidence/cluster-recording.ts';
import {findLostWrites} from '../../evidence/lost-writes.ts';
import {OTHER_REVISION} from '../../evidence/specification/compare-responses.ts';
import type {ClusterPort} from '../../port.ts';
import type {Fault} from '../faults/fault-schema.ts';
import type {JudgedParts} from './judged-parts.ts';
import {notApplicable} from './not-applicable.ts';
import type {RunEnd} from './run-end.ts';

/** The facts of a run, besides what its port has recorded. */
export interface FinishedRun {
  readonly port: ClusterPort;
  readonly end: RunEnd;
  /** What was found while it ran: exits, broken invariants, failed steps. */
  readonly watched: readonly Finding[];
  /** `whole`; `partial`: the members have data that no history contains; `cut`: the run was stopped at an event, so nothing is checked. */
  readonly history: 'whole' | 'partial' | 'cut';
  /** Which findings come first. A plan stops at the first one that is watched; a case continues, and shows what its clients saw. */
  readonly first: 'watched' | 'history';
  /** Of a run that continued after its first finding: the writes that were lost at that moment. Later writes can hide the loss. */
  readonly lostBefore?: readonly Finding[] | undefined;
  /** The faults of a plan. A case has none here: it fails at once if it asks for an impossible fault. */
  readonly faults?: readonly Fault[];
  /** Undefined if the members are seen only from outside. */
  readonly cluster: ClusterLog | undefined;
  readonly running: readonly RecordedMember[];
  /** `isBroken`: it exits because of its disk. */
  readonly voters: readonly {readonly name: string; readonly isBroken: boolean}[];
  readonly leaseCheckpoints: LeaseCheckpoints | undefined;
  readonly tokenTtlUs: number | undefined;
  /** Only if the history is checked in parts. */
  readonly parts?: JudgedParts | undefined;
}

/** The findings, and what they were made from, as a run record has it. */
export interface Judgement {
  readonly findings: readonly Finding[];
  readonly evidence: JudgedRecord;
  /** What the findings do not cover. Code that skips something adds its name to `port.recorder.leftOut`. */
  readonly leftOut: LeftOut[];
}

export function judgeRun(run: FinishedRun): Judgement {
  const {cluster} = run;
  const {engine, recorder} = run.port;
  for (const name of notApplicable(engine, run.faults)) recorder.leftOut.add(name);
  // What a history shows after a failure of the simulator proves nothing.
  const failures = run.watched.filter(({kind, rule}) => kind === 'error' || rule === 'thread-spins');
  const unsupported = run.port.unsupported ?? [];
  const isInDoubt = failures.length > 0 || unsupported.length > 0;
  const compared = isInDoubt || run.history === 'cut' ? hangsAtStart(run) : (run.port.differences?.() ?? []);
  const differences = compared.filter(isDifference);
  const checked = withTrustedLog(evidenceIn(run), differences);
  const counting = engine.clock === 'virtual' ? engine : {};
  const {findings: found, warnings} = countFindings(
    failures.length > 0 ? failures : allFindings(run, checked),
    counting,
  );
  const excuse = damagedQuorum(run);
  const blamed = inDoubt(
    found.map((one) => excused(one, excuse)),
    unsupported,
  );
  // After another violation, also one that is excused, most wrong responses only follow from it.
  const isSpoiled = blamed.some((one) => !isIndependent(one) && (one.kind === 'violation' || one.excuse !== undefined));
  // Nothing that has happened in the run excuses a data race or a difference.
  const {findings} = countFindings(
    [...blamed, ...(run.port.races?.() ?? []), ...(isSpoiled ? differences : compared)],
    counting,
  );
  const evidence = {...checked, ...(warnings.length > 0 && {warnings}), ...(differences.length > 0 && {differences})};
  const leftOut = leftOutOf(recorder.leftOut);
  if (cluster === undefined) return {findings, evidence, leftOut};
  return {
    leftOut,
    findings: findings.map((finding) => withReason(finding, cluster)),
    evidence: {...evidence, cluster, timeline: withNotes(evidence.timeline, cluster)},
  };
}

/** The model tells which entries of a binary's log are writes, so it must not be believed once their revisions have differed. */
function withTrustedLog(evidence: JudgedRecord, differences: readonly Finding[]): JudgedRecord {
  const {applied: _, ...withoutLog} = evidence;
  return differences.some(({expectation}) => expectation === OTHER_REVISION) ? withoutLog : evidence;
}

function hangsAtStart({port, watched}: FinishedRun): Finding[] {
  const {rule, member, atUs, stack} = watched[0] ?? {};
  if (rule !== 'thread-spins' || member === undefined || hasServed(port.recorder)) return [];
  return [makeFinding('start-hangs', {member, atUs, stack, expectation: 'start'})];
}

/** After a system call that a real kernel would have answered differently, no failure can be blamed on etcd. */
function inDoubt(findings: readonly Finding[], calls: readonly string[]): readonly Finding[] {
  const first = findings.find(({kind}) => kind === 'violation');
  if (first === undefined || calls.length === 0) return findings;
  const others = findings.filter(({kind}) => kind !== 'violation');
  return [makeFinding('unsupported-call', {calls, failure: first.message, atUs: first.atUs}), ...others];
}

/** What is needed of a run to collect its evidence. */
type SeenRun = Pick<FinishedRun, 'port' | 'history' | 'leaseCheckpoints' | 'tokenTtlUs'> & {
  readonly end: Pick<RunEnd, 'seen' | 'settled'>;
};

export function evidenceIn({port, end, history, leaseCheckpoints, tokenTtlUs}: SeenRun): JudgedRecord {
  const {watches} = port;
  const {operations, timeline, calls, leases, program, through} = port.recorder;
  const {seen, settled} = end;
  return {
    operations,
    timeline,
    ...(program === undefined ? {} : {program}),
    ...(watches.length === 0 ? {} : {watches}),
    ...(calls.length === 0 ? {} : {calls}),
    ...(leases.length === 0 ? {} : {leases}),
    ...(leases.length === 0 || leaseCheckpoints === undefined ? {} : {leaseCheckpoints}),
    ...(tokenTtlUs === undefined ? {} : {tokenTtlUs}),
    ...(through === undefined ? {} : {through: through.program}),
    ...(through?.firstCaller !== undefined && {firstCallerThrough: through.firstCaller}),
    ...(history === 'partial' ? {} : {...seen, ...(settled === undefined ? {} : {settled})}),
  };
}

function allFindings(run: FinishedRun, evidence: JudgedRecord): Finding[] {
  const {watched, end, history, cluster} = run;
  const {leftOut, exemptions} = run.port.recorder;
  if (history === 'partial') leftOut.add('history');
  const check = (last: RunEvidence): readonly Finding[] =>
    run.parts?.checkLast(last) ?? checkRunWithGaps(last, leftOut);
  const ofHistory = history === 'whole' ? check(evidenceOf(evidence, exemptions)) : (run.parts?.findings ?? []);
  const ofCluster = history === 'cut' || cluster === undefined ? [] : checkCluster(cluster);
  const {lostBefore = []} = run;
  const lost = lostBefore.length > 0 ? lostBefore : lostWrites(run);
  const ofEtcd =
    run.first === 'watched'
      ? [...lost, ...watched, ...end.findings, ...ofHistory, ...ofCluster]
      : [...ofHistory, ...watched, ...lost, ...end.findings, ...ofCluster];
  // A case says itself which of its requests must succeed.
  const isPlan = history === 'whole' && run.faults !== undefined;
  const unanswered = isPlan ? checkKindsAnswered(evidence, run.port.nowUs()) : [];
  const {machines, recorder} = run.port;
  const mistakes = history === 'cut' ? [] : (machines?.clients.rules.judge(recorder.timeline) ?? []);
  return [...ofEtcd, ...unanswered, ...recorder.reported, ...checkProgram(evidence), ...mistakes];
}

/** Acknowledged writes that are lost, if a run with a finding has not become idle. */
function lostWrites({port, end, watched, history, running}: FinishedRun): Finding[] {
  return history === 'partial' || end.settled !== undefined || watched.length === 0 ? [] : lostWritesNow(port, running);
}

/** Acknowledged writes that a running member must have by now, and lacks. */
export function lostWritesNow(port: ClusterPort, running: FinishedRun['running']): Finding[] {
  const {inside} = port;
  if (inside === undefined) return [];
  const leader = port.leader();
  const members = running.flatMap(({name, server}) =>
    server === undefined ? [] : [{name, server, isLeader: name === leader}],
  );
  const {log, sinceUs} = inside.lineages.current;
  const {atEvent} = port.place();
  const operations = port.recorder.operations.filter(({callUs}) => callUs >= sinceUs);
  const found = findLostWrites({operations, log, members});
  return found.map((finding) => ({...finding, ...(atEvent === undefined ? {} : {atEvent})}));
}

/**
 * If the disks of more members than a quorum can miss have lost votes or entries, no quorum of good copies is left, and Raft gives no
 * guarantee (thesis, 3.8). No member can notice it: etcd takes a WAL without its end for one that a crash has cut off.
 */
function damagedQuorum({port, voters}: FinishedRun): Excuse | undefined {
  const {forgetful} = port;
  const bad = voters.filter(({name, isBroken}) => forgetful.has(name) || isBroken);
  if (forgetful.size === 0 || bad.length <= toleratedCount(voters.length)) return undefined;
  return {name: 'quorum-damaged', members: bad.map(({name}) => name)};
}
