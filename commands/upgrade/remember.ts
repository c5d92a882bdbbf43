// commands/upgrade/remember.ts: what makes two questions equal for the simulation.
import {isOwnSetting} from '../../deployment/config/rules.ts';
import {flagStep, flagsOnRoute, type UserFlags} from '../../deployment/steps/flags.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';

/** Returns the result of an equal `question`, or else that of `simulate`. Both are plain JSON. */
export type Remember = <Result>(question: unknown, simulate: () => Promise<Result>) => Promise<Result>;

export const REMEMBER_NOTHING: Remember = (_question, simulate) => simulate();

/** Names, URLs and paths differ between clusters of one kind. They count only where a run gets them, or a release changes them. */
export function flagsForRuns(flags: UserFlags, releases: readonly string[]): unknown {
  const general = Object.entries(flags).map(([name, value]) => [name, isOwnSetting(name) ? '' : value]);
  return {
    general: Object.fromEntries(general),
    given: [true, false].map((keeps) => flagsOnRoute(releases, flags, keeps)),
    changes: releases.slice(1).map((release, at) => flagStep(releases[at] ?? release, release, flags)),
  };
}

/** Of an upgrade without the user's data. */
export function upgradeForRuns({flags, commandLine, size, ...others}: Upgrade): unknown {
  const releases = others.route.map(({release}) => release);
  return {
    ...others,
    flags: flagsForRuns(flags, releases),
    commandLine: commandLine && flagsForRuns(commandLine, releases),
    counts: size?.counts,
  };
}
