# deployment/plan/shell/restore.sh: replaces a member's data, for `upgrade` and `recover`. etcd: "Disaster recovery".
# Guarantee: it deletes nothing. The old files move to $work/old, or next to the folder of --wal-dir.
#
# The plan defines `is_not_newer`, which stops if the member has data that the operator does not expect to lose. The data
# directory can be a mount point, so only its contents move.

make_folders() { private_folder "$dir" && private_folder "$work"; }

once() {   # MARK COMMAND...
  [ -e "$work/$1" ] || { "${@:2}" && sync -f "$work" && : >"$work/$1"; }
}

move_file() { [ ! -e "$1" ] || mv -T --backup=numbered "$1" "$2"; }

set_aside() {
  is_stopped || stop "a member runs on $dir." || return
  mkdir -p "$work/old" && move_file "$dir/member" "$work/old/member" && move_file "$wal" "$wal.old" &&
    { [ "$(stat -Lc %u "$dir")" = "$uid" ] || chown "$owner" "$dir"; }
}

empty_checked() { is_not_newer && set_aside; }

put_in_place() {
  chown -R "$owner" "$work/new" && { [ ! "$wal" ] || move_file "$work/new/member/wal" "$wal"; } &&
    move_file "$work/new/member" "$dir/member"
}

prepare() {   # COMMAND..., which makes the data directory $part/data.
  local part; part=$(mktemp -d "$work/part-XXXX") && "$@" && move_file "$part/data" "$work/new"
}

has_new_data() { [ -e "$work/replaced" ] && [ -d "$dir/member" ]; }

swap_in() { once emptied empty_checked && once replaced put_in_place; }

replace_data() { make_folders && once prepared prepare "$@" && swap_in; }

restore_file() {   # FILE OPTION...
  @FILE_TOOL@ snapshot restore "$@" --data-dir "$part/data" --name "$name" --initial-advertise-peer-urls "$peer"
}
