# deployment/plan/shell/recover/files.sh: copies and repairs the files of a member.
# A temporary member has its sockets in its own folder, so no client or member can reach it.

has_begun() {
  local one last; for one in "${only[@]}"; do [ "${one#*:}" != "$name" ] || last=${one%%:*}; done
  ! is_final "$last" || echo "All these steps were already done on $name, and none runs again."
  [ -d "$work" ]
}

copy_to() {   # FOLDER
  private_folder "$1" && { [ ! -e "$dir/member" ] || cp -aLT "$dir/member" "$1/member"; } &&
    { [ ! -e "$wal" ] || { mkdir -p "$1/member" && move_file "$1/member/wal" "$1/unused-wal" &&
      cp -aLT "$wal" "$1/member/wal"; }; } && sync -f "$1"
}

is_given() {
  [ "$(sha256sum <@GIVEN@)" = "$1  -" ] || stop '@GIVEN@ is not the file that was examined.' \
    'Do the line with #. If its member has changed that file since, ask again.'
}

set_snaps_aside() {   # DATA-DIR FOLDER INDEX [db]. It moves the snapshots after that entry.
  local file; private_folder "$1/member/snap" && private_folder "$2" || return
  for file in "$1"/member/snap/*; do
    [[ $file =~ ([0-9a-f]{16})[.]snap([.]db)?$ ]] && ((16#${BASH_REMATCH[1]} > $3)) ||
      [ "${file##*/}" = "$4" ] || continue
    move_file "$file" "$2/${file##*/}" || return
  done
}

put_database() {   # DATA-DIR SIZE, without the checksum that a backup has at its end.
  (umask 077 && head -c "$2" @GIVEN@ >"$1/member/snap/db")
}

escaped() { tr -d ' \n' | sed 's/../\\x&/g'; }

# In protobuf, with `n` for a number: walpb.Record, and raftpb.HardState.
last_commit() {   # Prints the commit index of the last hard state in its input, or 0.
  local byte bytes index=0 bits=0 state n='( [89a-f].)* [0-7].'; state=" 08 03 10$n 1a$n 08$n 10$n 18"
  bytes=$(od -An -tx1 | tr -d '\n' | LC_ALL=C sed -En "s/.*$state($n).*/\5/p")
  for byte in $bytes; do
    index=$((index + ((16#$byte & 127) << bits))); bits=$((bits + 7))
  done
  echo "$index"
}

# A member that has run since the copy can have committed more, and its database would be ahead of a WAL that is cut.
commit_wal() {   # SEGMENT OFFSET RECORD. In the copy, it marks the last entries as committed.
  local wanted copy=$part/data/member/wal/$1
  wanted=$(printf %b "$(printf %s "$3" | escaped)" | last_commit)
  [ "$(tail -c "+$(($2 + 1))" "$copy" | head -c 1000000 | last_commit)" -lt "$wanted" ] || return 0
  head -c "$2" "${wal:-$dir/member/wal}/$1" >"$copy" && printf %b "$(printf %s "$3" | escaped)" >>"$copy"
}

save() { slowly etcdctl snapshot save "$saved"; }

# The shell can have the variables of the real member, such as ETCD_WAL_DIR.
run_alone() (   # In a subshell. FLAG FUNCTION...
  local one; cd "$part" || exit; unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
  env -i PATH="$PATH" ETCD_UNSUPPORTED_ARCH=arm64 etcd --data-dir data "$1" --quota-backend-bytes -1 \
    --listen-peer-urls unix://alone:2 --listen-client-urls unix://alone:1 --advertise-client-urls unix://alone:1 \
    >etcd.log 2>&1 &
  trap 'kill %% && wait' EXIT
  # shellcheck disable=SC2317,SC2329 # last_error calls it.
  member_log() { tail -n 60 etcd.log; }
  on_url unix://alone:1 within 'the temporary member' answers || exit
  for one in "${@:2}"; do on_url unix://alone:1 "$one" || exit; done
)
