// runs/causes/ages.ts: which causes of a night are tried on the builds of earlier nights, to tell a regression from an old bug.
// A quick comparison takes a run as it is. If that leaves it open, a thorough one reduces the run first.
// Guarantee: a cause that the list lacks stays undecided until an earlier build has been tried.
import {isIndependentViolation} from '../../history/findings/independent.ts';
import {bySameSeed} from '../baseline/runs/compare-failure.ts';
import type {AgeQuestion} from '../comparison/find-age.ts';
import type {LocalFiles} from '../local-files.ts';
import type {CampaignSpec} from '../spec.ts';
import {nightsBefore, pastOf, type State} from '../state/state.ts';
import {isOpen} from './entries.ts';
import type {Age, Group, KeptRun} from './found.ts';
import {keyOfRun} from './groups.ts';
import {shortNameOf, withoutPackage} from './names.ts';

interface Night {
  readonly spec: CampaignSpec;
  readonly state: State;
  readonly local?: LocalFiles | undefined;
}

/** Runs of one cause that get a quick comparison. */
const QUICK_MAX = 3;

const ORDER: readonly Age['verdict'][] = ['undecided', 'old', 'regression'];

/** The answer that counts, of those for the runs of one cause. */
export const decisiveAge = (all: readonly (Age | undefined)[]): Age | undefined =>
  all
    .filter((one) => one !== undefined)
    .sort(
      (a, b) =>
        ORDER.indexOf(b.verdict) - ORDER.indexOf(a.verdict) ||
        Number(b.first !== undefined) - Number(a.first !== undefined),
    )[0];

export class Ages {
  private readonly night: Night;
  private readonly tried = new Map<Group, string[]>();
  private readonly thorough = new Set<Group>();
  private readonly running = new Set<Group>();

  constructor(night: Night) {
    this.night = night;
  }

  /** Does tonight's comparison, or that of an earlier night, show that a build lacks it? */
  isRegression(group: Group): boolean {
    return group.age?.verdict === 'regression' || this.listed(group)?.regression !== undefined;
  }

  /** Its first comparison is still to come, and could make it a regression. */
  isPending(group: Group): boolean {
    return this.running.has(group) || (!this.tried.has(group) && this.candidateIn(group, true) !== undefined);
  }

  /** Begins the comparison of one of these causes. */
  next(
    groups: readonly Group[],
    isQuick: boolean,
    canRepeat: (run: KeptRun) => boolean,
  ): {readonly group: Group; readonly run: KeptRun; readonly question: AgeQuestion} | undefined {
    const {spec, local} = this.night;
    for (const group of groups) {
      const run = this.running.has(group) ? undefined : this.candidateIn(group, isQuick, canRepeat);
      if (run === undefined) continue;
      this.tried.set(group, [...(this.tried.get(group) ?? []), keyOfRun(run)]);
      if (!isQuick) this.thorough.add(group);
      this.running.add(group);
      const known = run.twinVerdict && bySameSeed(run.twinVerdict, run.difference);
      return {group, run, question: {builds: local?.earlier ?? [], known, changed: spec.baseline?.changed}};
    }
    return undefined;
  }

  /** `age` undefined: the thread was ended. */
  finish(group: Group, age: Age | undefined): void {
    this.running.delete(group);
    group.age = decisiveAge([age, group.age]);
  }

  private listed({name}: Group): Pick<State['causes'][number], 'regression' | 'isUndated'> | undefined {
    const {state, spec} = this.night;
    const nights = nightsBefore(state, spec.id);
    const names = [name, withoutPackage(name), shortNameOf(name)];
    const open = names.find((one) => isOpen(pastOf([one], nights)));
    if (open !== undefined) return state.causes.find((one) => one.name === open) ?? {};
    return nights.some(({differences = {}}) => Object.hasOwn(differences, name)) ? {} : undefined;
  }

  private candidateIn(group: Group, isQuick: boolean, canRepeat = (_: KeptRun) => true): KeptRun | undefined {
    if ((this.night.local?.earlier ?? []).length === 0 || this.isRegression(group)) return undefined;
    const listed = this.listed(group);
    const needsAge = (listed === undefined || listed.isUndated === true) && group.age?.verdict !== 'old';
    const runs = group.runs.filter(canRepeat);
    const tried = this.tried.get(group) ?? [];
    if (!isQuick) return needsAge && tried.length > 0 && !this.thorough.has(group) ? runs[0] : undefined;
    const untried = runs.filter((run) => !tried.includes(keyOfRun(run)));
    // An old bug must not hide a new one with the same finding. The name of an independent finding is exact.
    const unlike = untried.find(({twinVerdict}) => twinVerdict === 'new');
    const isExact = group.counts.some(({like}) => isIndependentViolation(like.finding));
    if (unlike !== undefined && (needsAge || !isExact)) return unlike;
    if (!needsAge || tried.length >= QUICK_MAX) return undefined;
    return untried.find(({twinVerdict}) => twinVerdict === 'old') ?? untried[0];
  }
}
