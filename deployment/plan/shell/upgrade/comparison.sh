# deployment/plan/shell/upgrade/comparison.sh: whether the members have equal data.
#
# A busy cluster never shows two members at the same applied index. But a linearizable read waits until its member has applied
# all that an earlier read has seen, so the revisions of equal members never fall from one read to the next.

differ() {
  stop "the data of the members differs: $1." \
    'Restart none of them. Copy each data directory, and run: etcdsim recover DIRS'
}

common_revision() {   # Prints one that all members have applied, or 0 if nothing is being written.
  local url found first before last=0
  for url in ${all//,/ } ${all%%,*}; do
    found=$(on_url "$url" revision_from etcdctl get @PROBE_KEY@) || return
    if [ "$found" -lt "$last" ]; then
      differ "$url has revision $found, after $before had $last"
      return
    fi
    first=${first:-$found} last=$found before=$url
  done
  echo $((first == last ? 0 : first))
}

distinct() {   # NAME JSON. Prints how many different numbers that field has.
  local rest=$2 pattern="\"$1\":(-?[0-9]+)(.*)"
  local -a numbers=()
  while [[ $rest =~ $pattern ]]; do
    rest=${BASH_REMATCH[2]}
    if ! is_among "${BASH_REMATCH[1]}" "${numbers[@]}"; then numbers+=("${BASH_REMATCH[1]}"); fi
  done
  echo "${#numbers[@]}"
}

# A hash depends on the last compaction. Revision 0 is the newest one, which can be hashed also if it is compacted.
have_same_data() {
  local at said one scope=compact_revision
  at=$(common_revision) || return
  said=$(on_url "$all" slowly etcdctl endpoint hashkv --rev "$at" -w json) || return
  if [ "$at" = 0 ]; then scope+=' revision'; fi
  for one in $scope; do
    if [ "$(distinct "$one" "$said")" -gt 1 ]; then
      echo "Their $one differs. If that stays so, run: etcdsim recover DIRS"
      return 1
    fi
  done
  case $(distinct hash "$said") in
    0) return 1 ;;
    1) ;;
    *) differ 'they have other hashes at the same revision' ;;
  esac
}
