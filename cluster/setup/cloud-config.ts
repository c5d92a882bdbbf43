// cluster/setup/cloud-config.ts: the flags of a member as Container Linux had them: the section `coreos.etcd2` of a cloud-config document. coreos-cloudinit
// wrote each key as a variable of the service etcd2: `heartbeat-interval: 250` is ETCD_HEARTBEAT_INTERVAL=250.
// Source: https://github.com/coreos/coreos-cloudinit/blob/master/config/etcd2.go, Documentation/cloud-config.md.

import {InputError} from '../../base/input-error.ts';
import {nearestNames} from '../../base/nearest.ts';
import {parseYaml} from '../../base/parse-yaml.ts';
import {flagNamed, flagsOf} from '../../server-core/release/flags.ts';
import {ALWAYS_GIVEN} from './environment.ts';

type Flags = Readonly<Record<string, string>>;

/** The flag that holds a document; etcd has none of that name. */
const CLOUD_CONFIG = 'cloud-config';
/** The first line of every document, or coreos-cloudinit takes it for a script. */
const HEADER = '#cloud-config';
/** The newest release that coreos-cloudinit started. */
const LAST_RELEASE = '2.3.8';

/**
 * Replaces the flag `cloud-config`, also `m2:cloud-config`, by the flags in its document. Others take precedence, as a command line does over
 * variables. Names and addresses are those of the simulated or real machine. Throws InputError.
 */
export function withCloudConfig(flags: Flags): Flags {
  const documents = Object.entries(flags).filter(([key]) => nameIn(key) === CLOUD_CONFIG);
  if (documents.length === 0) return flags;
  const read = documents.flatMap(([key, text]) => {
    const scope = key.slice(0, -CLOUD_CONFIG.length);
    return Object.entries(flagsIn(text)).map(([name, value]) => [scope + name, value] as const);
  });
  const others = Object.entries(flags).filter(([key]) => nameIn(key) !== CLOUD_CONFIG);
  return Object.fromEntries([...read, ...others]);
}

const nameIn = (key: string): string => key.slice(key.lastIndexOf(':') + 1);

function flagsIn(text: string): Flags {
  const problem = (what: string): InputError => new InputError(`${CLOUD_CONFIG}: ${what}`);
  if (text.split('\n', 1)[0]?.trim() !== HEADER) throw problem(`the first line must be ${HEADER}`);
  const document = parseYaml(text, CLOUD_CONFIG);
  const {coreos} = (document ?? {}) as {readonly coreos?: {readonly etcd2?: unknown}};
  const section = coreos?.etcd2;
  if (typeof section !== 'object' || section === null || Array.isArray(section))
    throw problem('has no section coreos.etcd2 with the flags of the member');
  const flags = Object.entries(section).map(([key, value]) => {
    const name = key.replaceAll('_', '-');
    if (flagNamed(name) === undefined)
      throw problem(
        `coreos.etcd2.${key}: etcd has no such flag; the nearest is ${nearestNames(name, flagsOf(LAST_RELEASE)).join()}`,
      );
    if (typeof value === 'object') throw problem(`coreos.etcd2.${key}: takes a string, a number, true or false`);
    return [name, String(value)] as const;
  });
  return Object.fromEntries(flags.filter(([name]) => !ALWAYS_GIVEN.includes(name)));
}
