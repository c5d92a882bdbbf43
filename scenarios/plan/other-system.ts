// scenarios/plan/other-system.ts: judges a run on one of the systems of history/systems.ts.
// Guarantee: a finding names the system only if the same plan and seed lack that failure on the usual one.
import {RAFT_CHECKS} from '../../history/findings/checks/raft.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent, isSeenThrough} from '../../history/findings/independent.ts';
import {isAlike} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {SYSTEMS, type System} from '../../history/systems.ts';
import {mayBeOfExamination} from './examination.ts';
import type {Plan} from './plan.ts';

const LOST_NAMES = ['disk: name lost', 'disk: rename lost', 'disk: removal undone'];

/** Without one of these marks, clients cannot have noticed the system. It saves the second run where a build fails anyway. */
const MARKS: Partial<Readonly<Record<System, readonly string[]>>> = {
  'strict-disk': LOST_NAMES,
  'strict-renames': LOST_NAMES,
  'kept-cache': ['disk: failed fsync, pages kept'],
  'failing-close': ['disk: EIO on close'],
};

/** These checks ask what a power cut would leave, also if none comes. */
const looksAtDisk = ({check}: Finding): boolean => check in RAFT_CHECKS || check === 'durability';

/** `run`: runs another plan with the seed of the record, and without an examination unless it is needed. */
export function withNeededSystem(
  record: RunRecord,
  plan: Plan,
  run: (usual: Plan, needsExamination: boolean) => RunRecord,
): RunRecord {
  const {system, ...world} = plan.world;
  if (system === undefined) return record;
  const hasActed = MARKS[system]?.some((mark) => mark in record.statistics.marks) ?? true;
  // A leak, a hang or a tool's mistake in a cluster that has passed all other checks is not the disk's. A clock still acts then.
  const isTooLate = (one: Finding): boolean =>
    system in MARKS && mayBeOfExamination(one, record) && isIndependent(one) && !isSeenThrough(one);
  const mayNeed = (one: Finding): boolean =>
    one.kind === 'violation' && !isTooLate(one) && (hasActed || looksAtDisk(one));
  const suspects = record.findings.filter(mayNeed);
  if (suspects.length === 0) return record;
  const needsExamination = suspects.some((one) => mayBeOfExamination(one, record));
  const usual = run({...plan, world}, needsExamination).findings;
  const judged = (one: Finding): Finding =>
    mayNeed(one) && !usual.some((other) => isAlike(one, other))
      ? {...one, system, message: `${one.message}; this needs ${SYSTEMS[system]}`}
      : one;
  return {...record, findings: record.findings.map(judged)};
}
