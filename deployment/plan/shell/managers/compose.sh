# deployment/plan/shell/managers/compose.sh: a member that is the service `service` of a Compose file.

knows_member() { docker compose -f @FILE@ ps --all --quiet "$service" >/dev/null; }

member_log() { docker compose -f @FILE@ logs --no-log-prefix --tail @LOG_LINES@ "$service"; }

has_stopped() { is_stopped; }

stop_member() {
  docker compose -f @FILE@ stop "$service" &&
    within "$name to stop" has_stopped
}

# `up` would restart a running member whose file has changed.
start_member() { unless_running docker compose -f @FILE@ up -d --no-deps "$service"; }

start_changed() { start_member; }

# `config` also prints the services of depends_on.
own_settings() {
  local shown; shown=$(docker compose -f @FILE@ config "$service") &&
    awk -v own="  $service:" '/^(  )?[^ ]/ {prints = $0 == own} prints' <<<"$shown" | grep .
}
