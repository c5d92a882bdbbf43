# deployment/plan/shell/upgrade/later-changes.sh: what a member's WAL has after the last entry of the backup.
#
# The revision does not tell: the keys of these steps raise it, and changes of users and leases do not. The WAL has all
# requests, also while its member is down.

number_at() {   # OFFSET BYTES, in the backup.
  local number
  number=$(od -An -tu"$2" -j "$1" -N "$2" "$backup") || return
  echo $((number))
}

# The first page of bbolt has the page size and the root. A page has its kind at 8 (1 is a branch), its number of elements
# at 10, and that of further pages at 12. The bucket `meta` is the last one, and small enough to be inside its leaf. Free
# pages have other values of that key, so the file cannot be searched as a whole.
backup_index() {   # Prints its consistent_index.
  local size page kind count bytes key=' 63 6f 6e 73 69 73 74 65 6e 74 5f 69 6e 64 65 78(( ..){8})'
  size=$(number_at 24 4) || return
  page=$(number_at 32 8) || return
  kind=$(number_at $((page * size + 8)) 2) || return
  if [ "$kind" = 1 ]; then
    count=$(number_at $((page * size + 10)) 2) || return
    page=$(number_at $((page * size + count * 16 + 8)) 8) || return
  fi
  count=$(number_at $((page * size + 12)) 4) || return
  bytes=$(od -An -v -tx1 -j $((page * size)) -N $(((count + 1) * size)) "$backup") || return
  if [[ ${bytes//$'\n'/} =~ .*$key ]]; then echo $((16#${BASH_REMATCH[1]// /})); else return 1; fi
}

later_changes() {   # Prints what a client has changed, or else the number of requests for the keys of these steps.
  local saved file
  local -a segments=()
  saved=$(backup_index) || return
  for file in "${wal:-$dir/member/wal}"/*.wal; do
    if [[ ! $file =~ -([0-9a-f]{16})[.]wal$ ]]; then return 1; fi
    if ((16#${BASH_REMATCH[1]} <= saved + 1)); then segments=(); fi
    segments+=("$file")
  done
  if od -An -v -tx1 -w65536 "${segments[@]}" 2>/dev/null; then echo end; fi | read_entries "$saved"
}

# The numbers are those of the fields in walpb.Record, raftpb.Entry and etcdserverpb.InternalRaftRequest. A text has three
# characters for each byte, as od prints it.
read_entries() {   # INDEX. It fails for a record that is cut, and if an entry after that index is missing.
  LC_ALL=C awk -v saved="$1" '
    function byte_at(text, at) { return bytes[substr(text, 3 * at + 2, 2)] }
    function number(text,   at, sum) {
      for (at = length(text) / 3 - 1; at >= 0; at--) sum = sum * 128 + byte_at(text, at) % 128
      return sum + 0
    }
    function string(text,   at, all) {
      for (at = 0; at < length(text) / 3 && at < 40; at++) all = all sprintf("%c", byte_at(text, at) + 0)
      return all
    }
    function varint(text, at,   size) {
      for (size = 1; byte_at(text, at + size - 1) >= 128; size++) continue
      return substr(text, 3 * at + 1, 3 * size)
    }
    function decode(text, fields,   at, tag, value) {   # Sets fields[N], and fields[N, "again"] if N is repeated.
      split("", fields)
      while (3 * at < length(text)) {
        tag = varint(text, at)
        at += length(tag) / 3
        tag = number(tag)
        value = varint(text, at)
        at += length(value) / 3
        if (tag % 8 == 2) {
          value = substr(text, 3 * at + 1, 3 * number(value))
          at += length(value) / 3
        } else if (tag % 8 != 0) exit 1
        if (int(tag / 8) in fields) fields[int(tag / 8), "again"] = 1
        fields[int(tag / 8)] = value
      }
    }
    function take(count,   line) {   # The next bytes of the input, or fewer.
      while (length(buffer) - used < 3 * count && (getline line) > 0) {
        if (line == "end") is_whole = 1
        else buffer = substr(buffer, used + 1) line
        if (!is_whole) used = 0
      }
      used += 3 * count
      return substr(buffer, used - 3 * count + 1, 3 * count)
    }
    function is_own(key) { return string(key) ~ /^etcdsim-upgrade($|-lock$|-[0-9a-f]+\/)/ }
    function own_put(text,   put) {
      decode(text, put)
      if (!is_own(put[1])) return 0
      own_leases[put[3]] = 1
      return 1
    }
    function own_write(request,   inner, operation) {
      if (4 in request) return own_put(request[4])
      decode(5 in request ? request[5] : request[6], inner)
      if (5 in request) return is_own(inner[1]) && (!(2 in inner) || is_own(inner[2]))
      if ((3 in inner) || ((2, "again") in inner)) return 0
      decode(inner[2], operation)
      return own_put(operation[2])
    }
    function change_in(text, is_later,   request, lease, id) {
      decode(text, request)
      if (2 in request) {
        if (string(request[2]) ~ /^(QGET|SYNC)$/ || string(request[3]) ~ /^\/0\//) return ""
        return "keys of the v2 API"
      }
      if ((4 in request) || (5 in request) || (6 in request)) {
        if (!own_write(request)) return "keys"
        own_count += is_later
        return ""
      }
      if (is_later && ((8 in request) || (9 in request))) {
        decode(8 in request ? request[8] : request[9], lease)
        changed_leases[8 in request ? lease[2] : lease[1]] = 1
        own_count += (9 in request)
        return ""
      }
      for (id in request) {
        # Headers, reads, compactions, alarms, checkpoints, logins and the attributes of the cluster.
        if (id ~ /^(1|100|3|7|10|11|101[23]|110[267]|1202|130[0-2]|9900)$/) continue
        return id ~ /^1[0-2]..$/ ? "users or roles" : "an unknown kind"
      }
      return ""
    }
    BEGIN {
      for (at = 0; at < 256; at++) bytes[sprintf("%02x", at)] = at
      wanted = saved + 1
      while ((frame = take(8)) != "" && frame != " 00 00 00 00 00 00 00 00") {
        size = 0
        for (at = 6; at >= 0; at--) size = size * 256 + byte_at(frame, at)
        if (size > 268435456 || length(text = take(size)) < 3 * size) exit 1
        take(byte_at(frame, 7) % 8)
        decode(text, record)
        if (number(record[1]) != 2) continue
        decode(record[3], entry)
        at = number(entry[3])
        if (at > wanted) exit 1
        if (at == wanted) wanted++
        is_later = at > saved + 0
        # An earlier entry only shows which leases are ours. It then has the bytes of "etcdsim".
        if (number(entry[1]) != 0 || (!is_later && !index(entry[4], " 65 74 63 64 73 69 6d"))) continue
        if ((what = change_in(entry[4], is_later)) != "" && is_later) {
          print what
          exit 0
        }
      }
      if (frame == "" && !is_whole) exit 1
      what = own_count + 0
      for (id in changed_leases) if (!(id in own_leases)) what = "leases"
      print what
    }'
}
