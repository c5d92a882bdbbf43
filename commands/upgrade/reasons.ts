// commands/upgrade/reasons.ts: all that makes an upgrade unsafe, in one form for the verdict and the gate.
import {digestText} from '../../base/digest.ts';
import {printable} from '../../base/printable.ts';
import type {Alternative} from '../../deployment/steps/route.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {Problem, UpgradeAnswer} from './answer.ts';
import {configProblemsOf} from './document/configuration.ts';
import {hasManyFlags} from './document/problems.ts';

export interface Reason {
  /** For --accept. Undefined: it must be repaired. */
  readonly name: string | undefined;
  /** Undefined: for every cluster. */
  readonly condition: string | undefined;
  /** What to do, or else what happens. */
  readonly text: string;
  readonly first: Alternative['first'];
  /** The index of the stage that fails. */
  readonly stage: number;
}

/** Advice about many flags would hide the rest of the verdict. The section of its problem has all of it. */
function shortened(problem: Problem): Problem {
  if (problem.workaround === undefined || !hasManyFlags(problem)) return problem;
  return {...problem, workaround: {advice: `Change the flags that ${problem.flags?.release} rejects (see below)`}};
}

/** What lies behind a problem that every cluster has, and that nothing avoids, was not tried. */
export function nameOfProblem({cause, flags, condition, workaround}: Problem): string | undefined {
  if (condition === undefined && workaround === undefined) return undefined;
  if (flags !== undefined) {
    const names = [...flags.removed, ...flags.replaced].map((flag) => flag.replace(/^--|=.*/gs, ''));
    return `flags-in-${minorOf(flags.release)}-${digestText(names.toSorted().join()).slice(0, 6)}`;
  }
  if (cause.ids.length > 0) return cause.ids.join('+');
  const [{failure, conditions}] = cause.ways;
  return `problem-${digestText(JSON.stringify([signatureOf(failure), conditions])).slice(0, 6)}`;
}

type Found = Pick<Problem, 'condition' | 'what' | 'workaround'> & {readonly name?: string | undefined};

const reason = ({name, condition, what, workaround}: Found, stage: number): Reason => ({
  name,
  condition,
  text: workaround?.advice ?? `No workaround was found: ${what}`,
  first: workaround?.first,
  stage,
});

export function reasonsOf(answer: UpgradeAnswer): Reason[] {
  const {route} = answer.upgrade;
  const lists = answer.outdatedLists;
  const stageAt = (release: string): number => route.findIndex((stage) => stage.release === release);
  // Flags change together with the binary, so after all that is done on the release before.
  const stageOf = ({flags, cause}: Problem): number =>
    flags === undefined ? cause.ways[0].failure.stage : stageAt(flags.release) + 0.5;
  return [
    ...(answer.restartProblems ?? []).map(({advice, ...problem}) =>
      reason({...problem, workaround: {advice: printable(advice)}}, -1),
    ),
    ...answer.problems.map((problem) =>
      reason({...shortened(problem), name: nameOfProblem(problem)}, stageOf(problem)),
    ),
    ...(lists === undefined
      ? []
      : [reason({...lists, name: 'outdated-member-lists', what: ''}, stageAt(lists.to) + 0.75)]),
    ...configProblemsOf(answer).map((problem) => reason(problem, route.length)),
  ];
}
