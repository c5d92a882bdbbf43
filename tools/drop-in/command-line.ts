// tools/drop-in/command-line.ts: etcd's arguments, environment variables and configuration file as the configuration of one member.
import {readFileSync} from 'node:fs';
import {resolve} from 'node:path';
import {parse} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {withDiscovery} from '../../cluster/members/discovery-flag.ts';
import {configOfFlags} from '../../cluster/setup/start-flags.ts';
import {isOfPorts} from '../../commands/serve/session/member-ports.ts';
import {FlagRefusal} from '../../server-core/release/flag-refusal.ts';
import {flagNamed, hasFlagNamed} from '../../server-core/release/flags.ts';
import type {InitialMember, ServerConfigInput} from '../../server-core/server/config.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {qualifyFlags} from '../../server-core/server/qualify-flags.ts';

const CLIENT_URL = 'http://localhost:2379';
const PEER_URL = 'http://localhost:2380';
const DEFAULTS: Flags = {
  name: 'default',
  'listen-client-urls': CLIENT_URL,
  'advertise-client-urls': CLIENT_URL,
  'listen-peer-urls': PEER_URL,
  'initial-advertise-peer-urls': PEER_URL,
  // The default takes real seconds, and changes no answer.
  'bcrypt-cost': '4',
};

/** Flags that become options here. */
const OF_PLACE =
  /^(config-file|data-dir|listen-(client|peer)-urls|.*advertise-.*|initial-cluster(-state)?|force-new-cluster)$/;

/** All flags by name. Throws FlagRefusal. */
export function readCommandLine(release: string, given: readonly string[], variables: NodeJS.ProcessEnv): Flags {
  const args = [...given];
  let flags: Record<string, string> = {};
  for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
    const [, name, text] = /^--?([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (name === undefined) throw new FlagRefusal(`"${arg}" is not a valid flag`);
    if (!hasFlagNamed(release, name)) throw new FlagRefusal(`flag provided but not defined: -${name}`);
    flags[name] = text ?? (flagNamed(name)?.kind === 'bool' ? 'true' : (args.shift() ?? ''));
  }
  for (const [variable, text] of Object.entries(variables)) {
    const name = /^ETCD_(.*)/.exec(variable)?.[1]?.toLowerCase().replaceAll('_', '-') ?? '';
    if (text && hasFlagNamed(release, name)) flags[name] ??= text;
  }
  const path = flags['config-file'];
  if (path !== undefined) flags = flagsInFile(release, path);
  const defaults = Object.entries(DEFAULTS).filter(([name]) => hasFlagNamed(release, name));
  return {...Object.fromEntries(defaults), ...flags};
}

/** Sections, such as those for TLS, are not read. */
function flagsInFile(release: string, path: string): Record<string, string> {
  const entries = Object.entries(parse(readFileSync(path, 'utf8')) ?? {});
  const plain = entries.filter(([name, value]) => typeof value !== 'object' && hasFlagNamed(release, name));
  return Object.fromEntries(plain.map(([name, value]) => [name, String(value)]));
}

export const listIn = (text = ''): string[] => text.split(',').filter((one) => one !== '');

/** `ignored`: why each flag that has no effect here has none. Throws InputError. */
export function memberOf(release: string, all: Flags): {config: ServerConfigInput; ignored: string[]} {
  const {name = ''} = all;
  const peerUrls = listIn(all['initial-advertise-peer-urls']);
  const start = {initialCluster: [], initialClusterState: 'new', forceNewCluster: false} as const;
  const {discovery, flags: rest} = withDiscovery({release, flags: all, ...start}, name, '');
  const flags: Record<string, string> = {};
  const ignored: string[] = [];
  for (const [flag, text] of Object.entries(rest).filter(([key]) => !OF_PLACE.test(key))) {
    const reason = whyNotSimulated(release, {[flag]: text});
    if (reason === undefined) flags[flag] = text;
    else if (!isOfPorts(flag) && !flag.startsWith('discovery-')) ignored.push(reason);
  }
  const keyPaths = [...(all['auth-token'] ?? '').matchAll(/-key=([^,]+)/g)].map(([, path = '']) => path);
  const config: ServerConfigInput = {
    name,
    ...configOfFlags(release, flags),
    release,
    dataDir: resolve(all['data-dir'] ?? `${name}.etcd`),
    clientUrls: listIn(all['advertise-client-urls']),
    initialCluster: all['initial-cluster'] ? membersIn(all['initial-cluster']) : [{name, peerUrls}],
    initialClusterState: all['initial-cluster-state'] === 'existing' ? 'existing' : 'new',
    forceNewCluster: all['force-new-cluster'] === 'true',
    authKeys: new Map(keyPaths.map((path) => [path, new Uint8Array(readFileSync(path))])),
    discovery,
  };
  return {config, ignored};
}

function whyNotSimulated(release: string, flags: Flags): string | undefined {
  try {
    qualifyFlags(release, configOfFlags(release, flags).flags ?? {});
    return undefined;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.message;
  }
}

function membersIn(text: string): InitialMember[] {
  const pairs = listIn(text).map((pair) => pair.split('='));
  const names = new Set(pairs.map(([name = '']) => name));
  return [...names].map((name) => ({name, peerUrls: pairs.filter(([one]) => one === name).map(([, url = '']) => url)}));
}
