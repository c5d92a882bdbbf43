// commands/upgrade/on-binaries/binary-run.ts: what real binaries did on one route of an answer.

import type {WalkFailure} from '../../../deployment/steps/failure.ts';
import {isSince, versionOf} from '../../../server-core/release/release.ts';

export interface BinaryRun {
  /** `requested`: the user's route, with the flags that each release needs. `problem`: a run in which the model has failed. */
  readonly kind: 'requested' | 'recommended' | 'problem' | 'unchanged-config';
  /** Among the problems that the model has found. */
  readonly problemIndex?: number | undefined;
  readonly releases: readonly string[];
  /** Releases without a binary. If there is one, nothing was run. */
  readonly missing: readonly string[];
  readonly failure: WalkFailure | undefined;
}

export const ONLY_BINARIES_FAIL = 'The model does not show that failure of the binaries. They decide.';

/** The supervisor runs no older release, and a build with a suffix is none that etcd has published. */
export const canDownload = (release: string): boolean => isSince(release, '3.3.0') && versionOf(release) === release;

/** What the user can do about releases without a binary. */
export function howToAdd(missing: readonly string[]): string {
  const other = missing.find((release) => !canDownload(release));
  if (other === undefined) return `add ${missing.map((release) => `--binary ${release}`).join(' ')}, or --download`;
  return isSince(other, '3.3.0')
    ? `add --binary PATH with your build of ${other}`
    : `--binary takes only 3.3 and newer, so use --rehearse for ${other}`;
}

export interface BinarySetup {
  readonly hasTls: boolean;
  /** Sentences about what the members had in place of the user's own files and settings. */
  readonly notes: readonly string[];
  /** Fingerprints of the user's certificates that were tried. In an answer: only if its route has passed with them. */
  readonly certificates: readonly string[];
}

export interface BinaryResults extends BinarySetup {
  readonly runs: readonly BinaryRun[];
  /** One sentence for each run. */
  readonly results: readonly string[];
  /** Sentences about where the model is wrong. */
  readonly disagreements: readonly string[];
}
