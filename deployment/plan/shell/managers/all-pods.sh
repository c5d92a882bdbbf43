# deployment/plan/shell/managers/all-pods.sh: stops and starts all pods of a StatefulSet at once.

has_stopped() {
  local left
  left=$(@KUBECTL@ get pod "$pod" --ignore-not-found -o name) || return
  if [ "$left" ]; then return 1; fi
  is_stopped
}

# With OrderedReady, scaling down stalls if two pods are not ready. A partition would give new pods the old template.
stop_member() {
  knows_member || return
  set_on_delete || return
  @KUBECTL@ scale statefulset @SET@ --replicas=0 || return
  delete_pod || return
  within "$name to stop" has_stopped
}

start_member() { unless_running scale_up; }

start_changed() { unless_running delete_pod; }
