# deployment/plan/shell/recover/examined.sh: whether a directory is still the one that was examined.
# commands/recover/plan/examined.ts has the method.

checksum() {
  local sum
  sum=$(sha256sum) || return
  echo "${sum::@SUM_LENGTH@}"
}

is_this_machine() {
  local found
  found=$(wal_owner) || return
  if [[ $found != "$id" && ,$ids, = *,$found,* ]]; then
    stop "$dir belongs to the member $found, which is not $name." 'Name the member of this machine.' \
      "If it is that of $name, and has a copy of other files, stop etcd here and move $dir/member away."
  fi
}

has_one_wal() {
  if [ "$(wal='' newest_wal)" ]; then
    stop "$name has --wal-dir, and a WAL in $dir/member/wal, which etcd ignores." \
      'If the setting is new, remove it, and ask again. If not, ask again with that folder too.'
  fi
}

has_own_wal() {
  local found
  found=$(wal_owner) || return
  if [ "$found" != "$id" ]; then
    stop "$dir does not have the WAL of $name that was examined." \
      'Check dir=. If that folder is empty, put your copy there. If not, ask again with it.'
  fi
}

seen_size() (   # In a subshell. FILE EXAMINED... Prints how many bytes of it were examined.
  local one file size sum found
  set -o pipefail
  for one in "${@:2}"; do
    IFS=: read -r file size sum <<<"$one"
    if [ "$file" != "${1##*/}" ]; then continue; fi
    found=$(head -c "$size" "$1" | tail -c @END_SIZE@ | checksum) || exit
    if [ "$found" = "$sum" ]; then
      echo "$size"
      exit
    fi
  done
  echo 0
)

# The patterns are protobuf, with `n` for a number: walpb.Record, raftpb.Entry, and then the requests that change no data.
# These are Range, Compaction, Alarm and LeaseCheckpoint; Authenticate and the cluster's attributes; QGET, SYNC and PUT
# below /0 of the v2 API. New records that are too long for the window count as writes. od prints three characters for each byte.
has_write() {   # FILE OFFSET. Prints yes or no. Votes, reads, logins and alarms are no writes.
  local bytes entry harmless n='( [89a-f].)* [0-7].'
  entry=" 08 02 10$n 1a$n( 08 00)? 10$n 18$n 22$n"
  harmless="[135]a|52|a2 06 .. 08$n (a2 3f|a[2a] 51)|08$n 12 (04 5[13]|03 50 55 54 1a$n 2f 30 2f)"
  bytes=$(od -An -tx1 -j "$2" -N 1000000 "$1") || return
  if [ "${#bytes}" -ge 2000000 ]; then
    echo yes
    return
  fi
  bytes=$(tr -d '\n' <<<"$bytes") || return
  bytes=$(LC_ALL=C sed -E "s/$entry ($harmless)//g" <<<"$bytes") || return
  if [[ $bytes =~ $entry ]]; then echo yes; else echo no; fi
}

has_newer_db() {   # Prints yes or no. A database that the tool cannot read may be newer.
  local db=$dir/member/snap/db sum found
  if [ -s "$db" ]; then sum=$(checksum <"$db") || return; fi
  if [[ ! $sum || " ${seen[*]} " = *" $sum "* ]]; then
    echo no
  elif flock -w 5 "$db" true && found=$(revision_from @FILE_TOOL@ snapshot status "$db" 2>/dev/null); then
    if [ "$found" -le "$own_revision" ]; then echo no; else echo yes; fi
  else
    echo yes
  fi
}

is_not_newer() {
  local file size=0 is_newer=no
  file=$(newest_wal)
  if [ "$file" ]; then
    size=$(seen_size "$file" "${seen[@]}") || return
    is_newer=$(has_write "$file" "$size") || return
  fi
  if [[ $is_newer = no && $size = 0 ]]; then is_newer=$(has_newer_db) || return; fi
  if [ "$is_newer" != no ]; then
    stop "$name has data that was not examined, and it may be newer." \
      "Ask again with a new copy of $dir." \
      '@NEXT_TIME@'
  fi
}

# The files of a member that runs change, and it shows by running that they are sound.
runs_or_is_examined() {
  local database
  database=$(lock_state) || return
  if [ "$database" = locked ]; then has_own_wal; else is_examined; fi
}

is_examined() {
  local size
  is_not_newer || return
  has_own_wal || return
  size=$(seen_size "$(newest_wal)" "$own_wal") || return
  if [ "$size" = 0 ]; then
    stop "$dir is not the copy of $name that these steps need." \
      "Ask again without the other copies of $name, or move $dir/member away and put that copy there."
  fi
}
