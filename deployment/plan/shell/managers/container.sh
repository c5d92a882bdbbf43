# deployment/plan/shell/managers/container.sh: a member in the container `container`, which was started with `run`.

knows_member() { @ENGINE@ container inspect "$container" >/dev/null; }

member_log() { @ENGINE@ logs --tail @LOG_LINES@ "$container"; }

has_stopped() { is_stopped; }

stop_member() {
  @ENGINE@ stop "$container" || return
  within "$name to stop" has_stopped
}

start_member() { unless_running @ENGINE@ start "$container"; }

start_changed() {
  unless_running ask_for 'remove the container, but not its volumes, and repeat its command "@ENGINE@ run"'
}
