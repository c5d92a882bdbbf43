// deployment/plan/shell/restore.ts: the tool and the command with which restore.sh replaces a member's data.
import {isSince} from '../../../server-core/release/release.ts';
import {word} from '../lines.ts';
import {type Functions, readFunctions} from './functions.ts';

export const fileTool = (release: string): string => (isSince(release, '3.5.0') ? 'etcdutl' : 'etcdctl');

export const restoreFunctions = (release: string): Functions =>
  readFunctions(['restore.sh'], {FILE_TOOL: fileTool(release)});

export interface RestoreOptions {
  /** These two are words of the shell. */
  readonly file: string;
  readonly initialCluster: string;
  readonly token: string;
  readonly bump: number;
  readonly skipsHashCheck: boolean;
}

/** The words of the command that gives the stopped member on this machine the data of a snapshot file. */
export const restoreCommand = ({file, initialCluster, token, bump, skipsHashCheck}: RestoreOptions): string[] => [
  `replace_data restore_file ${file}`,
  `--initial-cluster ${initialCluster}`,
  `--initial-cluster-token ${word(token)}`,
  ...(bump === 0 ? [] : [`--bump-revision ${bump} --mark-compacted`]),
  ...(skipsHashCheck ? ['--skip-hash-check'] : []),
];
