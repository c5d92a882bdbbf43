# deployment/plan/shell/managers/static-pod.sh: a member that kubelet runs while its manifest exists.

knows_member() {
  crictl ps --quiet --name '^etcd$' >/dev/null || return
  [ -e @MANIFEST@ ] || [ -e @PARKED@ ] ||
    stop 'the manifest is missing. Put it at:' @PARKED@
}

member_log() { crictl logs --tail @LOG_LINES@ "$(crictl ps -a --latest --quiet --name '^etcd$')"; }

has_stopped() { local running; running=$(crictl ps --quiet --name '^etcd$') && [ -z "$running" ] && is_stopped; }

stop_member() {
  local manifest=@MANIFEST@
  [ ! -e "$manifest" ] || mv -b "$manifest" @PARKED@ || return
  within "$name to stop" has_stopped
}

# kubelet waits up to five minutes before it starts a pod that has crashed, unless its manifest has been away.
start_member() {
  local manifest=@MANIFEST@
  unless_running stop_member || return
  [ -e "$manifest" ] || mv @PARKED@ "$manifest"
}

start_changed() { start_member; }

own_settings() { cat @MANIFEST@ 2>/dev/null || cat @PARKED@; }
