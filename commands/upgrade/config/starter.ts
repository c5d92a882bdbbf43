// commands/upgrade/config/starter.ts: what starts a command, as the readers of all forms describe it.
import type {ConfigFile, Surroundings} from './member-config.ts';
import type {Variable, Word} from './words.ts';

/** Where a command is, and what it begins with. */
export interface Scope {
  readonly file: ConfigFile;
  readonly variables: readonly Variable[];
  readonly around: Surroundings;
  /** How many scripts have led here. */
  readonly depth?: number;
}

export interface Container {
  readonly image: Word | undefined;
  /** Empty: that of the image. */
  readonly entrypoint: readonly Word[];
  readonly args: readonly Word[];
  /** The paths in the container at which something is mounted. */
  readonly mountPaths: readonly Word[];
}
