# deployment/plan/shell/upgrade/versions.sh: the cluster version, and the job of a downgrade. Before 3.6, only `/version` has that version.
# `http` has the URLs that answer HTTP requests, if those in `all` serve only gRPC.

fetch() {
  curl -q --noproxy '*' -fsS -m 5 ${ETCDCTL_CACERT:+--cacert "$ETCDCTL_CACERT"} \
    ${ETCDCTL_CERT:+--cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"} "$1"
}

answers_http() {
  local url urls=${http:-$all}
  for url in ${urls//,/ }; do
    [ "$(port_state "$url")" != open ] || fetch "$url/version" >/dev/null ||
      stop "$url does not answer /version." 'With --listen-client-http-urls, set http= to those URLs.' || return
  done
}

has_cluster_version() {   # MINOR
  local url said urls=${http:-$all}
  for url in ${urls//,/ }; do
    said=$(fetch "$url/version") && echo "$url has $said" && [[ $said = *"\"etcdcluster\":\"$1."* ]] || return
  done
}

# The leader raises it only while all members run the new release, and a majority then applies that.
is_still() {   # MINOR NEW-MINOR. One member of the old minor proves the cluster version, and so does a majority.
  local url said votes=0 count urls=${http:-$all}; count=$(tr , '\n' <<<"$all" | wc -l)
  for url in ${urls//,/ }; do
    said=$(fetch "$url/version") || continue
    [[ $said != *"\"etcdcluster\":\"$2."* ]] || stop "too late: the cluster version is $2." || return
    [[ $said != *"\"etcdcluster\":\"$1."* ]] || votes=$((votes + 1))
    [[ $said != *"\"etcdserver\":\"$1."* ]] || votes=$count
  done
  [ $((2 * votes)) -gt "$count" ] || [ "$cluster_version" = "$1" ] ||
    stop 'too few members answer, so the cluster version is not known.' \
      "If no member has logged that it became $2, set cluster_version=$1."
}

is_downgraded() {   # MINOR. Prints yes or no.
  local status; status=$(etcdctl endpoint status -w json) || return
  if [[ $status = *@(storageVersion|\"version)\":\"$1.* ]]; then echo yes; else echo no; fi
}

downgrade() { local said; said=$(is_downgraded "$2") && { [ "$said" = yes ] || etcdctl downgrade "$1" "$2"; }; }

is_downgrading() {   # MINOR. Without the job, a member of that minor would not start.
  local url said
  for url in ${all//,/ }; do
    [ "$(port_state "$url")" = open ] || continue
    said=$(on_url "$url" is_downgraded "$1") || continue
    [ "$said" = yes ] || stop "the downgrade to $1 is not enabled at $url." \
      'Run the step that enables it, also after a rollback.' || return
  done
}

has_storage_version() { [ "$(is_downgraded "$1")" = yes ]; }

# Only members of 3.6 or newer report the job. One of 3.5 would cancel it too, but never answers the request.
cancel_job() {
  local status; status=$(etcdctl endpoint status -w fields) || return
  [[ $status != *'"DowngradeEnabled" : true'* ]] || { etcdctl downgrade cancel; false; }
}

if_serving() {
  local state; state=$(member_state "$ETCDCTL_ENDPOINTS") && { [ "$state" != serving ] || "$@"; }
}
