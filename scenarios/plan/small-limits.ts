// scenarios/plan/small-limits.ts: judges a run in which a limit of the binary was lowered. At a limit, correct code may reject,
// drop or give up, and a small one makes that happen in a run that should succeed. But no limit excuses a wrong answer.
import {checkNamed} from '../../history/findings/checks.ts';
import {excused} from '../../history/findings/excuse.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isDifference} from '../../history/findings/independent.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {leftOutOf} from '../../history/left-out.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {verdictOf} from '../../history/verdict.ts';
import {type Plan, parseRecordedPlan} from './plan.ts';

/** From this value on, a lowered limit is a time. No size is lowered to so much. */
export const LOWERED_WAIT_NS_MIN = 200e6;

/** Leases and tokens keep their promises by waiting. */
const TIMED_TOPICS: readonly string[] = ['lease', 'auth'];

function isWrongAtAnySize(finding: Finding, isWaitLowered: boolean): boolean {
  const isTimed =
    isWaitLowered && (TIMED_TOPICS.includes(checkNamed(finding.check).topic) || finding.rule === 'task-too-early');
  return ['security', 'data'].includes(severityOf(finding)) && !isTimed;
}

/** A database that lacks what its member has acknowledged is wrong. One that lacks a rejected write is not. */
function wrongDatabasesIn({differences = []}: RunRecord): Finding[] {
  const hasRejected = differences.some(({rule}) => rule === 'response-differs');
  return hasRejected ? [] : differences.filter(({rule}) => rule === 'stored-state-differs');
}

/** Those of the plan's limits that a binary of the run has. */
export function limitsLoweredIn(timeline: RunRecord['timeline'], {cluster}: Plan): [name: string, value: number][] {
  if (cluster.loweredLimits === undefined) return [];
  const set = notesAbout(timeline, 'go-variables').flatMap(({about}) => about.set);
  return Object.entries(cluster.loweredLimits).filter(([name]) => set.includes(name));
}

export function withSmallLimits(record: RunRecord, plan: Plan): RunRecord {
  const lowered = limitsLoweredIn(record.timeline, plan);
  if (lowered.length === 0) return record;
  const description = lowered.map(([name, value]) => `the limit ${name} was lowered to ${value}`).join(', and ');
  const isWaitLowered = lowered.some(([, value]) => value >= LOWERED_WAIT_NS_MIN);
  const databases = wrongDatabasesIn(record);
  // A member exits when it reads a wrong database.
  const followsFromDatabase = (one: Finding): boolean => isDifference(one) || checkNamed(one.check).harm === 'exit';
  const counts = (one: Finding): boolean =>
    isWrongAtAnySize(one, isWaitLowered) || (databases.length > 0 && followsFromDatabase(one));
  const judged = (one: Finding): Finding =>
    one.kind === 'violation' && !counts(one)
      ? excused(one, {name: 'lowered-limit', description})
      : {...one, message: `${one.message}; ${description}`};
  const isKept = (one: Finding): boolean => !isDifference(one) || databases.some(({rule}) => rule === one.rule);
  const findings = record.findings.filter(isKept).map(judged);
  const {differences: _, leftOut = [], ...rest} = record;
  return {
    ...rest,
    ...(databases.length > 0 && {differences: databases.map(judged)}),
    findings,
    verdict: verdictOf(findings),
    leftOut: leftOutOf([...leftOut.map(({name}) => name), 'model-at-small-limit']),
  };
}

/** A failure that has nothing to do with the small limit also occurs with this plan. Undefined: the limit has excused nothing. */
export function planAtRealLimits({findings, plan: recorded}: RunRecord): Plan | undefined {
  if (!findings.some(({excuse}) => excuse === 'lowered-limit')) return undefined;
  const plan = parseRecordedPlan(recorded, 'its plan');
  const {loweredLimits: _, ...cluster} = plan.cluster;
  return {...plan, cluster};
}
