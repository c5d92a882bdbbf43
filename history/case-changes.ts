// history/case-changes.ts: how a run differs from what the file of its case says, because a fix was tried. A record
// keeps this among its overrides, so that the code of the case gives the same run again.
import type {GoProgram} from './go-program.ts';

export type ProgramFile = Pick<GoProgram, 'file' | 'sha256'>;

export interface ReplacedProgram {
  /** What the case starts. */
  readonly of: ProgramFile;
  readonly by: ProgramFile;
}

/** The names that places of stalls have in another build, by their names in the case. */
export type MovedPlaces = Readonly<Record<string, readonly string[]>>;

export interface CaseChanges {
  readonly programs: readonly ReplacedProgram[];
  readonly places: MovedPlaces;
  /** Its faults and pauses are moved by some milliseconds, which the seed decides. */
  readonly isShifted: boolean;
}

export const NO_CHANGES: CaseChanges = {programs: [], places: {}, isShifted: false};

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value);
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

function fileOf(value: unknown): ProgramFile {
  const {file, sha256} = fieldsOf(value);
  return {file: String(file), sha256: String(sha256)};
}

/** A record is the user's input, so the value may have any form. */
export function caseChangesOf(value: unknown): CaseChanges {
  const {programs, places, isShifted} = fieldsOf(value);
  return {
    programs: listOf(programs)
      .map(fieldsOf)
      .map(({of, by}) => ({of: fileOf(of), by: fileOf(by)})),
    places: Object.fromEntries(Object.entries(fieldsOf(places)).map(([name, now]) => [name, listOf(now).map(String)])),
    isShifted: isShifted === true,
  };
}
