// deployment/config/starter.ts: what starts a command, as the readers of all forms describe it.
import type {ConfigFile, SideCommand, Surroundings} from './member-config.ts';
import type {Variable, Word} from './words.ts';

/** Where a command is, and what it begins with. */
export interface Scope {
  readonly file: ConfigFile;
  readonly variables: readonly Variable[];
  readonly around: Surroundings;
  /** How many scripts have led here. */
  readonly depth?: number;
  /** The file can have a member besides it, so a proxy is no mistake. */
  readonly isOneOfMany?: boolean;
  /** Absent: the command leads to etcd. */
  readonly side?: Pick<SideCommand, 'key' | 'role'> | undefined;
}

/** A hook or a probe. */
export interface Side extends Pick<SideCommand, 'key' | 'role'> {
  readonly words: readonly Word[];
}

/** As Docker runs a command that is given as one text. */
export const inShell = (script: Word): Word[] => [
  ...['/bin/sh', '-c'].map((text) => ({...script, text, span: undefined})),
  script,
];

export interface Container {
  readonly image: Word | undefined;
  /** Empty: that of the image. */
  readonly entrypoint: readonly Word[];
  readonly args: readonly Word[];
  /** The paths in the container at which something is mounted. */
  readonly mountPaths: readonly Word[];
  /** They run in it. */
  readonly sides: readonly Side[];
}
