# deployment/plan/shell/upgrade/versions.sh: the cluster version, and the job of a downgrade. Before 3.6, only `/version` has that version.
# `http` has the URLs that answer HTTP requests, if those in `all` serve only gRPC.

fetch() {
  curl -q --noproxy '*' -fsS -m 5 ${ETCDCTL_CACERT:+--cacert "$ETCDCTL_CACERT"} \
    ${ETCDCTL_CERT:+--cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"} "$1"
}

answers_http() {
  local url port urls=${http:-$all}
  for url in ${urls//,/ }; do
    port=$(port_state "$url") || return
    if [ "$port" = open ] && ! fetch "$url/version" >/dev/null; then
      stop "$url does not answer /version." 'With --listen-client-http-urls, set http= to those URLs.'
      return
    fi
  done
}

has_cluster_version() {   # MINOR
  local url said urls=${http:-$all}
  for url in ${urls//,/ }; do
    said=$(fetch "$url/version") || return
    echo "$url has $said"
    if [[ $said != *"\"etcdcluster\":\"$1."* ]]; then return 1; fi
  done
}

# The leader raises it only while all members run the new release, and a majority then applies that. A member that does
# not answer has no vote.
is_still() {   # MINOR NEW-MINOR. One member of the old minor proves the cluster version, and so does a majority.
  local url said votes=0 count urls=${http:-$all}
  count=$(count_of , "$all")
  for url in ${urls//,/ }; do
    if ! said=$(fetch "$url/version"); then
      continue
    elif [[ $said = *"\"etcdcluster\":\"$2."* ]]; then
      stop "too late: the cluster version is $2."
      return
    elif [[ $said = *"\"etcdserver\":\"$1."* ]]; then
      votes=$count
    elif [[ $said = *"\"etcdcluster\":\"$1."* ]]; then
      votes=$((votes + 1))
    fi
  done
  if ((2 * votes <= count)) && [ "$cluster_version" != "$1" ]; then
    stop 'too few members answer, so the cluster version is not known.' \
      "If no member has logged that it became $2, set cluster_version=$1."
  fi
}

is_downgraded() {   # MINOR. Prints yes or no.
  local status
  status=$(etcdctl endpoint status -w json) || return
  if [[ $status = *@(storageVersion|\"version)\":\"$1.* ]]; then echo yes; else echo no; fi
}

downgrade() {   # ACTION MINOR
  local said
  said=$(is_downgraded "$2") || return
  if [ "$said" = no ]; then etcdctl downgrade "$1" "$2"; fi
}

is_downgrading() {   # MINOR. Without the job, a member of that minor would not start.
  local url said
  for url in ${all//,/ }; do
    said=$(if_up "$url" is_downgraded "$1") || return
    if [ "$said" = no ]; then
      stop "the downgrade to $1 is not enabled at $url." 'Run the step that enables it, also after a rollback.'
      return
    fi
  done
}

has_storage_version() { [ "$(is_downgraded "$1")" = yes ]; }

# Only members of 3.6 or newer report the job. One of 3.5 would cancel it too, but never answers the request.
cancel_job() {   # It succeeds only once the member reports no job.
  local status
  status=$(etcdctl endpoint status -w fields) || return
  if [[ $status = *'"DowngradeEnabled" : true'* ]]; then
    etcdctl downgrade cancel
    return 1
  fi
}

if_serving() {   # COMMAND...
  local state
  state=$(member_state "$ETCDCTL_ENDPOINTS") || return
  if may_serve "$state"; then "$@"; fi
}
