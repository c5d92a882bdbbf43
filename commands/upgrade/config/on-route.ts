// commands/upgrade/config/on-route.ts: the members' configurations on the way of an upgrade: the flags of the simulation, and what they add to the answer.
import {groupBy} from '../../../base/group-by.ts';
import {InputError} from '../../../base/input-error.ts';
import {nearestNames} from '../../../base/nearest.ts';
import {flagNamed, flagsOf} from '../../../server-core/release/flags.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {mergeFacts} from '../cluster-facts.ts';
import type {UserFlags} from '../flags.ts';
import {stagesFrom} from '../route.ts';
import type {ChangedConfig, ConfigProblem, SettingChange} from './changed-config.ts';
import {changedConfig} from './changed-config.ts';
import type {MemberConfig} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {problemsOfDiffs, problemsOfUrls, problemsOfUses, restartProblemsOf} from './restart-problems.ts';
import {readingOf, usesFile} from './rules.ts';

/** One change for each release after the first. */
export function changesOnRoute(config: MemberConfig, releases: readonly string[]): ChangedConfig[] {
  const changes: ChangedConfig[] = [];
  for (const [i, to] of releases.slice(1).entries())
    changes.push(changedConfig(changes.at(-1)?.config ?? config, {from: releases[i] ?? to, to}));
  return changes;
}

/** Throws InputError if no member of that release runs with this configuration. */
function requireStart({settings}: MemberConfig, release: string): UserFlags {
  const {flags, remarks} = readingOf(settings, release);
  const proxy = settings.findLast(({name}) => name === 'proxy');
  if (proxy !== undefined && (flags['proxy'] ?? 'off') !== 'off')
    throw new InputError(`${placeOf(proxy)}: the process is a proxy and no member; give the configuration of a member`);
  const rejected = remarks.find(({effect}) => effect === 'rejected');
  if (rejected === undefined) return flags;
  const {setting, message} = rejected;
  const solution =
    flagNamed(setting.name) === undefined
      ? `the nearest flag is --${nearestNames(setting.name, flagsOf(release)).join()}`
      : 'correct it, or give the release that the members run with --from';
  throw new InputError(
    `${placeOf(setting)}: etcd ${release} does not start with ${setting.written}: ${message}; ${solution}`,
  );
}

export interface ConfigFlags {
  /** What the first release takes. What only a later one takes is limited to its minor: `3.6:max-learners`. */
  readonly flags: UserFlags;
  /** Those that are on a command line, and end a member whose release does not have them. */
  readonly commandLine: UserFlags;
}

/** All simulated members have the same flags: of two values, the one of the first configuration. `releases` begins with the present one. */
export function flagsOfConfigs(configs: readonly MemberConfig[], releases: readonly string[]): ConfigFlags {
  const [now = ''] = releases;
  const flags: Record<string, string> = {};
  const commandLine: Record<string, string> = {};
  for (const config of [...configs].reverse()) {
    const own = requireStart(config, now);
    Object.assign(flags, own);
    for (const {name, source} of usesFile(config.settings) ? [] : config.settings)
      if (source === 'flag' && own[name] !== undefined) commandLine[name] = own[name];
    const later = new Set<string>();
    for (const {to, awakened, config: changed} of changesOnRoute(config, releases)) {
      for (const {name} of awakened) later.add(name);
      for (const [name, value] of Object.entries(readingOf(changed.settings, to).flags))
        if (later.has(name)) flags[`${minorOf(to)}:${name}`] = value;
    }
  }
  return {flags, commandLine};
}

/** The answer with the configurations. A lost protection makes it NOT SAFE IF, because no run can show that it is missed. What was not read, and an image that is not published, make it UNDECIDED at best. */
export function withConfigs(answer: UpgradeAnswer, configs: readonly MemberConfig[]): UpgradeAnswer {
  if (configs.length === 0) return answer;
  const {upgrade, recommended, problems} = answer;
  const releases = stagesFrom(recommended ?? upgrade.route, upgrade.now).map(({release}) => release);
  const configChanges = configs.flatMap((config) => changesOnRoute(config, releases));
  const isShown = ({setting}: SettingChange, to: string): boolean =>
    setting.source === 'flag' &&
    problems.some(
      ({flags}) =>
        flags !== undefined &&
        minorOf(flags.release) === minorOf(to) &&
        [...flags.removed, ...flags.replaced].some((one) => one.split('=')[0] === setting.written),
    );
  const configProblems = configChanges.flatMap(({to, rejected, warned, ignored}) =>
    [
      ...rejected.filter((one) => !isShown(one, to)),
      ...[...warned, ...ignored].filter(({loses}) => loses !== undefined),
    ].map((change): ConfigProblem => ({...change, release: to})),
  );
  const ofFiles = groupBy(
    [
      ...configChanges.flatMap(({image}) => image.problems),
      ...restartProblemsOf(configs, upgrade.flags, upgrade.size?.counts),
    ],
    ({what}) => what,
  );
  const restartProblems = [
    ...[...ofFiles.values()].flatMap((same) => same.slice(0, 1)),
    ...problemsOfUrls(configs, releases),
    ...problemsOfDiffs(configChanges.flatMap(({harmed}) => harmed)),
    ...problemsOfUses(upgrade.flags, releases, answer.facts?.v2KeyCount !== undefined),
    ...(answer.restartProblems ?? []),
  ];
  const isFatal =
    answer.safety === 'not-safe' ||
    configProblems.some(({effect}) => effect === 'rejected') ||
    restartProblems.some(({condition}) => condition === undefined);
  const quotaBytes = Number(upgrade.flags['quota-backend-bytes']);
  const facts = mergeFacts(answer.facts, {
    sources: ['config'],
    ...(quotaBytes > 0 ? {quotaBytes} : {}),
    cannotShow: configs.some(({release}) => release !== undefined) ? [] : ['release'],
  });
  const unread = [...configs, ...configChanges.map(({image}) => image)]
    .flatMap(({unread}) => unread)
    .filter(({flag = ''}) => !(flag in upgrade.flags));
  const isOpen = unread.length > 0 || configChanges.some(({image}) => image.unpublished !== undefined);
  const known = isOpen && answer.safety === 'no-problem-found' ? 'undecided' : answer.safety;
  const safety = configProblems.length + restartProblems.length === 0 ? known : isFatal ? 'not-safe' : 'not-safe-if';
  return {...answer, safety, facts, configs, configChanges, configProblems, restartProblems, unreadSettings: unread};
}
