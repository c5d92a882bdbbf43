// runs/baseline/experiments/task.ts: what a thread needs to make experiments, as plain data.
import type {Build} from '../../../history/overrides.ts';
import type {Change} from '../change/change.ts';

export interface Side {
  readonly build: Build;
  readonly release: string;
}

/** In the step of an action, such a name stands for the release of that binary. Any other release is the tested one. */
export const OTHER_BINARIES = ['baseline', 'previous minor', 'next minor'] as const;
export type OtherBinary = (typeof OTHER_BINARIES)[number];

export interface LabOptions {
  /** For changes of version: the baseline, and the neighbouring minors that the user has given. */
  readonly others?: Readonly<Partial<Record<OtherBinary, Side | undefined>>> | undefined;
  readonly hasExemptions: boolean;
  readonly plant?: string | undefined;
}

/** All parts of one search have the same. */
export interface Subject extends LabOptions {
  readonly build: Side;
  /** Absent: the build is its own oracle. */
  readonly baseline?: Side | undefined;
  /** From the baseline, or from the state. */
  readonly change?: Change | undefined;
}

export interface ExperimentsTask extends Subject {
  /** Counts from 0 over all shards. */
  readonly index: number;
  /** The campaign has one, even if this machine lacks its file. */
  readonly needsBaseline?: boolean;
  /** The names of the causes that the user accepts. */
  readonly accepted: readonly string[];
  /** A folder in which the threads of one machine share what the differential test has reached. */
  readonly sharedFolder?: string | undefined;
}
