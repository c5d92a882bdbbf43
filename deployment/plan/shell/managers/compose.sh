# deployment/plan/shell/managers/compose.sh: a member that is the service `service` of the file `compose_file`.

# In another project, `stop` succeeds and stops nothing, and `up` starts a second member with new volumes.
knows_member() {
  local found quoted
  if [ ! -e "$compose_file" ]; then
    stop "$compose_file is not on this machine." 'Set compose_file= to the Compose file, and check dir=.'
    return
  fi
  found=$(docker compose -f "$compose_file" ps -a --quiet "$service") || return
  if [ ! "$found" ]; then
    printf -v quoted %q "$compose_file"
    stop "Compose has no container of the service $service in this project." \
      'If the project has another name, export COMPOSE_PROJECT_NAME: docker compose ls -a lists them.' \
      "If the container was removed, run: docker compose -f $quoted up --no-start --no-deps $service"
  fi
}

member_log() { docker compose -f "$compose_file" logs --no-log-prefix --tail @LOG_LINES@ "$service"; }

has_stopped() { is_stopped; }

stop_member() {
  knows_member || return
  docker compose -f "$compose_file" stop "$service" || return
  within "$name to stop" has_stopped
}

start_service() {
  knows_member || return
  docker compose -f "$compose_file" up -d --no-deps "$service"
}

# `up` would restart a running member whose file has changed.
start_member() { unless_running start_service; }

start_changed() { start_member; }

# `config` also prints the services of depends_on.
own_settings() {
  local shown
  shown=$(docker compose -f "$compose_file" config "$service") || return
  awk -v own="  $service:" '/^(  )?[^ ]/ {prints = $0 == own} prints {print; found = 1} END {exit !found}' \
    <<<"$shown"
}
