// deployment/on-binaries/member-settings.ts: the user's settings for one member on one release of a route.
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {flagsWith} from '../../server-core/release/flag-forms.ts';
import type {MemberConfig} from '../config/member-config.ts';
import {changesOnRoute, flagsOfConfigs} from '../config/on-route.ts';
import {formsInUse, type UserFlags} from '../steps/flags.ts';
import type {Upgrade} from '../steps/upgrade.ts';
import {type Written, withValues} from './written-settings.ts';

/** An upgrade with the configurations of its members. */
export interface Configured extends Upgrade {
  readonly configs: readonly MemberConfig[];
  /** The members start this release with the configuration of the one before. */
  readonly unchangedOn?: string | undefined;
}

/** Paths and services of the user's machines, logs, and what would end the cluster. */
const NOT_GIVEN =
  /-(?:dir|urls|address)$|^log-|^logger$|log-rotation|tracing|discovery|^proxy|mlock|^(?:config-file|host-whitelist|force-new-cluster)$/;

export const isGivenToBinaries = (name: string): boolean => !NOT_GIVEN.test(name);

export const ownConfigOf = (
  {name, addresses}: MemberData,
  configs: readonly MemberConfig[],
): MemberConfig | undefined =>
  configs.find(({settings}) =>
    settings.some((one) => one.name === 'initial-advertise-peer-urls' && addresses.peerUrls.includes(one.value)),
  ) ?? configs.find((config) => config.name === name);

export function settingsOf(upgrade: Configured, config: MemberConfig | undefined, release: string): Written[] {
  const {route, now, flags, configs, keepsFlags, unchangedOn} = upgrade;
  const all = route.map(({release}) => release);
  const inUse = (some: UserFlags): UserFlags => flagsWith(formsInUse(release, some, keepsFlags ? all[0] : release));
  const releases = all.slice(Math.max(0, all.indexOf(now ?? '')));
  const count = releases.indexOf(release) + (release === unchangedOn ? 0 : 1);
  // The files do not show what the cluster had on earlier releases.
  if (config === undefined || count === 0 || keepsFlags) return withValues([], inUse(flags), release);
  const changes = changesOnRoute(config, releases.slice(0, count));
  // Nor do they contain a change that the operator makes by hand.
  if (changes.some(({byHand}) => byHand.length > 0)) return withValues([], inUse(flags), release);
  const {settings} = changes.at(-1)?.config ?? config;
  const ofFiles = flagsOfConfigs(configs, releases).flags;
  const typed = Object.entries(flags).filter(([name, text]) => !name.includes(':') && ofFiles[name] !== text);
  const known = settings.filter(({isUnknown, name}) => isUnknown !== true || name.endsWith('-file'));
  return withValues(known, inUse(Object.fromEntries(typed)), release);
}

/** In an assignment, a YAML object, or a list of Kubernetes. */
const GO_DEBUG = /\bGODEBUG["']?(?:=|:\s*|,?\s+"?value"?:\s*)["']?([\w=,]+)/g;

/** The switches of GODEBUG that decide which certificates and ciphers Go accepts. Others could disturb the supervisor. */
export function goDebugOf(config: MemberConfig | undefined): string {
  const texts = (config?.files ?? []).map(({text}) => text.replace(/(?:^|\s)#.*|^\s*;.*/gm, ''));
  const [, value = ''] = texts.flatMap((text) => [...text.matchAll(GO_DEBUG)]).at(-1) ?? [];
  return value
    .split(',')
    .filter((one) => /^(?:x509|tls|rsa)\w+=\d+$/.test(one))
    .join();
}
