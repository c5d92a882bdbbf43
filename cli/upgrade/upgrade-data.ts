// cli/upgrade/upgrade-data.ts: the options of `etcdsim upgrade` that name the user's data.
import {homedir} from 'node:os';
import {InputError} from '../../base/input-error.ts';
import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import type {UserData} from '../../deployment/data/user-data.ts';
import {readUserInputs} from '../../deployment/data/user-inputs.ts';

/** Options as typed by the user. Directories are separated by commas. */
export interface DataGiven {
  readonly dataDir?: string;
  readonly walDir?: string;
  readonly snapshot?: string;
  readonly members?: string;
}

interface Context {
  readonly from: string | undefined;
  /** The releases after it. */
  readonly next: readonly string[];
  /** The --wal-dir of each member's flags or configuration. */
  readonly configuredWalDirs: readonly unknown[];
  /** What the running cluster says about itself. */
  readonly known?: ClusterFacts | undefined;
}

/** Undefined if no data is named. Throws InputError and DamagedDir. */
export function readGivenData(given: DataGiven, context: Context): Promise<UserData | undefined> {
  const {from, next, known} = context;
  const {dataDir, walDir, snapshot} = given;
  if (snapshot !== undefined && given.members !== undefined)
    throw new InputError('--members and --snapshot cannot be combined: the snapshot contains it');
  const configuredWalDirs = context.configuredWalDirs.filter(
    (dir): dir is string => typeof dir === 'string' && dir !== '',
  );
  return readUserInputs(
    {dataDirs: pathsOf(dataDir), walDirs: pathsOf(walDir), configuredWalDirs, snapshot, known},
    from,
    next,
  );
}

export const directoriesOf = ({dataDir, walDir}: DataGiven): string[] => [dataDir, walDir].flatMap(pathsOf);

/** A shell replaces only the first `~` in a list. */
const pathsOf = (text: string | undefined): string[] =>
  text?.split(',').map((path) => path.trim().replace(/^~(?=\/|$)/, homedir())) ?? [];
