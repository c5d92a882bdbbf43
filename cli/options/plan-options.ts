// cli/options/plan-options.ts: the options of `run` and `campaign` that change plans.
import {InputError} from '../../base/input-error.ts';
import {limitText} from '../../base/limits.ts';
import {MEMBERS_MAX, TIME_US_MAX} from '../../cluster/setup/limits.ts';
import {BLACK_BOX_OVERRIDE, NO_EXEMPTIONS_OVERRIDE, type PlanOverride} from '../../history/overrides.ts';
import {parseOverride} from '../../scenarios/plan/overrides.ts';
import {parseCount, parseDurationUs} from './values.ts';

/** The options as commander returns them, with a whole release. */
export interface PlanGiven {
  readonly members?: string | undefined;
  readonly release?: string | undefined;
  readonly path?: string | undefined;
  readonly clusterHistory?: string | undefined;
  readonly plan?: string | undefined;
  readonly for?: string | undefined;
  readonly exemptions?: boolean | undefined;
  readonly blackBox?: boolean | undefined;
  readonly realTime?: readonly string[] | undefined;
  /** What `--binary` has given. */
  readonly builds?: readonly PlanOverride[] | undefined;
  readonly set: readonly string[];
}

export const releaseOverride = (release: string | undefined): PlanOverride[] =>
  release === undefined ? [] : [{path: 'cluster.release', value: release}];

/** Throws InputError. */
export function overridesOf(given: PlanGiven): PlanOverride[] {
  const overrides = given.set.map(parseOverride);
  const safetyUs = given.for === undefined ? undefined : parseDurationUs(given.for, '--for');
  if (safetyUs !== undefined && safetyUs > TIME_US_MAX)
    throw new InputError(`--for ${given.for}: give at most ${limitText('planTime')}`);
  if (safetyUs !== undefined && given.plan !== undefined) {
    const way = `to change the length of the phase alone, use --set safetyUs=${safetyUs}`;
    throw new InputError(
      `--for generates faults for that length, but the faults of --plan are those of its file; ${way}`,
    );
  }
  if (given.members !== undefined) {
    overrides.push({path: 'cluster.memberCount', value: parseCount(given.members, '--members', 1, MEMBERS_MAX)});
  }
  overrides.push(...releaseOverride(given.release));
  if (given.path !== undefined) overrides.push({path: 'path', value: given.path});
  if (given.clusterHistory !== undefined) overrides.push({path: 'history', value: given.clusterHistory});
  if (safetyUs !== undefined) overrides.push({path: 'safetyUs', value: safetyUs});
  if (given.exemptions === false) overrides.push(NO_EXEMPTIONS_OVERRIDE);
  return [...overrides, ...viewOverride(given)];
}

/** The overrides that choose an engine on the virtual clock. Throws InputError. */
export function viewOverride(given: Pick<PlanGiven, 'blackBox' | 'realTime' | 'builds'>): PlanOverride[] {
  const {blackBox, realTime = [], builds = []} = given;
  if (builds.length > 0 && realTime.length > 0)
    throw new InputError(
      '--binary runs members on the virtual clock, and --real-time as ordinary processes; give only one of them',
    );
  if (blackBox === true && realTime.length + builds.length > 0)
    throw new InputError('--black-box is for the model; real members are always seen from outside, so remove it');
  return blackBox === true ? [BLACK_BOX_OVERRIDE] : [...builds];
}
