# deployment/plan/shell/managers/systemd.sh: a member that is the systemd unit `unit`.

knows_member() { systemctl cat "$unit" >/dev/null; }

member_log() { journalctl -u "$unit" -n @LOG_LINES@ -o cat --no-pager; }

has_stopped() { is_stopped; }

stop_member() { systemctl stop "$unit" && within "$name to stop" has_stopped; }

# After a crash loop, systemd's start limit also refuses a manual start, and --no-block would hide that.
start_member() { systemctl reset-failed "$unit" 2>/dev/null || true; systemctl start --no-block "$unit"; }

# systemd must read a changed unit also while the member runs, or its next start has the old one.
start_changed() { systemctl daemon-reload && start_member; }

# Only systemd knows what specifiers and drop-ins make of a unit. It shows what it has loaded, and also succeeds for a unit
# that does not exist.
own_settings() {
  local shown; systemctl daemon-reload &&
    shown=$(systemctl show -p ExecStart -p Environment -p EnvironmentFiles "$unit") &&
    [[ $shown = *ExecStart=* ]] && echo "$shown"
}
