// commands/recover/plan/settings-checks.ts: work by hand can be forgotten or go wrong. So a step reads the settings of a member
// before it starts the member.
import {word} from '../../../deployment/plan/lines.ts';
import {kubectlOf, linesOf} from '../../../deployment/plan/manager.ts';
import {type Functions, functionsOf, readFunctions} from '../../../deployment/plan/shell/functions.ts';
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

export const settingsFunctions = (manager: Manager): Functions => ({
  ...functionsOf({own_settings: commandOf(manager) ?? 'false'}),
  ...readFunctions(['recover/settings.sh']),
});
