# deployment/plan/shell/recover/settings.sh: reads the settings of a member before its start. The file of its manager has `own_settings`.
# These functions find a wrong setting, but cannot prove that there is none: a script can compute it.

unread() {
  stop "$1 cannot be read, so the settings of $name are not known." 'If they are right, set settings=right.'
}

text_of() {   # FILE. Prints it without its comments, unless it is binary.
  grep -Iv '^[[:space:]]*[#;]' "$1"
  if [ $? -gt 1 ]; then unread "$1"; fi
}

unit_files() {   # LINE of systemctl show. Prints the environment files or scripts that it names.
  local file named='' path=${1#*=} pattern='(/[[:alnum:]/_.@-]+)(.*)'
  if [[ $1 = EnvironmentFiles=?* ]]; then
    path=${path% (*}
    named=$(compgen -G "$path")
    if [[ ! $named && $1 != *'errors=yes)' ]]; then
      unread "$path"
      return
    fi
  elif [[ $1 = ExecStart=* ]]; then
    path=${path#*path=}
    named=${path%% ;*}
    while [[ $path =~ $pattern ]]; do
      named+=$'\n'${BASH_REMATCH[1]} path=${BASH_REMATCH[2]}
    done
  fi
  while IFS= read -r file; do
    if [ -f "$file" ]; then text_of "$file" || return; fi
  done <<<"$named"
}

all_settings() {   # With the files that they name, on one line.
  local text line rest gap='[^[:alnum:]/$.]+' path=$'[^][:space:]"\',;]+'
  if ! text=$(own_settings) || ! text=$(text_of - <<<"$text") || [ ! "$text" ]; then
    unread 'its configuration'
    return
  fi
  while IFS= read -r line; do
    text+=$'\n'$(unit_files "$line") || return
  done <<<"$text"
  rest=$text
  while [[ $rest =~ (-config-file|ETCD_CONFIG_FILE)$gap(value$gap)?($path)(.*) ]]; do
    rest=${BASH_REMATCH[4]}
    text+=$'\n'$(text_of "${BASH_REMATCH[3]}") || return
  done
  tr '\n' ' ' <<<"${text,,}"
}

is_not_forced() {
  local text
  if [ "$settings" = right ]; then return 0; fi
  text=$(all_settings) || return
  text=$(sed -E 's/force.new.cluster[^a-z]+(value[^a-z]+)?false//g' <<<"$text") || return
  if [[ $text = *force?new?cluster* ]]; then
    stop "$name has force-new-cluster, and would drop the other members." \
      'Remove that setting. If it has no effect there, set settings=right.'
  fi
}

# The file that was given has the setting, so a text without any setting of etcd cannot show that it is gone.
sees_settings() {
  local text
  if [ "$settings" = right ]; then return 0; fi
  text=$(all_settings) || return
  if [[ $text != *data?dir* ]]; then
    stop "it is not known whether $name still has force-new-cluster." 'Remove it, and then set settings=right.'
  fi
}

is_set_to_join() {
  local text
  if [ "$settings" = right ]; then return 0; fi
  text=$(all_settings) || return
  if [[ $text = *initial?cluster* && ! $text =~ initial.cluster.state[^a-z]+(value[^a-z]+)?existing ]]; then
    stop "$name would found a cluster of its own." 'Do the lines with #. If you have, set settings=right.'
  fi
}
