// deployment/config/on-route.ts: the members' configurations on the way of an upgrade, and the flags of the simulation.
import {InputError} from '../../base/input-error.ts';
import {nearestNames} from '../../base/nearest.ts';
import {flagNamed, flagsOf} from '../../server-core/release/flags.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {UserFlags} from '../steps/flags.ts';
import type {ChangedConfig} from './changed-config.ts';
import {changedConfig} from './changed-config.ts';
import type {MemberConfig} from './member-config.ts';
import {placeOf} from './member-config.ts';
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
