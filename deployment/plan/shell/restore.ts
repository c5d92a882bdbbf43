// deployment/plan/shell/restore.ts: the functions that replace a member's data, for `upgrade` and `recover`.
// Guarantee: they delete nothing. The old files move to $work/old, or next to the folder of --wal-dir.
// etcd: "Disaster recovery".
import {isSince} from '../../../server-core/release/release.ts';
import {word} from '../lines.ts';
import type {Functions} from './functions.ts';

export const fileTool = (release: string): string => (isSince(release, '3.5.0') ? 'etcdutl' : 'etcdctl');

/**
 * The plan defines `is_not_newer`, which stops if the member has data that the operator does not expect to lose. The data
 * directory can be a mount point, so only its contents move.
 */
export const restoreFunctions = (release: string): Functions => ({
  make_folders: 'private_folder "$dir" && private_folder "$work"',
  once: `# MARK COMMAND...
  [ -e "$work/$1" ] || { "\${@:2}" && sync -f "$work" && : >"$work/$1"; }`,
  move_file: '[ ! -e "$1" ] || mv -T --backup=numbered "$1" "$2"',
  set_aside: `
  is_stopped || stop "a member runs on $dir." || return
  mkdir -p "$work/old" && move_file "$dir/member" "$work/old/member" && move_file "$wal" "$wal.old" &&
    { [ "$(stat -Lc %u "$dir")" = "$uid" ] || chown "$owner" "$dir"; }`,
  empty_checked: 'is_not_newer && set_aside',
  put_in_place: `
  chown -R "$owner" "$work/new" && { [ ! "$wal" ] || move_file "$work/new/member/wal" "$wal"; } &&
    move_file "$work/new/member" "$dir/member"`,
  prepare: `# COMMAND..., which makes the data directory $part/data.
  local part; part=$(mktemp -d "$work/part-XXXX") && "$@" && move_file "$part/data" "$work/new"`,
  swap_in: 'once emptied empty_checked && once replaced put_in_place',
  replace_data: 'make_folders && once prepared prepare "$@" && swap_in',
  restore_file: `# FILE OPTION...
  ${fileTool(release)} snapshot restore "$@" --data-dir "$part/data" --name "$name" --initial-advertise-peer-urls "$peer"`,
});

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
