# deployment/plan/shell/managers/static-pod.sh: a member that kubelet runs while its manifest exists.

knows_member() {
  local manifest=@MANIFEST@ parked=@PARKED@
  crictl ps --quiet --name '^etcd$' >/dev/null || return
  if [[ ! -e $manifest && ! -e $parked ]]; then stop 'the manifest is missing. Put it at:' "$parked"; fi
}

member_log() {
  local newest
  newest=$(crictl ps -a --latest --quiet --name '^etcd$') || return
  crictl logs --tail @LOG_LINES@ "$newest"
}

has_stopped() {
  local running
  running=$(crictl ps --quiet --name '^etcd$') || return
  if [ "$running" ]; then return 1; fi
  is_stopped
}

stop_member() {
  local manifest=@MANIFEST@
  if [ -e "$manifest" ]; then mv -b "$manifest" @PARKED@ || return; fi
  within "$name to stop" has_stopped
}

# kubelet waits up to five minutes before it starts a pod that has crashed, unless its manifest has been away.
start_member() {
  local manifest=@MANIFEST@
  unless_running stop_member || return
  if [ ! -e "$manifest" ]; then mv @PARKED@ "$manifest"; fi
}

start_changed() { start_member; }

keep_copy() {   # FILE COPY. An earlier try may have made the copy, and the file may have changed since.
  if [ -s "$2" ]; then return 0; fi
  cp "$1" "$2.part" || return
  mv "$2.part" "$2"
}

own_settings() {
  local manifest=@MANIFEST@
  if [ -e "$manifest" ]; then cat "$manifest"; else cat @PARKED@; fi
}
