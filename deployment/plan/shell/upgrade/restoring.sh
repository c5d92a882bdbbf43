# deployment/plan/shell/upgrade/restoring.sh: checks the backup of backup.sh before it replaces any data.

backup_members() {
  local line
  while IFS= read -r line || [ "$line" ]; do
    if [[ $line && $line != '#'* ]]; then echo "$line"; fi
  done <"$(members_file)"
}

backup_size() {   # Prints the number of its members.
  local list
  list=$(backup_members) || return
  count_of $'\n' "$list"
}

backup_column() {   # NUMBER [NAME]. Prints it for each member, or for that one.
  local list line
  list=$(backup_members) || return
  while IFS= read -r line; do
    if [[ $# = 1 || $(column_of 3 "$line") = "$2" ]]; then column_of "$1" "$line"; fi
  done <<<"$list"
}

use_backup() {
  local file sum list
  for file in "$backup" "$(members_file)"; do
    if [ ! -r "$file" ]; then
      stop "$file is missing in $PWD."
      return
    fi
  done
  sum=$(backup_sum) || return
  list=$(backup_members) || return
  cluster=$(cluster_in "$list")
  peer=$(backup_column 4 "$name") || return
  work=$dir/restore-${sum::12}
  if [[ ! $peer || ,$cluster = *,=* ]]; then
    stop "$(members_file) must have the name of each member, and $name among them."
  fi
}

have_all_stopped() {
  local peers
  local -a peer_urls
  peers=$(backup_column 4) || return
  read -ra peer_urls <<<"${peers//[,$'\n']/ }"
  are_closed "${peer_urls[@]}"
}

# A member that already has the backup may have started, and then has newer data on purpose.
unless_restored() {   # COMMAND...
  use_backup || return
  if [ -e "$work/replaced" ]; then
    echo "$name already has this backup. To restore it again, rename $work."
  else
    "$@"
  fi
}

is_stopped_for_restore() { unless_restored is_stopped; }

# A member of the old cluster that still runs would take writes that are then lost.
old_cluster_is_down() { unless_restored have_all_stopped; }

has_backup_data() {
  use_backup || return
  if [ ! -e "$work/replaced" ]; then stop "$name does not have the backup yet."; fi
}

# In place of that of next-offline.sh.
every_machine() { if [ -e "$(members_file)" ]; then backup_column 3; else echo "$name"; fi; }

has_room_for_backup() {   # MIB, which the WAL needs.
  local size
  size=$(mib_of "$backup") || return
  has_room "$dir" $((size + $1))
}

is_own_backup() {
  local member id is_own
  is_intact || return
  member=$(wal_owner) || return
  if [[ ! $member || $other_cluster = yes ]]; then return 0; fi
  id=$(wal_owner cluster) || return
  is_own=$(is_backup_of "$id" "$member") || return
  if [ "$is_own" = no ]; then
    stop "$backup is not from the cluster whose data $name has." 'To restore it anyway, set other_cluster=yes.'
  fi
}

revision_of() { revision_from @FILE_TOOL@ snapshot status "$1"; }

member_revision() {
  local database
  database=$(lock_state) || return
  if [ "$database" = free ]; then revision_of "$dir/member/snap/db"; else field Revision; fi
}

# The WAL decides. It can be of another history than the backup, so the revision must not be higher than it explains.
is_not_newer() {
  local saved own later reason
  is_own_backup || return
  saved=$(revision_of "$backup") || return
  if [[ $discard_writes = yes || (! -e $dir/member && ! -e $wal) ]]; then return 0; fi
  if ! own=$(member_revision); then
    reason='one that cannot be read'
  elif ! later=$(later_changes); then
    reason="$own, and a WAL that cannot be read back to the backup"
  elif [[ ! $later =~ ^[0-9]+$ ]]; then
    reason="$own, with a later change of $later"
  elif ((own > saved + later)); then
    reason=$own
  else
    return 0
  fi
  stop "the backup has revision $saved, and $name has $reason." \
    'If all changes after the backup may be lost, set discard_writes=yes.'
}
