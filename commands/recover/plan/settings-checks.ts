// commands/recover/plan/settings-checks.ts: work by hand can be forgotten or go wrong. So a step reads the settings of a member
// before it starts the member.
import {word} from '../../../deployment/plan/lines.ts';
import {kubectlOf, linesOf} from '../../../deployment/plan/manager.ts';
import type {Functions} from '../../../deployment/plan/shell/functions.ts';
import type {Manager} from '../../../deployment/plan/site.ts';

/** Undefined: the operator types the settings when the step asks for the start. */
function commandOf(manager: Manager): string | undefined {
  switch (manager.kind) {
    case 'systemd':
      // Only systemd knows what specifiers and drop-ins make of a unit. It shows what it has loaded, and also succeeds
      // for a unit that does not exist.
      return `
  local shown; systemctl daemon-reload &&
    shown=$(systemctl show -p ExecStart -p Environment -p EnvironmentFiles "$unit") &&
    [[ $shown = *ExecStart=* ]] && echo "$shown"`;
    case 'static-pod':
      return `cat ${word(manager.manifest)} 2>/dev/null || cat ${word(linesOf(manager).changedAt ?? '')}`;
    case 'compose':
      // It also prints the services of depends_on.
      return `
  local shown; shown=$(docker compose -f ${word(manager.file)} config "$service") &&
    awk -v own="  $service:" '/^(  )?[^ ]/ {prints = $0 == own} prints' <<<"$shown" | grep .`;
    case 'stateful-set':
      return `${kubectlOf(manager)} get statefulset ${word(manager.name)} -o 'jsonpath={.spec.template}'`;
    default:
      return undefined;
  }
}

export const showsSettings = (manager: Manager): boolean => commandOf(manager) !== undefined;

const READ = 'local text; [ "$settings" != right ] || return 0; text=$(all_settings) || return';

/** They find a wrong setting, but cannot prove that there is none: a script can compute it. */
export const settingsFunctions = (manager: Manager): Functions => ({
  own_settings: commandOf(manager) ?? 'false',
  unread: `stop "$1 cannot be read, so the settings of $name are not known." 'If they are right, set settings=right.'`,
  text_of: `grep -Iv '^[[:space:]]*[#;]' "$1" || [ $? = 1 ] || unread "$1"`,
  unit_files: `# LINE of systemctl show. Prints the environment files or scripts that it names.
  local file files path=\${1#*=}
  case $1 in
    EnvironmentFiles=?*)
      path=\${path% (*}; files=$(compgen -G "$path") || [[ $1 = *'errors=yes)' ]] || unread "$path" || return ;;
    ExecStart=*) path=\${path#*path=}; files=\${path%% ;*}$'\\n'$(grep -oE '/[[:alnum:]/_.@-]+' <<<"$path") ;;
  esac
  while IFS= read -r file; do [ ! -f "$file" ] || text_of "$file" || return; done <<<"$files"`,
  all_settings: `# With the files that they name, on one line.
  local text line rest gap='[^[:alnum:]/$.]+' path=$'[^][:space:]"\\',;]+'
  text=$(own_settings) || unread 'its configuration' || return
  text=$(text_of - <<<"$text") || return
  while IFS= read -r line; do text+=$'\\n'$(unit_files "$line") || return; done <<<"$text"
  rest=$text
  while [[ $rest =~ (-config-file|ETCD_CONFIG_FILE)$gap(value$gap)?($path)(.*) ]]; do
    rest=\${BASH_REMATCH[4]}; text+=$'\\n'$(text_of "\${BASH_REMATCH[3]}") || return
  done
  tr '\\n' ' ' <<<"\${text,,}"`,
  is_not_forced: `
  ${READ}
  [[ $(sed -E 's/force.new.cluster[^a-z]+(value[^a-z]+)?false//g' <<<"$text") != *force?new?cluster* ]] ||
    stop "$name has force-new-cluster, and would drop the other members." \\
    'Remove that setting. If it has no effect there, set settings=right.'`,
  // The file that was given has the setting, so a text without any setting of etcd cannot show that it is gone.
  sees_settings: `
  ${READ}
  [[ $text = *data?dir* ]] ||
    stop "it is not known whether $name still has force-new-cluster." 'Remove it, and then set settings=right.'`,
  is_set_to_join: `
  ${READ}
  [[ $text != *initial?cluster* || $text =~ initial.cluster.state[^a-z]+(value[^a-z]+)?existing ]] ||
    stop "$name would found a cluster of its own." 'Do the lines with #. If you have done them, set settings=right.'`,
});
