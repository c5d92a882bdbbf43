// runs/baseline/differential/batches.ts: all of the differential test, in batches of a few CPU seconds. Each is one run of a campaign.
// Guarantee: their number and order depend only on the binaries and the change, so threads, shards and workers can divide them.

import {dirname, join} from 'node:path';
import {gatewayRoutesOf} from '../../../cluster/engines/binary/api-schema.ts';
import {locateBuild, locateDriver, sha256Of, supervisedOutput} from '../../../cluster/engines/binary/build-file.ts';
import {isOutsideMembers} from '../../../cluster/engines/binary/outside-members.ts';
import {subcommandIn, subcommandsOf} from '../../../cluster/engines/binary/tool-help.ts';
import {MIXED_CLUSTER} from '../../../reports/baseline/differential-summary.ts';
import {minorBefore} from '../../../scenarios/search/space/procedures.ts';
import {flagsInHelp, nameOfSetting, optionsOf} from '../../../scenarios/search/space/settings.ts';
import {changedFunctions} from '../../../sim/linux/executable/go-diff.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {nameOfLine} from '../../../sim/linux/traps/stall-places.ts';
import {aimOf} from '../change/rare-functions.ts';
import type {Action} from '../experiments/actions/action.ts';
import {Catalog} from '../experiments/actions/catalog.ts';
import {ONE, THREE} from '../experiments/draft.ts';
import {OTHER_BINARIES, type Side, type Subject} from '../experiments/task.ts';
import {nearestFirst} from './nearest-first.ts';
import type {Execution, Script} from './script.ts';
import {CHANNELS} from './server-start.ts';
import type {Groups} from './setting-groups.ts';
import {scriptOfHelp, scriptOfTool, type Tool} from './tables/commands.ts';
import {scriptsOfFaults, scriptsOfProcedures, scriptsOfRecoveries, scriptsOfSetting} from './tables/events.ts';
import {scriptsOfMixedCluster, scriptsOfMixtures, scriptsOfNewOption} from './tables/of-change.ts';
import {
  allForms,
  allPairs,
  bySubject,
  scriptsOfCallers,
  scriptsOfEach,
  scriptsOfGateway,
  scriptsOfTokens,
} from './tables/requests.ts';
import {scriptsOfRoutes} from './tables/routes.ts';
import {groupsOfFlags, scriptOfStart, scriptsOfTls} from './tables/starts.ts';
import {STATES, scriptsOfState} from './tables/states.ts';
import {scriptsOfProxy, scriptThrough, scriptWithoutQuorum, scriptWithUsers} from './tables/through.ts';
import {scriptsOfVersions} from './tables/versions.ts';

/** What later batches need from earlier ones. */
export interface Earlier {
  /** The requests that execute the change in a plain cluster. */
  reachingRequests(): Action[];
  reachingKindsOfCallers(): Set<string>;
  /** The actions of such batches on one member that execute the change. */
  executionsOf(topics: readonly Batch['topic'][]): Execution[];
  /** A script for each call on a file below a changed function. */
  failedCalls(): Script[];
  groups(): Groups;
}

export interface Batch {
  /** The row of the manual's table. */
  readonly topic:
    | 'requests'
    | 'callers'
    | 'faults'
    | 'states'
    | 'settings'
    | 'versions'
    | 'tools'
    | 'errors'
    | 'change';
  /** What a report calls it if it is left out. */
  readonly title: string;
  /** The topics from whose results it makes its scripts. */
  readonly needs?: readonly Batch['topic'][];
  /** Its clusters have several members. That costs several times as much, so it comes later. */
  readonly hasPeers?: boolean;
  /** The search for holds takes its actions from such batches. */
  readonly plansHolds?: boolean;
  /** Its scripts execute the change, whatever that is, so it comes as soon as it can. */
  readonly isAimed?: boolean;
  /** It repeats the actions of others, so only what the checks find is new. They see more than a comparison, such as hashes. */
  readonly isJudged?: boolean;
  /** The probe cannot see whether it executes the change, because that is in a tool. */
  readonly hasChangedTool?: () => boolean;
  /**
   * Which scripts the baseline gets too. Absent: those in which anything executes the change, also the start of a member. `own`: only
   * those whose own actions do, because other batches have the same start and past. `all`: texts can change without any function.
   */
  readonly compares?: 'own' | 'all' | undefined;
  scripts(earlier: Earlier): Script[];
}

export interface Batches {
  readonly all: readonly Batch[];
  /** What cannot be tried with these files. */
  readonly lacks: readonly string[];
}

const TOOLS = ['etcdctl', 'etcdutl'] as const;
/** So many batches share the procedures, and so many the errors. */
const SLICE_COUNT = 3;

const slices = (batch: Batch): Batch[] =>
  Array.from({length: SLICE_COUNT}, (_, slice) => ({
    ...batch,
    scripts: (earlier) => batch.scripts(earlier).filter((_script, at) => at % SLICE_COUNT === slice),
  }));

const toolOf = ({build}: Side, name: string): string => join(dirname(locateBuild(build)), name);

function hasOtherCode(path: string, baseline: string): boolean {
  if (sha256Of(path) === sha256Of(baseline)) return false;
  const [after, before] = [tableOf(path), tableOf(baseline)];
  return before === undefined || after === undefined || changedFunctions(before, after).edited.length > 0;
}

function requestBatches(path: string): Batch[] {
  const forms = bySubject(allForms());
  return [
    ...[...bySubject([...allForms(), ...allPairs()])].map(
      ([subject, actions]): Batch => ({
        topic: 'requests',
        title: `requests about ${subject}`,
        compares: 'own',
        plansHolds: true,
        scripts: () => scriptsOfEach(actions),
      }),
    ),
    {
      topic: 'callers',
      title: 'callers',
      plansHolds: true,
      scripts: () => [...forms.values()].flatMap(scriptsOfCallers),
    },
    {topic: 'callers', title: 'tokens', scripts: scriptsOfTokens},
    {topic: 'requests', title: 'HTTP routes', compares: 'own', scripts: scriptsOfRoutes},
    {topic: 'requests', title: 'the JSON gateway', scripts: () => scriptsOfGateway(gatewayRoutesOf(path))},
  ];
}

function eventBatches(catalog: Catalog): Batch[] {
  const common = {topic: 'faults', plansHolds: true} as const;
  return [
    ...[ONE, THREE].map(
      (site): Batch => ({
        ...common,
        title: 'faults',
        compares: 'own',
        hasPeers: site === THREE,
        scripts: () => scriptsOfFaults(site, catalog),
      }),
    ),
    ...slices({
      ...common,
      title: "an operator's procedures",
      hasPeers: true,
      scripts: () => scriptsOfProcedures(catalog),
    }),
    {topic: 'faults', title: 'recoveries', hasPeers: true, scripts: () => scriptsOfRecoveries(catalog)},
  ];
}

function settingBatches({build, release}: Side, catalog: Catalog, hasEtcdctl: boolean): Batch[] {
  const topic = 'settings';
  const starts = CHANNELS.map(
    (channel): Batch => ({
      topic,
      title: `flags ${channel}`,
      compares: channel === 'on the command line' ? 'all' : undefined,
      scripts: () => [
        ...(channel === 'on the command line' ? [scriptOfHelp()] : []),
        ...[[], ...groupsOfFlags(flagsInHelp(build))].map((options) => scriptOfStart({options, channel, release})),
      ],
    }),
  );
  const withRequests = [ONE, THREE].map(
    (site): Batch => ({
      topic,
      title: 'requests with other settings',
      hasPeers: site === THREE,
      plansHolds: true,
      scripts: ({groups}) =>
        [...groups().together, ...(site === ONE ? groups().alone : [])].flatMap((setting) =>
          scriptsOfSetting(site, setting, catalog),
        ),
    }),
  );
  return [
    ...starts,
    {topic, title: 'TLS', scripts: () => scriptsOfTls(release, flagsInHelp(build), hasEtcdctl)},
    ...withRequests,
  ];
}

function toolBatches({build, baseline = build, change}: Subject, tools: readonly Tool['program'][]): Batch[] {
  const helpOf = (path: string, name: string, words: readonly string[]): string =>
    supervisedOutput(path, [name, ...words, '--help']);
  const mayChangeProxy =
    change?.diff?.lines.some((line) => isOutsideMembers(line.file) || line.file.includes('client/')) !== false;
  const proxy = ['grpc-proxy', 'start'];
  const ofTools = tools.map((program): Batch => {
    const path = toolOf(build, program);
    let hasChanged: boolean | undefined;
    const hasChangedTool = (): boolean => (hasChanged ??= hasOtherCode(path, toolOf(baseline, program)));
    const scripts = (): Script[] => {
      const subcommands = subcommandsOf((words) => helpOf(path, program, words));
      return [
        scriptOfTool(
          {program, subcommands, hasChanged: hasChangedTool()},
          minorBefore(build.release),
          tools.includes('etcdctl'),
        ),
      ];
    };
    return {topic: 'tools', title: program, hasChangedTool, scripts};
  });
  const scripts = (): Script[] =>
    scriptsOfProxy(mayChangeProxy ? subcommandIn(helpOf(locateBuild(build.build), 'etcd', proxy), proxy).flags : []);
  return [
    ...ofTools,
    {topic: 'tools', title: 'grpc-proxy', scripts},
    {
      topic: 'tools',
      title: 'etcd gateway',
      scripts: () => (mayChangeProxy ? [scriptThrough({program: 'gateway'})] : []),
    },
    ...(hasDrivers(build, baseline) ? [clientBatch(build, baseline)] : []),
  ];
}

const hasDrivers = (...sides: readonly Side[]): boolean => sides.every(({build}) => build.driver !== undefined);

/** What a change of the server does to these requests shows in other batches. */
function clientBatch({build}: Side, baseline: Side): Batch {
  let hasChanged: boolean | undefined;
  const hasChangedTool = (): boolean =>
    (hasChanged ??= hasOtherCode(locateDriver(build), locateDriver(baseline.build)));
  const makers = [scriptThrough, scriptWithUsers, scriptWithoutQuorum];
  const scripts = (): Script[] => (hasChangedTool() ? makers.map((make) => make({program: 'clientv3'})) : []);
  return {topic: 'tools', title: 'clientv3', hasChangedTool, scripts};
}

/** `canMix`: members of both builds can be in one cluster. */
function changeBatches({build, change}: Subject, catalog: Catalog, canMix: boolean): Batch[] {
  const {changed = [], diff, newSettings = []} = change ?? {};
  if (changed.length === 0) return [];
  const common = {topic: 'change', isAimed: true, needs: ['requests']} as const;
  const lines = diff?.lines.map(nameOfLine) ?? [];
  const mixtures = ({executionsOf}: Earlier): Script[] => {
    const executions = executionsOf(['requests']);
    const reached = new Set(executions.flatMap(({names}) => names));
    return scriptsOfMixtures(executions, lines.length > 0 && lines.every((line) => reached.has(line)));
  };
  const options = (newSettings.length === 0 ? [] : optionsOf(build.build, new Set())).filter(({of, name}) =>
    newSettings.includes(of === 'flag' ? `--${name}` : name),
  );
  const mixed: Batch = {
    ...common,
    title: MIXED_CLUSTER,
    hasPeers: true,
    isJudged: true,
    scripts: ({executionsOf}) => scriptsOfMixedCluster(executionsOf(['requests'])),
  };
  return [
    {...common, title: 'requests with mixed fields', compares: 'own', scripts: mixtures},
    ...options.map(
      (option): Batch => ({
        ...common,
        title: `requests with ${nameOfSetting([option])}`,
        plansHolds: true,
        scripts: ({executionsOf}) => scriptsOfNewOption(option, executionsOf(['requests', 'faults']), catalog),
      }),
    ),
    ...(canMix && change?.sparesMembers !== true ? [mixed] : []),
  ];
}

/** Throws InputError. */
export function batchesOf(subject: Subject): Batches {
  const {build, baseline = build, others = {}} = subject;
  const catalog = new Catalog([build, baseline]);
  const tools = TOOLS.filter((name) => [build, baseline].every((side) => sha256Of(toolOf(side, name)) !== undefined));
  // Members cannot go back to an older minor without a downgrade job.
  const isOneMinor = minorBefore(build.release) === minorBefore(baseline.release);
  const versions = OTHER_BINARIES.filter((name) => (name === 'baseline' ? isOneMinor : others[name] !== undefined));
  const all: Batch[] = [
    ...requestBatches(locateBuild(build.build)),
    ...STATES.map(
      (state): Batch => ({
        topic: 'states',
        needs: ['requests', 'callers'],
        title: `requests with ${state.name}`,
        hasPeers: state.site.memberCount > 1,
        compares: state.site === THREE && state.setup === undefined ? undefined : 'own',
        plansHolds: state.setup === undefined && state.site.memberCount === THREE.memberCount,
        scripts: (earlier) => scriptsOfState(state, earlier.reachingRequests(), earlier.reachingKindsOfCallers()),
      }),
    ),
    ...settingBatches(build, catalog, tools.includes('etcdctl')),
    ...eventBatches(catalog),
    ...versions.map(
      (name): Batch => ({
        topic: 'versions',
        title: `a change of version with the ${name}`,
        hasPeers: true,
        scripts: () => scriptsOfVersions(name),
      }),
    ),
    ...toolBatches(subject, tools),
    ...changeBatches(subject, catalog, isOneMinor),
  ];
  all.sort((a, b) => Number(a.hasPeers === true) - Number(b.hasPeers === true));
  all.push(
    ...slices({
      topic: 'errors',
      title: 'errors of files',
      needs: ['requests', 'faults'],
      scripts: (earlier) => earlier.failedCalls(),
    }),
  );
  const lacks = [
    ...TOOLS.filter((name) => !tools.includes(name)),
    ...OTHER_BINARIES.slice(1)
      .filter((name) => others[name] === undefined)
      .map((name) => `the ${name}`),
  ];
  return {all: nearestFirst(all, aimOf(subject.change)), lacks};
}
