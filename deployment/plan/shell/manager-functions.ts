// deployment/plan/shell/manager-functions.ts: the functions that ask, stop and start the member on this machine, for its manager.

import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';
import {continued, word} from '../lines.ts';
import {kubectlOf, linesOf, onDeleteWords, type Stopping} from '../manager.ts';
import type {Manager} from '../site.ts';
import {type Functions, functionsOf} from './functions.ts';

const commandsOf = (lines: readonly PlanLine[]): string[] =>
  lines.map(({kind, text}) => (kind === 'shell' ? text : `ask_for ${word(text.replaceAll('`', '"'))}`));

const grouped = (command: string): string => (command.includes(' || ') ? `{ ${command}; }` : command);
const chained = (commands: readonly string[]): string => commands.map(grouped).join(' &&\n  ');
const bodyOf = (text: string): string => (text.includes('\n') ? `\n  ${text}` : text);

/** `docker compose up` would restart a member whose file has changed, so a member that runs gets no command. */
const unlessRunning = (commands: readonly string[]): string =>
  `case $(lock_state) in locked) return ;; free) ;; *) return 1 ;; esac\n  ${chained(commands)}`;

type Bodies = Readonly<Record<string, string>>;

interface Commands extends Pick<Stopping, 'hasStopped'> {
  readonly stop: readonly string[];
  readonly start: readonly string[];
  readonly startChanged: readonly string[];
  /** Those that only this manager has. */
  readonly functions?: Bodies;
}

/**
 * With OrderedReady, which is the default, the controller creates a pod only while all pods before it are ready, and it
 * replaces no pod that is not ready (Kubernetes: "StatefulSets", "Forced rollback").
 */
const orderFunctions = (kubectl: string, name: string): Bodies => ({
  spec_of: `${kubectl} get statefulset ${word(name)} -o "jsonpath={.spec.$1}"`,
  may_scale_up: `
  local policy probes; policy=$(spec_of podManagementPolicy) || return
  [ "$policy" != Parallel ] || return 0
  probes=$(spec_of 'template.spec.containers[*].readinessProbe') &&
    probes+=$(spec_of 'template.spec.containers[*].startupProbe') || return
  [ ! "$probes" ] || stop 'with OrderedReady, the other pods would wait for the first, which has no quorum.' \\
    'Remove readinessProbe and startupProbe from the template of the StatefulSet, until the end.'`,
  comes_back: `
  local at policy ready; policy=$(spec_of podManagementPolicy) || return
  [ "$policy" != Parallel ] || return 0
  for ((at = 0; at < \${pod##*-}; at++)); do
    ready=$(${kubectl} get pod "\${pod%-*}-$at" \\
      -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}') && [ "$ready" = True ] ||
      stop "with OrderedReady, a new $pod would wait for \${pod%-*}-$at, which is not ready." \\
        'If that stays so, ask again with a --recovery that stops all members.' || return
  done`,
});

/** A StatefulSet stops all pods or none. A single pod that does not work exits by itself, and is deleted to start it again. */
function ofStatefulSet(
  manager: Extract<Manager, {kind: 'stateful-set'}>,
  count: number | string,
  stopsAll: boolean,
): Commands {
  const kubectl = kubectlOf(manager);
  const all = linesOf(manager).together?.(`${count}`);
  const scale = commandsOf(all?.start.filter(({kind}) => kind === 'shell') ?? []);
  const onDelete = continued(onDeleteWords(manager), '  ').join('\n').trim();
  const deletion = `${kubectl} delete pod "$pod" --ignore-not-found`;
  const functions = orderFunctions(kubectl, manager.name);
  const scaleUp = [...(count === 1 ? [] : ['may_scale_up']), ...scale];
  if (stopsAll) {
    // With OrderedReady, scaling down stalls if two pods are not ready. A partition would give new pods the old template.
    const stop = ['knows_member', onDelete, ...commandsOf(all?.stop ?? []), deletion];
    return {...all, stop, start: scaleUp, startChanged: [deletion], functions};
  }
  const startChanged = ['comes_back', deletion];
  const start = [
    'replicas=$(spec_of replicas)',
    `[ "$replicas" != 0 ] || { ${scaleUp.join(' &&\n    ')}; }`,
    ...startChanged,
  ];
  return {stop: [onDelete], start, startChanged, functions};
}

function commandsFor(manager: Manager, count: number | string, stopsAll: boolean): Commands {
  if (manager.kind === 'stateful-set') return ofStatefulSet(manager, count, stopsAll);
  const {stop, hasStopped, start, resume} = linesOf(manager);
  // kubelet waits up to five minutes before it starts a pod that has crashed, unless its manifest has been away.
  const before = manager.kind === 'static-pod' ? ['stop_member'] : [];
  return {
    stop: commandsOf(stop),
    ...(hasStopped !== undefined && {hasStopped}),
    start: [...before, ...commandsOf(resume ?? start(false))],
    startChanged: [...before, ...commandsOf(start(true))],
  };
}

/** `count`: of the members, or a word of the shell for that number. */
export function managerFunctions(given: Manager, count: number | string, stopsAll: boolean): Functions {
  const manager = given.kind === 'systemd' ? {...given, unit: '$unit', reloads: true} : given;
  const {check = 'false', log = 'false'} = linesOf(manager);
  const {stop, hasStopped, start, startChanged, functions: own} = commandsFor(manager, count, stopsAll);
  // systemd must read a changed unit also while the member runs, or its next start has the old one.
  const guarded = manager.kind === 'systemd' ? chained : unlessRunning;
  const functions = {
    ...own,
    knows_member: check.replaceAll('\n', '\n  '),
    member_log: log,
    has_stopped: chained([...[hasStopped ?? []].flat(), 'is_stopped']),
    stop_member: chained([...stop, 'within "$name to stop" has_stopped']),
    start_member: guarded(start),
    start_changed: guarded(startChanged),
  };
  const bodies = Object.entries(functions).map(([name, body]) => [
    name,
    bodyOf(body.replaceAll(word('$unit'), '"$unit"')),
  ]);
  return functionsOf(Object.fromEntries(bodies));
}
