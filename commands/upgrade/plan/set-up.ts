// commands/upgrade/plan/set-up.ts: the variables and functions of an upgrade, and the step that checks each machine and changes nothing.

import {byHand, onlyIf, word, wordOr} from '../../../deployment/plan/lines.ts';
import {linesOf} from '../../../deployment/plan/manager.ts';
import type {Part} from '../../../deployment/plan/parts.ts';
import {routeOf} from '../../../deployment/plan/route.ts';
import {type Runbook, runbookOf} from '../../../deployment/plan/runbook.ts';
import {certificateChecks} from '../../../deployment/plan/shell/checks.ts';
import {managerFunctions} from '../../../deployment/plan/shell/manager-functions.ts';
import {restoreFunctions} from '../../../deployment/plan/shell/restore.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import {clientUrlOf, commonPath} from '../../../deployment/plan/site-of.ts';
import {
  clientVariables,
  factsOf,
  isPlaceholder,
  machineVariables,
  ownerIn,
  type Variables,
} from '../../../deployment/plan/variables.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {BACKUP, upgradeFunctions} from './functions.ts';
import type {Draft} from './numbered.ts';
import {onEach} from './numbered.ts';

/** What the steps need on each machine. */
export interface Needs {
  /** The release of etcdctl at the start, which is also that of the restore. */
  readonly tool: string;
  /** Step 1 can be repeated when a machine already has another etcdctl. */
  readonly changesTool: boolean;
  /** The release of etcdutl, if any step needs one. */
  readonly etcdutl: string | undefined;
  readonly checksV2Store: boolean;
  readonly hasNewMachines: boolean;
  readonly movesLeader: boolean;
  /** As far as the files show them. */
  readonly images: readonly string[];
  /** Some step asks for the cluster version. */
  readonly usesHttp: boolean;
}

/** A member preallocates a segment of its WAL, and then the next one. */
export const WAL_MIB = 128;
const MEMBER_COUNT = '$(backup_size)';

export const NEW_URLS = byHand('repeat step 1 on this machine, with the URLs that the members have now in all=');

export const releaseOfTool = (tool: string, release: string): string =>
  `has_release ${minorOf(release)} ${tool} version`;

function variablesOf(site: Site, {tool, hasNewMachines}: Needs): Variables {
  const {members, configs, hasHttpUrls} = site;
  // A backup can be restored into other members than those that it came from.
  const [name, ...others] = new Set([...members, ...configs].flatMap((one) => one.name ?? []));
  const urls = members.flatMap(({clientUrl}) => clientUrl ?? []);
  const all = hasNewMachines || urls.length === 0 || urls.length < members.length ? undefined : urls.join();
  const isAlone = members.length === 1 && others.length === 0;
  return {
    name: wordOr(isAlone && all !== undefined ? name : undefined, 'NAME'),
    client: wordOr(members.length === 1 ? all : undefined, 'CLIENT-URL'),
    ...machineVariables(site, site),
    all: wordOr(all, 'CLIENT-URLS'),
    http: hasHttpUrls === true ? '<HTTP-URLS>' : "''",
    backup: BACKUP,
    gone: "''",
    mark: "''",
    ...clientVariables(site, tool),
  };
}

/** What the inputs show about each member, and not about all. */
function membersOf(site: Site): Runbook['members'] {
  const {members, configs} = site;
  return [...new Set([...members, ...configs].flatMap((one) => one.name ?? []))].sort().map((name) => {
    const config = configs.find((one) => one.name === name);
    const clientUrl = members.find((one) => one.name === name)?.clientUrl ?? (config && clientUrlOf(config));
    const variables = {
      client: wordOr(clientUrl, 'CLIENT-URL'),
      ...machineVariables(site, config === undefined ? site : factsOf(config), name),
    };
    return {
      name,
      variables: Object.fromEntries(Object.entries(variables).filter(([, value]) => !isPlaceholder(value))),
    };
  });
}

/** See can_move_leader. */
const failsToMoveLeader = (tool: string): boolean => /^3\.(4\.(1?\d|20)|5\.[0-4])$/.test(tool);

export function withSetUp(site: Site, needs: Needs, paragraphs: readonly string[], parts: readonly Part[]): Runbook {
  const {manager, tls, hasAuth} = site;
  const {tool, etcdutl, movesLeader} = needs;
  const etcdctl = movesLeader && failsToMoveLeader(tool) ? newestOf(minorOf(tool)) : tool;
  const tools = `etcdctl ${etcdctl}${etcdutl === undefined ? '' : ` and etcdutl ${etcdutl}`}`;
  const why = manager.kind === 'static-pod' ? ' The tools in the pod stop with it.' : '';
  const introduction = [
    ...paragraphs,
    `Put ${tools} from etcd's release archives on the PATH of each machine.${why}`,
    ...(tls === undefined
      ? ['With TLS, set ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY: as arguments of the script, or else with export.']
      : []),
    ...(hasAuth === undefined ? ['With authentication, export ETCDCTL_USER as root, a colon and the password.'] : []),
  ];
  const variables = variablesOf(site, needs);
  return runbookOf(
    {
      command: 'upgrade',
      introduction,
      variables,
      members: membersOf(site),
      hasPassword: hasAuth === true,
      isTlsUnknown: tls === undefined,
      parts,
    },
    {
      ...managerFunctions(manager, MEMBER_COUNT, true),
      ...restoreFunctions(tool),
      ...upgradeFunctions(tool, routeOf(parts).isOffline),
    },
  );
}

/** It also passes while members are down, because a rollback needs it too. */
export function firstStep(site: Site, needs: Needs): Draft {
  const {tool, changesTool, etcdutl, checksV2Store, usesHttp, movesLeader, images} = needs;
  const {manager, members, configs, tls, halfWay} = site;
  const {inspect} = linesOf(manager);
  const names = [...members, ...configs].map(({name}) => name);
  const paths = (['tls', 'peerTls'] as const).flatMap((side) =>
    (['caFile', 'certFile'] as const).map((file) =>
      commonPath(
        configs.map((one) => one[side][file]),
        names,
      ),
    ),
  );
  const certificates = certificateChecks(tls, paths);
  const tools = [
    'etcdctl',
    ...(etcdutl === undefined ? [] : ['etcdutl']),
    ...(usesHttp ? ['curl'] : []),
    ...(certificates.length > 0 ? ['openssl'] : []),
    ...linesOf(manager).tools,
  ];
  const items = [
    onEach(),
    'fits_variables',
    `has_tools ${tools.join(' ')}`,
    'has_gnu_tools',
    changesTool ? 'etcdctl version' : releaseOfTool('etcdctl', tool),
    ...(etcdutl === undefined || halfWay !== undefined ? [] : [releaseOfTool('etcdutl', etcdutl)]),
    ...(checksV2Store && halfWay === undefined ? [`can_check_v2_store ${etcdutl}`] : []),
    ...(movesLeader ? ['can_move_leader'] : []),
    ...certificates,
    'knows_member',
    ...(inspect === undefined ? [] : images.map((image) => ['has_image', word(image), inspect])),
    'has_owner',
    ...(/^(root|0|)(:|$)/.test(ownerIn(configs)) ? [] : [onlyIf('[ -e "$dir/member" ]', 'owns_files')]),
    `size=$(mib_of "$dir/member/snap/db") && has_room "$dir" ${WAL_MIB} "$PWD" "$size"`,
    'reaches_members',
    'is_local',
    ...(usesHttp ? ['answers_http'] : []),
  ];
  return {title: 'Check each machine; this changes nothing', items};
}
