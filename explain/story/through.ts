// explain/story/through.ts: the client or proxy of etcd in a record, and how stories and reports describe it.

import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Through} from '../../history/through.ts';
import {isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';

/** With its flags. Undefined: the record has none. */
export function throughIn({through, plan}: RunRecord): Through | undefined {
  if (through === undefined) return undefined;
  if (!isCasePlan(plan)) return parseRecordedPlan(plan, 'the record').through;
  const {journal} = readCasePlan(plan, 'the record');
  return journal.flatMap(({input}) => (input.do === 'start-intermediary' ? [input.through] : []))[0];
}

export function throughLines(record: RunRecord): string[] {
  const through = throughIn(record);
  if (through === undefined) return [];
  const {program, flags = {}} = through;
  const what =
    program === 'clientv3' ? 'one clientv3.Client, in the program of driver/ in etcdsim' : `etcd ${program} start`;
  return [`through: ${[what, ...argumentsOf(flags)].join(' ')}, with all members as its endpoints`];
}

/** In a run with an intermediary: can the failure be that program's? A case sees nothing but what comes through it. */
export const needsIntermediary = ({program, check}: Finding): boolean =>
  program !== undefined || check === 'expectation';
