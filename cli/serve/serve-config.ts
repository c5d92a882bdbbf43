// cli/serve/serve-config.ts: `etcdsim serve --config`: the release and the flags of a served cluster from the configuration of a real member.
import {accessSync, constants} from 'node:fs';
import {ALWAYS_GIVEN} from '../../cluster/setup/environment.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {decisiveFlags, uncheckedFlags} from '../../deployment/steps/flags.ts';
import {flagsWith, formsOf} from '../../server-core/release/flag-forms.ts';
import {isNewerThanTables, modelOf, newestOf} from '../../server-core/release/released.ts';
import {LISTENER_FLAGS} from '../../server-core/server/listeners.ts';
import {configsGiven, flagsGiven} from '../upgrade/upgrade-config.ts';
import {anyReleaseNamed, withExactReleases} from '../upgrade/upgrade-releases.ts';

interface Configured {
  /** Undefined: no image names one. */
  readonly release: string | undefined;
  readonly flags: UserFlags;
  readonly notes: readonly string[];
}

/** They say how a real member finds its cluster, and where its files and certificates are. */
const OF_ITS_PLACE = /discovery|cert|key-file|ca-file|crl|auto-tls|^(force-new-cluster|wal-dir|log-outputs?)$/;
const EXTRA_LISTENERS = [LISTENER_FLAGS.http, LISTENER_FLAGS.metrics];

/** `wanted`: the release that another option gives. Throws InputError. */
export function configuredBy(paths: readonly string[], wanted: string | undefined): Configured {
  const configs = configsGiven({config: paths});
  const known =
    wanted === undefined ? withExactReleases<{from?: string}>({}, configs) : {given: {from: wanted}, notes: []};
  const named = known.given.from === undefined ? undefined : anyReleaseNamed(known.given.from, '--config', 'v2-and-v3');
  const isReplaced = wanted === undefined && named !== undefined && isNewerThanTables(named);
  const release = isReplaced ? modelOf(named) : named;
  const running = release ?? newestOf();
  const {flags} = flagsGiven({}, configs, [running]);
  const isKept = (name: string, text: string): boolean =>
    ![...ALWAYS_GIVEN, ...EXTRA_LISTENERS].includes(name) &&
    !OF_ITS_PLACE.test(name) &&
    uncheckedFlags(running, {[name]: text}).length === 0;
  const kept = flagsWith(formsOf(flags).filter(({name, text}) => isKept(name, text)));
  // The served cluster has its own addresses, so only the existence of these listeners is kept.
  const listeners = EXTRA_LISTENERS.filter((name) => flags[name]).map((name) => [name, 'http://127.0.0.1:0']);
  const decisive = decisiveFlags(running, flags);
  const tls = tlsOf(configs);
  const notes = [
    ...known.notes,
    ...(isReplaced ? [`This etcdsim does not know ${named} of your image, and simulates ${release} instead.`] : []),
    ...(decisive.length === 0 ? [] : [`Not simulated, and omitted from your configuration: ${decisive.join(', ')}.`]),
    ...tls.notes,
    ...new Set(configs.flatMap(({unread}) => unread.map(({what}) => `Not read from your configuration: ${what}.`))),
  ];
  return {release, flags: {...kept, ...Object.fromEntries(listeners), ...tls.flags}, notes};
}

/** The certificates of the first member are those of all. */
function tlsOf([first]: readonly MemberConfig[]): Pick<Configured, 'flags' | 'notes'> {
  const {certFile, keyFile, caFile} = first?.tls ?? {};
  if (first === undefined || certFile === undefined || keyFile === undefined) return {flags: {}, notes: []};
  const missing = [certFile, keyFile, caFile].find((path) => path !== undefined && !isReadable(path));
  if (missing !== undefined)
    return {flags: {}, notes: [`TLS of your configuration is omitted, because ${missing} cannot be read.`]};
  const auth = first.settings.findLast(({name}) => name === 'client-cert-auth')?.value;
  const flags = {
    'cert-file': certFile,
    'key-file': keyFile,
    ...(caFile === undefined ? {} : {'trusted-ca-file': caFile}),
    ...(auth === undefined ? {} : {'client-cert-auth': auth}),
  };
  return {flags, notes: []};
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
