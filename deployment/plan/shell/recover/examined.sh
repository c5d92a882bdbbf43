# deployment/plan/shell/recover/examined.sh: whether a directory is still the one that was examined.
# commands/recover/plan/examined.ts has the method.

checksum() { sha256sum | cut -c -@SUM_LENGTH@; }

is_this_machine() {
  local found; found=$(wal_owner)
  [ "$found" = "$id" ] || [[ ,$ids, != *,$found,* ]] ||
    stop "$dir belongs to the member $found, which is not $name." 'Name the member of this machine.' \
      "If it is that of $name, and has a copy of other files, stop etcd here and move $dir/member away."
}

has_one_wal() {
  [ ! "$(wal='' newest_wal)" ] || stop "$name has --wal-dir, and a WAL in $dir/member/wal, which etcd ignores." \
    'If the setting is new, remove it, and ask again. If not, ask again with that folder too.'
}

has_own_wal() {
  [ "$(wal_owner)" = "$id" ] ||
    stop "$dir does not have the WAL of $name that was examined." \
    'Check dir=. If that folder is empty, put your copy there. If not, ask again with it.'
}

seen_size() {   # FILE EXAMINED... Prints how many bytes of it were examined.
  local one file size sum
  for one in "${@:2}"; do
    IFS=: read -r file size sum <<<"$one"
    [ "$file" = "${1##*/}" ] && [ "$sum" = "$(head -c "$size" "$1" | tail -c @END_SIZE@ | checksum)" ] &&
      { echo "$size"; return; }
  done
  echo 0
}

# The patterns are protobuf, with `n` for a number: walpb.Record, raftpb.Entry, and then the requests that change no data.
# These are Range, Compaction, Alarm and LeaseCheckpoint; Authenticate and the cluster's attributes; QGET, SYNC and PUT
# below /0 of the v2 API. New records that are too long for the window count as writes. od prints three characters for each byte.
has_no_write() {   # FILE OFFSET. Votes, reads, logins and alarms are no writes.
  local bytes entry harmless n='( [89a-f].)* [0-7].'; entry=" 08 02 10$n 1a$n( 08 00)? 10$n 18$n 22$n"
  harmless="[135]a|52|a2 06 .. 08$n (a2 3f|a[2a] 51)|08$n 12 (04 5[13]|03 50 55 54 1a$n 2f 30 2f)"
  bytes=$(od -An -tx1 -j "$2" -N 1000000 "$1") && [ "${#bytes}" -lt 2000000 ] &&
    bytes=$(tr -d '\n' <<<"$bytes" | LC_ALL=C sed -E "s/$entry ($harmless)//g") && ! [[ $bytes =~ $entry ]]
}

has_seen_db() {
  local db=$dir/member/snap/db; [ ! -s "$db" ] || [[ " ${seen[*]} " = *" $(checksum <"$db") "* ]] || {
    flock -w 5 "$db" true &&
    [ "$(@FILE_TOOL@ snapshot status "$db" -w fields | revision_in)" -le "$own_revision" ]; } 2>/dev/null
}

is_not_newer() {
  local file size=0; file=$(newest_wal)
  { [ ! "$file" ] || { size=$(seen_size "$file" "${seen[@]}") && has_no_write "$file" "$size"; }; } &&
    { [ "$size" != 0 ] || has_seen_db; } && return
  stop "$name has data that was not examined, and it may be newer." \
    "Ask again with a new copy of $dir." \
    '@NEXT_TIME@'
}

# The files of a member that runs change, and it shows by running that they are sound.
runs_or_is_examined() { if is_running; then has_own_wal; else is_examined; fi; }

is_examined() {
  is_not_newer && has_own_wal || return
  [ "$(seen_size "$(newest_wal)" "$own_wal")" != 0 ] ||
    stop "$dir is not the copy of $name that these steps need." \
    "Ask again without the other copies of $name, or move $dir/member away and put that copy there."
}
