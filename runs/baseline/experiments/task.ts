// runs/baseline/experiments/task.ts: what a thread needs to make experiments, as plain data.
import type {Build} from '../../../history/overrides.ts';
import type {Change} from '../change/change.ts';

export interface Side {
  readonly build: Build;
  readonly release: string;
}

export interface LabOptions {
  readonly hasExemptions: boolean;
  readonly plant?: string | undefined;
}

/** All parts of one search have the same. */
export interface Subject extends LabOptions {
  readonly build: Side;
  /** Absent: the build is its own oracle. */
  readonly baseline?: Side | undefined;
  /** Present if the campaign has a baseline, even if this machine lacks its file. */
  readonly change?: Change | undefined;
}

export interface ExperimentsTask extends Subject {
  /** Counts from 0 over all shards. */
  readonly index: number;
  /** The names of the causes that the user accepts. */
  readonly accepted: readonly string[];
}

/** Each fourth part is drawn, because some mistakes need only the right arguments. */
const DRAWN_ONE_IN = 4;

/** How many of the parts before this one belong to the systematic search, for as long as that lasts. */
export const systematicCountBefore = (index: number): number => index - Math.floor(index / DRAWN_ONE_IN);
