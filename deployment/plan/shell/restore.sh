# deployment/plan/shell/restore.sh: replaces a member's data, for `upgrade` and `recover`. etcd: "Disaster recovery".
# Guarantee: it deletes nothing. The old files move to $work/old, or next to the folder of --wal-dir.
#
# The plan defines `is_not_newer`, which stops if the member has data that the operator does not expect to lose. The data
# directory can be a mount point, so only its contents move.

make_folders() {
  private_folder "$dir" || return
  private_folder "$work"
}

once() {   # MARK COMMAND...
  if [ -e "$work/$1" ]; then return 0; fi
  "${@:2}" || return
  sync -f "$work" || return
  : >"$work/$1"
}

move_file() { if [ -e "$1" ]; then mv -T --backup=numbered "$1" "$2"; fi; }

set_aside() {
  local database found
  database=$(lock_state) || return
  if [ "$database" = locked ]; then
    stop "a member runs on $dir."
    return
  fi
  mkdir -p "$work/old" || return
  move_file "$dir/member" "$work/old/member" || return
  move_file "$wal" "$wal.old" || return
  found=$(stat -Lc %u "$dir") || return
  if [ "$found" != "$uid" ]; then chown "$owner" "$dir"; fi
}

empty_checked() {
  is_not_newer || return
  set_aside
}

put_in_place() {
  chown -R "$owner" "$work/new" || return
  if [ "$wal" ]; then move_file "$work/new/member/wal" "$wal" || return; fi
  move_file "$work/new/member" "$dir/member"
}

prepare() {   # COMMAND..., which makes the data directory $part/data.
  local part
  part=$(mktemp -d "$work/part-XXXX") || return
  "$@" || return
  move_file "$part/data" "$work/new"
}

has_new_data() { [[ -e $work/replaced && -d $dir/member ]]; }

swap_in() {
  once emptied empty_checked || return
  once replaced put_in_place
}

replace_data() {
  make_folders || return
  once prepared prepare "$@" || return
  swap_in
}

restore_file() {   # FILE OPTION...
  @FILE_TOOL@ snapshot restore "$@" --data-dir "$part/data" --name "$name" --initial-advertise-peer-urls "$peer"
}
