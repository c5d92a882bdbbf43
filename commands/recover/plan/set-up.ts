// commands/recover/plan/set-up.ts: the variables and functions that the steps of a recovery use.

import {hasMoved, type Machine} from '../../../deployment/examination/stored/members.ts';
import {word} from '../../../deployment/plan/lines.ts';
import {type Part, stepsIn} from '../../../deployment/plan/parts.ts';
import {commandsIn, type Runbook, runbookOf} from '../../../deployment/plan/runbook.ts';
import type {Functions} from '../../../deployment/plan/shell/functions.ts';
import {managerFunctions} from '../../../deployment/plan/shell/manager-functions.ts';
import {fileTool, restoreFunctions} from '../../../deployment/plan/shell/restore.ts';
import {type Manager, UNKNOWN_SITE} from '../../../deployment/plan/site.ts';
import {ownerOf} from '../../../deployment/plan/site-of.ts';
import {clientVariables, factsOf, machineVariables, type Variables} from '../../../deployment/plan/variables.ts';
import {listed} from '../../../reports/format.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {examinedFunctions, examinedVariables, examinedWords} from './examined.ts';
import {aloneOn} from './first-step.ts';
import {RECOVERY_FUNCTIONS} from './functions.ts';
import {configOf, type Plan} from './plan.ts';
import {SAVED_KEYS_FILE} from './put-back.ts';

const idOf = ({input, foreign, listed: member}: Machine): string =>
  (input ?? foreign)?.log?.memberId ?? member?.id ?? '';

function ownVariables(plan: Plan, machine: Machine): Variables {
  const {site, outage, id} = plan;
  const {name, peerUrls, clientUrls, config} = machine;
  // The file of one member says nothing about another machine.
  const common = outage.machines.some((one) => one.config !== undefined) ? undefined : site;
  return {
    peer: word(peerUrls.join()),
    client: word(clientUrls[0] ?? ''),
    ...machineVariables(site, config === undefined ? common : factsOf(config), name),
    owner: word(ownerOf(configOf(plan, machine)) ?? ''),
    id: word(idOf(machine)),
    mark: `'${id}-${outage.machines.indexOf(machine) + 1}'`,
    ...examinedVariables(outage, machine),
  };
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
    return ['The steps must reach the URLs of the members, and dir is the folder of the volume on the host.'];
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

function introduction(plan: Plan, text: string): string[] {
  const {release} = plan.outage;
  const tools = new Set(['etcdctl', ...(/ is_(not_newer|examined)/.test(text) ? [fileTool(release)] : [])]);
  const alone = aloneOn(plan);
  const needs = `${listed([...tools])} of etcd ${minorOf(release)}${alone === undefined ? '' : `, and on ${alone.name} also etcd`}`;
  return [`The steps run as root on the machine of each member. They need ${needs}.`, ...managerSentences(plan)];
}

/** `count`: of the members. */
export const functionsFor = (manager: Manager, count: number, stopsAll: boolean, release: string): Functions => ({
  ...examinedFunctions(release, stopsAll),
  ...managerFunctions(manager, count, stopsAll),
  ...restoreFunctions(release),
  ...RECOVERY_FUNCTIONS,
});

export function withSetUp(plan: Plan, parts: readonly Part[]): Runbook {
  const {outage, site, stopsAll} = plan;
  const {machines, listed: members, release} = outage;
  const away = members.filter((one) => !machines.some((machine) => machine.listed === one && !hasMoved(machine)));
  const ids = new Set([...machines.map(idOf), ...members.map(({id}) => id)].filter(Boolean));
  const variables = {
    all: word(machines.map(({clientUrls}) => clientUrls[0]).join()),
    ids: word([...ids].join()),
    gone: word(away.flatMap(({peerUrls}) => peerUrls).join(' ')),
    seen: examinedWords(outage),
    saved_keys: SAVED_KEYS_FILE,
    ...clientVariables(site, release),
  };
  return runbookOf(
    {
      command: 'recover',
      introduction: introduction(plan, commandsIn(stepsIn(parts))),
      variables,
      members: machines.map((machine) => ({name: machine.name, variables: ownVariables(plan, machine)})),
      hasPassword: site.hasAuth === true,
      parts,
    },
    functionsFor(site.manager, machines.length, stopsAll, release),
  );
}
