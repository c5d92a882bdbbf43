# deployment/plan/shell/recover/settings.sh: reads the settings of a member before its start. The file of its manager has `own_settings`.
# These functions find a wrong setting, but cannot prove that there is none: a script can compute it.

unread() {
  stop "$1 cannot be read, so the settings of $name are not known." 'If they are right, set settings=right.'
}

text_of() { grep -Iv '^[[:space:]]*[#;]' "$1" || [ $? = 1 ] || unread "$1"; }

unit_files() {   # LINE of systemctl show. Prints the environment files or scripts that it names.
  local file files path=${1#*=}
  case $1 in
    EnvironmentFiles=?*)
      path=${path% (*}; files=$(compgen -G "$path") || [[ $1 = *'errors=yes)' ]] || unread "$path" || return ;;
    ExecStart=*) path=${path#*path=}; files=${path%% ;*}$'\n'$(grep -oE '/[[:alnum:]/_.@-]+' <<<"$path") ;;
  esac
  while IFS= read -r file; do [ ! -f "$file" ] || text_of "$file" || return; done <<<"$files"
}

all_settings() {   # With the files that they name, on one line.
  local text line rest gap='[^[:alnum:]/$.]+' path=$'[^][:space:]"\',;]+'
  text=$(own_settings) || unread 'its configuration' || return
  text=$(text_of - <<<"$text") || return
  while IFS= read -r line; do text+=$'\n'$(unit_files "$line") || return; done <<<"$text"
  rest=$text
  while [[ $rest =~ (-config-file|ETCD_CONFIG_FILE)$gap(value$gap)?($path)(.*) ]]; do
    rest=${BASH_REMATCH[4]}; text+=$'\n'$(text_of "${BASH_REMATCH[3]}") || return
  done
  tr '\n' ' ' <<<"${text,,}"
}

is_not_forced() {
  local text; [ "$settings" != right ] || return 0; text=$(all_settings) || return
  [[ $(sed -E 's/force.new.cluster[^a-z]+(value[^a-z]+)?false//g' <<<"$text") != *force?new?cluster* ]] ||
    stop "$name has force-new-cluster, and would drop the other members." \
    'Remove that setting. If it has no effect there, set settings=right.'
}

# The file that was given has the setting, so a text without any setting of etcd cannot show that it is gone.
sees_settings() {
  local text; [ "$settings" != right ] || return 0; text=$(all_settings) || return
  [[ $text = *data?dir* ]] ||
    stop "it is not known whether $name still has force-new-cluster." 'Remove it, and then set settings=right.'
}

is_set_to_join() {
  local text; [ "$settings" != right ] || return 0; text=$(all_settings) || return
  [[ $text != *initial?cluster* || $text =~ initial.cluster.state[^a-z]+(value[^a-z]+)?existing ]] ||
    stop "$name would found a cluster of its own." 'Do the lines with #. If you have done them, set settings=right.'
}
