// explain/fix/other-build.ts: a reproduction for another build than the one on which it has failed.

import {withMovedStalls} from '../../cluster/control/faults/moved-stalls.ts';
import {Shifts} from '../../cluster/control/faults/shifts.ts';
import type {CaseChanges, MovedPlaces, ReplacedProgram} from '../../history/case-changes.ts';
import type {GoProgram} from '../../history/go-program.ts';
import {
  type Build,
  buildOverride,
  buildsIn,
  caseChangesIn,
  choiceOf,
  type PlanOverride,
  programOverride,
  withCaseChanges,
} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Input, JournalEntry} from '../../library/journal/inputs.ts';
import {type CasePlan, isCasePlan, readCasePlan} from '../../library/journal/record.ts';
import {walkJournal} from '../../library/journal/walk-journal.ts';
import {withoutLackedFlags} from '../../scenarios/plan/binary-flags.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {walkPlan} from '../../scenarios/plan/walk-plan.ts';
import {withEachMove} from '../shrink/plan-moves.ts';
import {plansWithMovedPlaces} from './moved-places.ts';
import {releasesRunIn} from './record-programs.ts';
import type {Replacement} from './replace-programs.ts';

/** `replaced`: the new name of each release. A later build can have dropped a flag that was only drawn. Throws InputError. */
export function planForBuilds(
  plan: Readonly<Record<string, unknown>>,
  replaced: ReadonlyMap<string, string>,
  builds: Readonly<Record<string, Build>> | undefined,
): Plan {
  const release = (name: string): string => replaced.get(name) ?? name;
  return withoutLackedFlags(walkPlan(parseRecordedPlan(plan, 'its plan'), {release}), {}, builds);
}

/** The record can be that of an earlier attempt, whose programs and places were not those of the case's file either. */
function changesAfter(earlier: CaseChanges, programs: readonly ReplacedProgram[], moved: MovedPlaces): CaseChanges {
  const inCase = ({of}: ReplacedProgram) => earlier.programs.find(({by}) => by.file === of.file)?.of ?? of;
  const places = Object.entries(earlier.places).map(([name, now]) => [name, now.flatMap((one) => moved[one] ?? one)]);
  return {
    programs: programs.map((one) => ({of: inCase(one), by: one.by})),
    places: {...moved, ...Object.fromEntries(places)},
    isShifted: earlier.isShifted,
  };
}

export interface OtherRelease {
  readonly release: string;
  /** Absent: the model runs. */
  readonly build?: Build;
}

/**
 * The record as if it had been made with the new programs. There are several if a hold could be at several lines.
 * Throws InputError.
 */
export function withReplacement(
  record: RunRecord,
  replacement: Pick<Replacement, 'programs'> & {readonly builds: ReadonlyMap<string, OtherRelease>},
  moved: MovedPlaces,
  place: string,
): RunRecord[] {
  const {overrides: recorded = [], plan} = record;
  const replaced = new Map([...replacement.builds].map(([name, {release}]) => [name, release]));
  const release = (name: string): string => replaced.get(name) ?? name;
  const program = (one: GoProgram): GoProgram => ({
    ...one,
    ...replacement.programs.find(({of}) => of.file === one.file && of.sha256 === one.sha256)?.by,
  });
  const overrides = recorded.flatMap((one): PlanOverride[] => {
    const choice = choiceOf(one);
    if (choice.kind === 'program') return [programOverride(program(choice.program))];
    if (choice.kind !== 'build')
      return [one.path === 'cluster.release' ? {...one, value: release(`${one.value}`)} : one];
    const other = replacement.builds.get(choice.release);
    if (other?.build !== undefined) return [buildOverride(other.release, other.build)];
    // The overrides also have the builds that were given and did not run, which need not be at hand.
    return releasesRunIn(record).includes(choice.release) ? [one] : [];
  });
  const changed = {...record, releases: record.releases.map(release), overrides};
  if (!isCasePlan(plan))
    return plansWithMovedPlaces(planForBuilds(plan, replaced, buildsIn(overrides)), moved).map((one) => ({
      ...changed,
      plan: one,
    }));
  const changes = changesAfter(caseChangesIn(recorded), replacement.programs, moved);
  return [
    {
      ...changed,
      plan: walkJournal(readCasePlan(plan, place), {
        release,
        program,
        stalls: (fault) => withMovedStalls(fault, moved),
      }),
      overrides: withCaseChanges(overrides, changes),
    },
  ];
}

/** See cluster/control/faults/shifts.ts. Experiments have no times: they hold a goroutine until their moves are made. */
export function withShiftedMoves(plan: Plan, seed: number): Plan {
  if (plan.experiments !== undefined) return plan;
  const shifts = new Shifts(seed);
  const later = (us: number): number => (us === 0 ? 0 : us + shifts.startUs);
  const moved = withEachMove(plan, (move) => {
    const {when} = move;
    const atUs = later(move.atUs);
    if (!('kind' in move)) return {...move, atUs};
    return when === undefined
      ? {...move, atUs: shifts.moved(atUs)}
      : {...move, atUs, when: {...when, afterUs: shifts.moved(when.afterUs ?? 0)}};
  });
  const {steps, programStartUs, safetyUs} = plan;
  return {
    ...moved,
    steps: steps.map((step) => (step.atUs === undefined ? step : {...step, atUs: later(step.atUs)})),
    ...(programStartUs !== undefined && {programStartUs: later(programStartUs)}),
    safetyUs: later(safetyUs),
  };
}

const FAULT_INPUTS: readonly Input['do'][] = ['begin-fault', 'signal', 'power-off', 'signal-program', 'signal-client'];

/** It changes the pause before each fault. What follows a fault moves with it, because it can depend on the fault. */
export function withShiftedInputs(plan: CasePlan, seed: number): CasePlan {
  const shifts = new Shifts(seed);
  let shiftUs = shifts.startUs;
  const journal = plan.journal.map((entry, at): JournalEntry => {
    if (entry.atUs === 0) return entry;
    const pauseUs = entry.atUs - (plan.journal[at - 1]?.atUs ?? 0);
    if (FAULT_INPUTS.includes(entry.input.do)) shiftUs += shifts.moved(pauseUs) - pauseUs;
    return {...entry, atUs: entry.atUs + shiftUs};
  });
  return {...plan, journal};
}

/** For the code of a case, which shifts its own faults and pauses while it runs. */
export const withShiftedCode = (overrides: readonly PlanOverride[]): PlanOverride[] =>
  withCaseChanges(overrides, {...caseChangesIn(overrides), isShifted: true});

/** A case runs from its file if that is at hand, and otherwise from its journal, so both are shifted. */
export function shiftedRecord(record: RunRecord, seed: number, place: string): RunRecord {
  const {plan, overrides = []} = record;
  return isCasePlan(plan)
    ? {...record, plan: withShiftedInputs(readCasePlan(plan, place), seed), overrides: withShiftedCode(overrides)}
    : {...record, plan: withShiftedMoves(parseRecordedPlan(plan, place), seed)};
}
