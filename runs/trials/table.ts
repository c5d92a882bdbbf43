// runs/trials/table.ts: the table of trials as a campaign sees it: the rows of the state, and then those of its own runs.
import {isIndependentViolation} from '../../history/findings/independent.ts';
import {bySameSeed} from '../baseline/runs/compare-failure.ts';
import type {Group, Replay} from '../causes/found.ts';
import {shortNameOf, withoutPackage} from '../causes/names.ts';
import {keyOfRun} from '../causes/run-key.ts';
import type {CampaignSpec} from '../spec.ts';
import {nightsBefore, type State} from '../state/state.ts';
import {type Age, ageOf, sinceLastFix} from './age.ts';
import {presenceIn} from './presence.ts';
import {Timeline} from './timeline.ts';
import {fixOn, idOf, isInTimeline, LONG_AGO, sightingOn, type Trial, trialOf} from './trial.ts';

type Spec = Pick<CampaignSpec, 'id' | 'past' | 'baseline'>;

/** A data race is known by its functions, so its name stands for one bug. Any other finding can have several. */
export const hasExactName = ({counts}: Group): boolean => counts.some(({like}) => isIndependentViolation(like.finding));

/** Undefined: the campaign has none. */
export function idOfBaseline({baseline, past}: Omit<Spec, 'id'>): string | undefined {
  if (baseline === undefined) return undefined;
  return idOf(past?.earlier.find(({sha256}) => sha256 === baseline.build.sha256) ?? baseline.build);
}

/** The rows of its tasks, and those of the runs whose seed has also run on the baseline. */
export function trialsOfGroup({trials = [], counts}: Group, spec: Omit<Spec, 'id'>): Trial[] {
  const baseline = idOfBaseline(spec);
  const ofTwins = counts.flatMap(({like}) =>
    like.twinVerdict === undefined || baseline === undefined
      ? []
      : trialOf(keyOfRun(like), baseline, bySameSeed(like.twinVerdict, like.difference)),
  );
  return [...trials, ...ofTwins];
}

export class TrialTable {
  readonly timeline: Timeline;
  private readonly spec: Spec;
  private readonly stored: ReadonlyMap<string, readonly Trial[]>;
  /** The state keeps only the names of the differences from the model that are old. */
  private readonly oldDifferences: ReadonlySet<string>;

  constructor(state: State, spec: Spec) {
    this.spec = spec;
    this.timeline = new Timeline(state.builds, spec);
    this.stored = new Map(state.causes.map(({name, trials}) => [name, trials]));
    this.oldDifferences = new Set(
      nightsBefore(state, spec.id).flatMap(({differences = {}}) => Object.keys(differences)),
    );
  }

  /** `names`: with the former ones. `groups` and `replay`: what this campaign has of the bug. */
  rowsOf(names: readonly string[], groups: readonly Group[] = [], replay?: Replay): Trial[] {
    const {timeline, spec} = this;
    const before = sinceLastFix([
      ...this.storedOf(names),
      ...(replay?.result === 'passes' ? [fixOn(timeline.tonight)] : []),
    ]);
    // A review is no step in the history of the builds, and a model has no build.
    if (spec.past === undefined) return before.length > 0 || groups.length === 0 ? before : [sightingOn(LONG_AGO)];
    const seen = groups.length === 0 ? [] : [sightingOn(timeline.tonight)];
    const tonight = groups.flatMap((group) => trialsOfGroup(group, spec));
    const found = [...before, ...tonight].filter((one) => isInTimeline(one) && presenceIn(one) === 'present');
    // If the name stands for one bug, a build that passes has it all the same once an older one has shown it.
    const isLuck = (trial: Trial): boolean =>
      isInTimeline(trial) &&
      presenceIn(trial) === 'absent' &&
      found.some(({build}) => !timeline.isBefore(trial.build, build));
    return [...before, ...seen, ...(groups.some(hasExactName) ? tonight.filter((one) => !isLuck(one)) : tonight)];
  }

  ageOf(...bug: Parameters<TrialTable['rowsOf']>): Age | undefined {
    return ageOf(this.rowsOf(...bug), this.timeline);
  }

  private storedOf(names: readonly string[]): readonly Trial[] {
    // An earlier release has named the cause without its detail or its package.
    const all = [...names, ...names.map(withoutPackage), ...names.map(shortNameOf)];
    const rows = all.map((name) => this.stored.get(name)).find((some) => some !== undefined) ?? [];
    return rows.length === 0 && names.some((name) => this.oldDifferences.has(name)) ? [sightingOn(LONG_AGO)] : rows;
  }
}
