# deployment/plan/shell/upgrade/backup.sh: saves the backup, and checks it before it replaces any data.
#
# `backup` is its file. The file beside it that ends in .members has the output of `etcdctl member list`, because a cluster
# that needs a restore may no longer answer that. Its first line is `# CLUSTER-ID CHECKSUM`, unless the operator has written it.

members_file() { echo "${backup%.db}.members"; }

backup_members() { grep -v '^#' "$(members_file)"; }

backup_sum() { local sum; sum=$(sha256sum <"$backup") && echo "${sum%% *}"; }

noted() {   # Prints the cluster id and the checksum of the backup, if they are known.
  [ ! -e "$(members_file)" ] || sed -n '1s/^# //p' "$(members_file)"
}

# A snapshot has no cluster id, but the id of each member is a key in it.
is_backup_of() {   # CLUSTER-ID MEMBER-ID
  local notes; notes=$(noted) || return
  if [ "$notes" ]; then [ "${notes% *}" = "$1" ]; else grep -qaF "$2" "$backup"; fi
}

is_intact() {
  local notes sum; notes=$(noted) && sum=$(backup_sum) || return
  [[ ! $notes || ${notes#* } = "$sum" ]] || stop "$backup is not the file that was saved." 'Copy it again.'
}

is_own_backup() {
  local member; is_intact && member=$(wal_owner) || return
  [[ ! $member || $other_cluster = yes ]] || is_backup_of "$(wal_owner cluster)" "$member" ||
    stop "$backup is not from the cluster whose data $name has." 'To restore it anyway, set other_cluster=yes.'
}

revision_of() { @FILE_TOOL@ snapshot status "$1" -w fields | revision_in; }

save_backup() {   # It keeps one of this cluster, because the members may have moved since.
  local id member list sum
  id=$(field ClusterID) && member=$(field MemberID) && list=$(etcdctl member list) || return
  id=$(printf %x "$id") member=$(printf %x "$member")
  if [ -e "$backup" ]; then
    is_intact || return
    is_backup_of "$id" "$member" || stop "$backup is from another cluster." 'Move it away.' || return
  else move_file "$(members_file)" "$(members_file).old" && slowly etcdctl snapshot save "$backup" || return; fi
  [ "$(find "$backup" -mmin -1440)" ] || stop "$backup is older than a day." 'Move it away.' || return
  [ "$(noted)" ] || { sum=$(backup_sum) && printf '# %s %s\n%s\n' "$id" "$sum" "$list" >"$(members_file).part" &&
    move_file "$(members_file).part" "$(members_file)"; } || return
  echo "The backup is $PWD/$backup, with $(members_file)."; @FILE_TOOL@ snapshot status "$backup" -w table
}

has_backup() { [ "$(noted)" ] && is_intact; }

use_backup() {
  local file sum list
  for file in "$backup" "$(members_file)"; do [ -r "$file" ] || stop "$file is missing in $PWD." || return; done
  sum=$(backup_sum) && list=$(backup_members) && cluster=$(cluster_in <<<"$list") || return
  work=$dir/restore-${sum::12} peer=$(name=$name awk -F', ' '$3 == ENVIRON["name"] {print $4}' <<<"$list")
  [[ $peer && ,$cluster != *,=* ]] ||
    stop "$(members_file) must have the name of each member, and $name among them."
}

have_all_stopped() {
  local peers; peers=$(backup_members | awk -F', ' '{gsub(",", " ", $4); printf "%s ", $4}')
  local -a peer_urls; [ "$peers" ] && read -ra peer_urls <<<"$peers" && are_closed "${peer_urls[@]}"
}

is_restored() {
  [ -e "$work/replaced" ] && echo "$name already has this backup. To restore it again, rename $work."
}

is_stopped_for_restore() { use_backup && { is_restored || is_stopped; }; }

# A member of the old cluster that still runs would take writes that are then lost.
old_cluster_is_down() { use_backup && { is_restored || have_all_stopped; }; }

has_backup_data() { use_backup && [ -e "$work/replaced" ] || stop "$name does not have the backup yet."; }

# In place of that of next-offline.sh.
every_machine() { if [ -e "$(members_file)" ]; then backup_members | awk -F', ' '{print $3}'; else echo "$name"; fi; }

is_not_newer() {
  local saved own db=$dir/member/snap/db; is_own_backup && saved=$(revision_of "$backup") || return
  [ "$discard_writes" != yes ] && { [ -e "$dir/member" ] || [ -e "$wal" ]; } || return 0
  case $(lock_state) in free) own=$(revision_of "$db") ;; locked) own=$(field Revision) ;; esac
  [ "$own" ] && [ "$own" -le "$saved" ] ||
    stop "the backup has revision $saved, and $name has ${own:-one that cannot be read}." \
      'If all writes after the backup may be lost, set discard_writes=yes.'
}
