// library/journal/walk-journal.ts: visits each release, Go program and fault of stalls in the plan of a case, as
// scenarios/plan/walk-plan.ts does for other plans.

import type {GoProgram} from '../../history/go-program.ts';
import type {FaultKind} from '../api/faults.ts';
import type {Input, Releases} from './inputs.ts';
import type {CasePlan} from './record.ts';

type Stalls = Extract<FaultKind, {kind: 'stalls'}>;

/** Each function returns what takes the place of its argument. */
interface JournalVisitor {
  readonly release: (release: string) => string;
  readonly program?: (program: GoProgram) => GoProgram;
  readonly stalls?: (fault: Stalls) => Stalls;
}

const walkReleases = (releases: Releases, {release}: JournalVisitor): Releases =>
  Object.fromEntries(Object.entries(releases).map(([member, one]) => [member, release(one)]));

function walkInput<One extends Input>(input: One, visitor: JournalVisitor): One {
  const given: Input = input;
  return {
    ...input,
    ...('spec' in given &&
      'release' in given.spec && {spec: {...given.spec, release: visitor.release(given.spec.release)}}),
    ...('releases' in given && given.releases && {releases: walkReleases(given.releases, visitor)}),
    ...(given.do === 'begin-fault' &&
      given.kind.kind === 'stalls' &&
      visitor.stalls && {kind: visitor.stalls(given.kind)}),
    ...(given.do === 'start-intermediary' && {release: visitor.release(given.release)}),
    ...(given.do === 'start-program' && visitor.program && {program: visitor.program(given.program)}),
  };
}

export const walkJournal = (plan: CasePlan, visitor: JournalVisitor): CasePlan => ({
  ...plan,
  cluster: walkReleases(plan.cluster, visitor),
  journal: plan.journal.map((entry) => ({...entry, input: walkInput(entry.input, visitor)})),
});
