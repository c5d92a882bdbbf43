# deployment/plan/shell/upgrade/backup.sh: saves the backup, and makes sure that one exists at the point of no return.
#
# `backup` is its file. The file beside it that ends in .members has the output of `etcdctl member list`, because a cluster
# that needs a restore may no longer answer that. Its first line is `# CLUSTER-ID CHECKSUM`, unless the operator has written it.
#
# No machine can see the files of another. So the one that has saved the backup checks it in its own turn, and the one whose
# turn passes the point of no return saves a spare, unless it is that machine.

members_file() { echo "${backup%.db}.members"; }

spare_file() { echo "backup-$plan-spare.db"; }

backup_sum() {
  local sum
  sum=$(sha256sum <"$backup") || return
  echo "${sum%% *}"
}

noted() {   # Prints the cluster id and the checksum of the backup, if they are known.
  local text
  if [ ! -e "$(members_file)" ]; then return 0; fi
  text=$(<"$(members_file)") || return
  text=${text%%$'\n'*}
  if [[ $text = '# '* ]]; then echo "${text#\# }"; fi
}

# A snapshot has no cluster id, but the id of each member is a key in it.
is_backup_of() {   # CLUSTER-ID MEMBER-ID. Prints yes or no.
  local note count
  note=$(noted) || return
  if [ "$note" ]; then
    if [ "${note% *}" = "$1" ]; then echo yes; else echo no; fi
    return
  fi
  count=$(grep -acF -m 1 "$2" "$backup")
  case $count in
    0) echo no ;;
    1) echo yes ;;
    *) return 1 ;;
  esac
}

is_intact() {
  local note sum
  note=$(noted) || return
  sum=$(backup_sum) || return
  if [[ $note && ${note#* } != "$sum" ]]; then stop "$backup is not the file that was saved." 'Copy it again.'; fi
}

may_keep_backup() {   # CLUSTER-ID MEMBER-ID
  local is_own recent
  is_intact || return
  is_own=$(is_backup_of "$1" "$2") || return
  recent=$(find "$backup" -mmin -1440) || return
  if [ "$is_own" = no ]; then
    stop "$backup is from another cluster." 'Move it away.'
  elif [ ! "$recent" ]; then
    stop "$backup is older than a day." 'Move it away.'
  fi
}

save_backup() {   # It keeps one of this cluster, because the members may have moved since.
  local id member list note sum
  id=$(id_of ClusterID) || return
  member=$(id_of MemberID) || return
  list=$(etcdctl member list) || return
  if [ -e "$backup" ]; then
    may_keep_backup "$id" "$member" || return
  else
    move_file "$(members_file)" "$(members_file).old" || return
    slowly etcdctl snapshot save "$backup" || return
  fi
  note=$(noted) || return
  if [ ! "$note" ]; then
    sum=$(backup_sum) || return
    printf '# %s %s\n%s\n' "$id" "$sum" "$list" >"$(members_file).part" || return
    move_file "$(members_file).part" "$(members_file)" || return
  fi
  echo "The backup is $PWD/$backup, with $(members_file)."
  @FILE_TOOL@ snapshot status "$backup" -w table || return
  echo "$backup" >"$(notes)/backup"
}

has_backup() {
  local note
  note=$(noted) || return
  if [ ! "$note" ]; then return 1; fi
  is_intact
}

backup_state() {   # Prints intact or lost, or none if this machine has saved no backup.
  local file saved note sum
  if [ ! -e "$(notes)/backup" ]; then
    echo none
    return
  fi
  saved=$(<"$(notes)/backup") || return
  for file in "$saved" "$backup"; do
    if [ ! -e "$file" ]; then continue; fi
    note=$(backup=$file noted) || return
    sum=$(backup=$file backup_sum) || return
    if [ "${note#* }" = "$sum" ]; then
      echo intact
      return
    fi
  done
  echo lost
}

keeps_backup() {
  local state
  if [ "$without_backup" = yes ]; then return 0; fi
  state=$(backup_state) || return
  if [ "$state" = lost ]; then
    stop "the backup $(<"$(notes)/backup") or its .members file is missing in $PWD, or has changed." \
      'Put both back. If no member has moved yet, you can run the step that saves the backup again.' \
      'To go on without it, set without_backup=yes.'
  fi
}

moves_last() {   # MINOR. Prints no if another member is known to run another minor, and otherwise yes.
  local url found
  for url in ${all//,/ }; do
    if [ "$url" = "$client" ]; then continue; fi
    found=$(if_up "$url" field Version) || return
    if [[ $found && $found != "\"$1."* ]]; then
      echo no
      return
    fi
  done
  echo yes
}

# It runs under the lock, so no other member moves meanwhile. Until this one does, the data has the old format.
secure_backup() {   # NEW-MINOR
  local is_last state found
  is_last=$(moves_last "$1") || return
  if [ "$is_last" = no ]; then return 0; fi
  state=$(backup_state) || return
  if [ "$state" = intact ]; then return 0; fi
  found=$(if_up "$client" field Version) || return
  if [[ $found = "\"$1."* ]]; then
    return 0
  elif [ "$found" ]; then
    echo "The turn of $name passes the point of no return, and this machine has no backup. It saves a spare."
    backup=$(spare_file) save_backup
  elif [ "$without_backup" != yes ]; then
    stop "this turn can pass the point of no return, and $name is down, so it cannot save a backup." \
      'Start it with its old release. If you have seen the backup on another machine, set without_backup=yes.'
  fi
}
