# deployment/plan/shell/managers/one-pod.sh: one pod of a StatefulSet, while the others serve.
# A member that does not work exits by itself, and its pod is deleted to start it again.

has_stopped() { is_stopped; }

stop_member() {
  set_on_delete || return
  within "$name to stop" has_stopped
}

comes_back() {
  local at policy ready
  policy=$(spec_of podManagementPolicy) || return
  if [ "$policy" = Parallel ]; then return 0; fi
  for ((at = 0; at < ${pod##*-}; at++)); do
    ready=$(@KUBECTL@ get pod "${pod%-*}-$at" --ignore-not-found \
      -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') || return
    if [ "$ready" != True ]; then
      stop "with OrderedReady, a new $pod would wait for ${pod%-*}-$at, which is not ready." \
        'If that stays so, ask again with a --recovery that stops all members.'
      return
    fi
  done
}

replace_pod() {
  comes_back || return
  delete_pod
}

has_replicas() {
  local count
  count=$(spec_of replicas) || return
  if [ "$count" = 0 ]; then scale_up; fi
}

start_member() {
  unless_running has_replicas || return
  unless_running replace_pod
}

start_changed() { unless_running replace_pod; }
