# deployment/plan/shell/recover/files.sh: copies and repairs the files of a member.
# A temporary member has its sockets in its own folder, so no client or member can reach it.

has_begun() {
  local one last
  for one in "${only[@]}"; do
    if [ "${one#*:}" = "$name" ]; then last=${one%%:*}; fi
  done
  if is_final "$last"; then echo "All these steps were already done on $name, and none runs again."; fi
  [ -d "$work" ]
}

copy_to() {   # FOLDER
  private_folder "$1" || return
  if [ -e "$dir/member" ]; then cp -aLT "$dir/member" "$1/member" || return; fi
  if [ -e "$wal" ]; then
    mkdir -p "$1/member" || return
    move_file "$1/member/wal" "$1/unused-wal" || return
    cp -aLT "$wal" "$1/member/wal" || return
  fi
  sync -f "$1"
}

is_given() {   # CHECKSUM
  local sum=''
  if [ -e @GIVEN@ ]; then sum=$(sha256sum <@GIVEN@) || return; fi
  if [ "$sum" != "$1  -" ]; then
    stop '@GIVEN@ is not the file that was examined.' \
      'Do the line with #. If its member has changed that file since, ask again.'
  fi
}

set_snaps_aside() {   # DATA-DIR FOLDER INDEX [db]. It moves the snapshots after that entry.
  local file index
  private_folder "$1/member/snap" || return
  private_folder "$2" || return
  for file in "$1"/member/snap/*; do
    index=0
    if [[ $file =~ ([0-9a-f]{16})[.]snap([.]db)?$ ]]; then index=$((16#${BASH_REMATCH[1]})); fi
    if [[ $index -gt $3 || ${file##*/} = "$4" ]]; then move_file "$file" "$2/${file##*/}" || return; fi
  done
}

put_database() (   # In a subshell. DATA-DIR SIZE, without the checksum that a backup has at its end.
  umask 077
  head -c "$2" @GIVEN@ >"$1/member/snap/db"
)

escaped() {   # Turns the hexadecimal digits of its input into the escapes of printf.
  local digits
  digits=$(tr -d ' \n') || return
  # shellcheck disable=SC2001 # Only from 5.2 on can bash put the match into its replacement.
  sed 's/../\\x&/g' <<<"$digits"
}

# In protobuf, with `n` for a number: walpb.Record, and raftpb.HardState.
last_commit() (   # In a subshell. FILE OFFSET. Prints the commit index of the last hard state after it, or 0.
  local byte bytes index=0 bits=0 state n='( [89a-f].)* [0-7].'
  state=" 08 03 10$n 1a$n 08$n 10$n 18"
  set -o pipefail
  bytes=$(od -An -tx1 -j "$2" -N 1000000 "$1" | tr -d '\n' | LC_ALL=C sed -En "s/.*$state($n).*/\5/p") || exit
  for byte in $bytes; do
    index=$((index + ((16#$byte & 127) << bits))) bits=$((bits + 7))
  done
  echo "$index"
)

# A member that has run since the copy can have committed more, and its database would be ahead of a WAL that is cut.
commit_wal() {   # SEGMENT OFFSET RECORD. In the copy, it marks the last entries as committed.
  local record wanted found copy=$part/data/member/wal/$1
  record=$(escaped <<<"$3") || return
  printf %b "$record" >"$part/record" || return
  wanted=$(last_commit "$part/record" 0) || return
  found=$(last_commit "$copy" "$2") || return
  if [ "$found" -ge "$wanted" ]; then return 0; fi
  head -c "$2" "${wal:-$dir/member/wal}/$1" >"$copy" || return
  printf %b "$record" >>"$copy"
}

save() { slowly etcdctl snapshot save "$saved"; }

alone_answers() {   # PROCESS
  if kill -0 "$1" 2>/dev/null; then answers; else stop "the temporary member has exited: $(last_error)"; fi
}

# The shell can have the variables of the real member, such as ETCD_WAL_DIR.
run_alone() (   # In a subshell. FLAG FUNCTION...
  local one alone
  cd "$part" || exit
  unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
  env -i PATH="$PATH" ETCD_UNSUPPORTED_ARCH=arm64 etcd --data-dir data "$1" --quota-backend-bytes -1 \
    --listen-peer-urls unix://alone:2 --listen-client-urls unix://alone:1 --advertise-client-urls unix://alone:1 \
    >etcd.log 2>&1 &
  alone=$!
  trap 'if kill %% 2>/dev/null; then wait; fi' EXIT
  # shellcheck disable=SC2317,SC2329 # last_error calls it.
  member_log() { tail -n 60 etcd.log; }
  on_url unix://alone:1 within 'the temporary member' alone_answers "$alone" || exit
  for one in "${@:2}"; do
    on_url unix://alone:1 "$one" || exit
  done
)
