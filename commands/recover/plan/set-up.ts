// commands/recover/plan/set-up.ts: the variables and functions that the printed steps use, for the shell on each machine.

import {hasMoved, type Machine} from '../../../deployment/examination/stored/members.ts';
import {credentialLines} from '../../../deployment/plan/client.ts';
import {prose, SHELL_WIDTH, shell, word, wordOr} from '../../../deployment/plan/lines.ts';
import {MACHINE_CHECKS, MEMBER_CHECKS} from '../../../deployment/plan/shell/checks.ts';
import {BASIC_FUNCTIONS, type Functions, functionLines} from '../../../deployment/plan/shell/functions.ts';
import {managerFunctions} from '../../../deployment/plan/shell/manager-functions.ts';
import {fileTool, restoreFunctions} from '../../../deployment/plan/shell/restore.ts';
import {TURN_FUNCTIONS} from '../../../deployment/plan/shell/turns.ts';
import {type Manager, UNKNOWN_SITE} from '../../../deployment/plan/site.ts';
import {ownerOf, siteOf} from '../../../deployment/plan/site-of.ts';
import {listed} from '../../../reports/format.ts';
import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';
import {filled} from '../../../reports/wrap.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {examinedFunctions, examinedVariables, examinedWords} from './examined.ts';
import {aloneOn} from './first-step.ts';
import {RECOVERY_FUNCTIONS} from './functions.ts';
import {configOf, type Plan} from './plan.ts';
import {settingsFunctions} from './settings-checks.ts';
import {V2_FUNCTIONS} from './v2-keys.ts';

export const podNumberOf = ({name}: Machine): string | undefined => /-(\d+)$/.exec(name)?.[1];

const idOf = ({input, foreign, listed: member}: Machine): string =>
  (input ?? foreign)?.log?.memberId ?? member?.id ?? '';

function ownVariables(plan: Plan, machine: Machine): string[] {
  const {site, outage, hasWalDir, id} = plan;
  const {manager} = site;
  const {name, peerUrls, clientUrls, config} = machine;
  const runner = config?.runner;
  // The file of one member says nothing about another machine.
  const common = outage.machines.some((one) => one.config !== undefined) ? undefined : site;
  const own = config === undefined ? common?.manager : siteOf({upgrade: {flags: {}}, configs: [config]}).manager;
  // Where a volume is mounted on the host, no file says.
  const pathOf = (path: string | undefined): string | undefined =>
    path?.startsWith('/') ? path.replace(/(?<=.)\/+$/, '') : undefined;
  return [
    `name=${word(name)}`,
    `peer=${word(peerUrls.join())}`,
    `client=${word(clientUrls[0] ?? '')}`,
    `dir=${wordOr(pathOf(config?.dataDir ?? common?.dataDir), 'DATA-DIR')}`,
    `wal=${hasWalDir ? wordOr(pathOf(config?.walDir ?? common?.wal?.dir), 'WAL-DIR') : "''"}`,
    `owner=${word(ownerOf(configOf(plan, machine)) ?? '')}`,
    ...(manager.kind === 'systemd' ? [`unit=${word(own?.kind === 'systemd' ? own.unit : manager.unit)}`] : []),
    ...(manager.kind === 'compose'
      ? [`service=${wordOr(runner?.kind === 'compose' ? runner.service : undefined, 'SERVICE')}`]
      : []),
    ...(manager.kind === 'container'
      ? [`container=${wordOr(runner?.kind === 'container' ? runner.name : undefined, 'CONTAINER')}`]
      : []),
    ...(manager.kind === 'stateful-set' ? [`pod=${word(manager.name)}-${podNumberOf(machine) ?? '<NUMBER>'}`] : []),
    `id=${word(idOf(machine))}`,
    `mark=${id}-${outage.machines.indexOf(machine) + 1}`,
  ];
}

const GUESSED_UNIT =
  'Your files do not show what starts etcd, so the commands assume a systemd unit named etcd. If you have none, change the functions with systemctl and journalctl.';

function managerSentences({site, stopsAll}: Plan): string[] {
  if (site.configs.length === 0)
    return [
      'The commands are for a systemd unit named etcd. For another form, and to fill in the paths, add --config.',
    ];
  if (site.manager === UNKNOWN_SITE.manager) return [GUESSED_UNIT];
  const {kind} = site.manager;
  if (kind === 'compose' || kind === 'container')
    return ['The shell must reach the URLs below, and dir is the folder of the volume on the host.'];
  if (kind !== 'stateful-set') return [];
  return [
    "The machine of a member is another pod on its node that mounts its claim, has other labels, and has kubectl. There, dir is the path of etcd's --data-dir. Pause Helm or the operator until the end.",
    ...(stopsAll
      ? [
          'The steps leave copies in the folder of the shell, so choose one that outlasts that pod. Unless podManagementPolicy is Parallel, remove the probes once all pods have stopped: the first pod has no quorum.',
        ]
      : []),
  ];
}

function introduction(plan: Plan, text: string): PlanLine[] {
  const {release} = plan.outage;
  const tools = new Set(['etcdctl', ...(/ is_(not_newer|examined)/.test(text) ? [fileTool(release)] : [])]);
  const alone = aloneOn(plan);
  const needs = `${listed([...tools])} of etcd ${minorOf(release)}${alone === undefined ? '' : `, and on ${alone.name} also etcd`}`;
  return [
    `Open a bash as root on the machine of each member. It needs ${needs}.`,
    ...managerSentences(plan),
    'Paste the variables of that machine, with what is in angle brackets filled in, and then the functions. Then paste one step at a time, after you have done its lines with #. Go on when it has printed "is done" on each machine that it names.',
    'A step can always be pasted again. If you lose a shell, repeat this part and step 1 in a new one, in the same folder. A step that comes too early names the one to paste.',
  ].map(prose);
}

/** `count`: of the members. */
export const functionsFor = (manager: Manager, count: number, stopsAll: boolean, release: string): Functions => ({
  ...{
    ...BASIC_FUNCTIONS,
    ...TURN_FUNCTIONS,
    ...MACHINE_CHECKS,
    ...MEMBER_CHECKS,
    ...examinedFunctions(release, stopsAll),
  },
  ...{
    ...managerFunctions(manager, count, stopsAll),
    ...restoreFunctions(release),
    ...RECOVERY_FUNCTIONS,
    ...V2_FUNCTIONS,
    ...settingsFunctions(manager),
  },
});

/** `text`: the commands of all steps. `todoOf`: the numbers of the steps for that machine. */
export function setUpLines(plan: Plan, text: string, todoOf: (machine: Machine) => readonly number[]): PlanLine[] {
  const {outage, site, stopsAll} = plan;
  const {machines, listed: members, release} = outage;
  const all = functionsFor(site.manager, machines.length, stopsAll, release);
  const functions = functionLines(all, text);
  const isRead = (assignment: string): boolean =>
    functions.some((line) => line.text.includes(`$${assignment.split('=')[0]}`));
  const assigned = (variables: readonly string[]): PlanLine[] => filled(variables, SHELL_WIDTH).map(shell);
  const away = members.filter((one) => !machines.some((machine) => machine.listed === one && !hasMoved(machine)));
  const ids = new Set([...machines.map(idOf), ...members.map(({id}) => id)].filter(Boolean));
  const common = [
    `ids=${[...ids].join()}`,
    `gone=${word(away.flatMap(({peerUrls}) => peerUrls).join(' '))}`,
    'sure=',
    'downtime=',
  ];
  return [
    ...introduction(plan, text),
    ...machines.flatMap((machine) => [
      prose(`On ${machine.name}:`),
      ...assigned([
        ...ownVariables(plan, machine),
        `todo='${todoOf(machine).join(' ')}'`,
        ...examinedVariables(outage, machine).filter(isRead),
      ]),
    ]),
    prose('On each machine:'),
    ...assigned([`all=${word(machines.map(({clientUrls}) => clientUrls[0]).join())}`, ...common.filter(isRead)]),
    ...assigned(examinedWords(outage)),
    ...(release.startsWith('3.3.') ? [shell('export ETCDCTL_API=3')] : []),
    ...functions,
    // It can ask for the password, which must not be the next line of what is pasted.
    ...credentialLines(site),
  ];
}
