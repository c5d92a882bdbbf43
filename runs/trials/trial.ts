// runs/trials/trial.ts: a row of the table of trials. It says what one reproduction of a bug has done on one build.
import {z} from 'zod';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {TestedBuild} from '../baseline/change/change.ts';

/** In place of a run: the campaign has met the bug, with whatever run. */
const SEARCHED = 'search';
/** In place of a run: the reproduction that the state keeps. */
export const REPLAYED = 'replay';
/** In place of an id: a build that is older than all others, such as that of a campaign without binaries. */
export const LONG_AGO = '';

export const idOf = ({key, sha256}: TestedBuild): string => key ?? sha256;

const count = z.int().min(0);

/** What an experiment has shown, and the line of Go at which a reviewer would say so. */
export const experimentSchema = z.object({text: z.string(), line: z.string().optional()});

/** See BaselineComparison. Its baseline is the build of the row, and its build is the witness. */
export const pairsSchema = z.object({
  seedCount: count,
  failedCount: count,
  baselineFailedCount: count,
  isSameSeed: z.boolean().optional(),
  difference: z.string().optional(),
  fromUs: count.optional(),
  pValue: z.number().optional(),
  level: z.number().optional(),
  why: z.string().optional(),
  experiment: experimentSchema.optional(),
});

export const trialSchema = z.object({
  /** The key of a failed run, SEARCHED or REPLAYED. */
  reproduction: z.string(),
  /** See idOf(); or LONG_AGO. */
  build: z.string(),
  /** The version of the build, if it is an older release that the campaign was given. Such a build is not in the timeline. */
  release: z.string().optional(),
  /** The outcomes of the same seeds on this build and on the witness. */
  pairs: pairsSchema.optional(),
  /** The later build on which the run was found. Absent: the build of this campaign. */
  witness: z.string().optional(),
  /** The result, if it needs no statistics. */
  shown: z.enum(['present', 'absent', 'unknown']).optional(),
  /** The run was shrunk first, so more time would not decide it. */
  isThorough: z.boolean().optional(),
  /** If the build lacks the bug: the functions that have changed since, and those of them that the run executes. */
  changed: z.array(z.string()).optional(),
  executed: z.array(z.string()).optional(),
});

export type Trial = z.infer<typeof trialSchema>;

export const PRESENCE_OF_VERDICT = {old: 'present', new: 'absent', undecided: 'unknown'} as const;

export function trialOf(reproduction: string, build: string, comparison: BaselineComparison): Trial {
  const pairs = pairsSchema.parse(comparison);
  const needsNoStatistics = pairs.isSameSeed === true || pairs.experiment !== undefined;
  return {reproduction, build, pairs, ...(needsNoStatistics && {shown: PRESENCE_OF_VERDICT[comparison.verdict]})};
}

export const isInTimeline = ({release}: Trial): boolean => release === undefined;

export const sightingOn = (build: string): Trial => ({reproduction: SEARCHED, build, shown: 'present'});

/** explain/fix/ has shown that the reproduction no longer fails. */
export const fixOn = (build: string): Trial => ({reproduction: REPLAYED, build, shown: 'absent'});
