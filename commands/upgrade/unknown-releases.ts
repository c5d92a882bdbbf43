// commands/upgrade/unknown-releases.ts: releases of a route that the model does not know, such as a later patch.
// Guarantee: unless binaries have run such a release, the answer is not green.

import {type Stage, unknownIn} from '../../deployment/steps/route.ts';
import {versionOf} from '../../server-core/release/release.ts';
import {modelOf} from '../../server-core/release/released.ts';
import type {UnknownRelease, UpgradeAnswer} from './answer.ts';

/** For --accept. */
export const nameOfUnknown = (release: string): string => `unknown-release-${versionOf(release)}`;

export const untriedIn = ({unknownReleases = []}: UpgradeAnswer): UnknownRelease[] =>
  unknownReleases.filter(({isTried}) => !isTried);

/** `stages`: those of the user's route that run. */
export function withUnknownReleases(answer: UpgradeAnswer, stages: readonly Stage[]): UpgradeAnswer {
  const decided = (answer.binaries?.runs ?? []).filter(
    ({missing, failure}) => missing.length === 0 && failure?.isUndecided !== true,
  );
  const unknownReleases = unknownIn(stages).map((release) => ({
    release,
    simulatedAs: modelOf(release),
    isTried: decided.some(({releases}) => releases.includes(release)),
  }));
  if (unknownReleases.length === 0) return answer;
  const isOpen = answer.safety === 'no-problem-found' && unknownReleases.some(({isTried}) => !isTried);
  return {...answer, safety: isOpen ? 'undecided' : answer.safety, unknownReleases};
}
