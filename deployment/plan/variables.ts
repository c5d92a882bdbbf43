// deployment/plan/variables.ts: the variables that the steps read, and which of them the operator can set.
import {posix} from 'node:path';
import {filled} from '../../reports/wrap.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {MemberConfig} from '../config/member-config.ts';
import {SHELL_WIDTH, word, wordOr} from './lines.ts';
import type {Manager, Site} from './site.ts';
import {ownerOf, siteOf} from './site-of.ts';

/** By name: a word of the shell, a placeholder, or the words of an array. */
export type Variables = Readonly<Record<string, string | readonly string[]>>;

/** The user's text cannot look like one, because `word` puts it in quotes. */
export const isPlaceholder = (value: Variables[string]): value is string =>
  typeof value === 'string' && /<[A-Z-]+>$/.test(value);

/** What the operator can give or correct. The script remembers it. */
export const MEANINGS: Readonly<Record<string, string>> = {
  client: 'the client URL of this member',
  peer: 'the peer URLs of this member',
  dir: 'its data directory on this machine',
  wal: 'the folder of its --wal-dir on this machine',
  owner: 'the user who runs etcd',
  unit: 'its unit of systemd',
  compose_file: 'the path of the Compose file on this machine',
  service: 'its service in the Compose file',
  container: 'the name of its container',
  pod: 'the name of its pod',
  namespace: 'the namespace of the StatefulSet',
  all: 'the client URL of each member, with commas',
  http: 'the URLs of --listen-client-http-urls that this machine can reach, with commas',
  backup: 'the file of the backup, if you have one of your own',
  saved_keys: 'the file with the saved keys',
  reached: 'the step that the command next has reached on the machine before',
  new_name: 'the name of the new member',
  new_peer: 'the peer URL of the new member',
  new_client: 'the client URL of the new member',
  ETCDCTL_CACERT: 'the file with the CA of the members',
  ETCDCTL_CERT: 'the file with a certificate for clients',
  ETCDCTL_KEY: 'the file with the key of that certificate',
};

/** What a STOP can ask for, with the defaults. The script does not remember it. */
export const CONSENTS: Variables = {
  downtime: 'no',
  discard_writes: 'no',
  other_cluster: 'no',
  without_backup: 'no',
  alarm: 'stops',
  sure: "''",
  settings: 'unknown',
  v2_keys: 'save',
  cluster_version: 'unknown',
  images: 'named',
  order: 'leader-last',
  failed: 'stops',
};

export function assignmentLines(variables: Variables): string[] {
  const entries = Object.entries(variables);
  const exported = entries.filter(([name]) => name.startsWith('ETCDCTL_'));
  const words = entries
    .filter((entry) => !exported.includes(entry))
    .flatMap(([name, value]) => (typeof value === 'string' ? `${name}=${value}` : [`${name}=(`, ...value, ')']));
  return [...filled(words, SHELL_WIDTH), ...exported.map(([name, value]) => `export ${name}=${value}`)];
}

/** `release`: that of etcdctl. */
export function clientVariables({tls}: Site, release: string): Variables {
  const {ca, client} = typeof tls === 'object' ? tls : {};
  return {
    ...(!isSince(release, '3.4.0') && {ETCDCTL_API: '3'}),
    ...(typeof tls === 'object' && {ETCDCTL_CACERT: wordOr(ca, 'CA-FILE')}),
    ...(client && {ETCDCTL_CERT: wordOr(client.cert, 'CERT-FILE'), ETCDCTL_KEY: wordOr(client.key, 'KEY-FILE')}),
  };
}

export const podNumberOf = ({name}: {readonly name: string}): string | undefined => /-(\d+)$/.exec(name)?.[1];

/** Undefined: the variables are for any member, and the members have different units. */
function unitOf(unit: string, name: string, configs: readonly MemberConfig[]): string | undefined {
  const units = configs.map(factsOf).flatMap(({manager}) => (manager.kind === 'systemd' ? manager.unit : []));
  return name === '' && new Set(units).size > 1 ? undefined : unit;
}

/** `own`: the manager as the files of this member show it. */
function managerVariables({manager, configs}: Site, own: Manager | undefined, name: string): Variables {
  const onlyPod = configs.length === 1 && configs[0]?.replicas === 1 ? '0' : undefined;
  switch (manager.kind) {
    case 'systemd':
      return {unit: wordOr(unitOf(own?.kind === 'systemd' ? own.unit : manager.unit, name, configs), 'UNIT')};
    case 'compose':
      return {
        compose_file: wordOr(manager.file, 'COMPOSE-FILE'),
        service: wordOr(own?.kind === 'compose' && own.services.length === 1 ? own.services[0] : undefined, 'SERVICE'),
      };
    case 'container':
      return {container: wordOr(own?.kind === 'container' ? own.name : undefined, 'CONTAINER')};
    case 'stateful-set':
      return {pod: `${word(manager.name)}-${podNumberOf({name}) ?? onlyPod ?? '<NUMBER>'}`, namespace: '<NAMESPACE>'};
    default:
      return {};
  }
}

/** What the files show about a machine. A `Site` has what is the same on all. */
export type MachineFacts = Pick<Site, 'manager' | 'dataDir' | 'wal' | 'configs'>;

export const factsOf = (config: MemberConfig): MachineFacts => ({
  ...siteOf({upgrade: {flags: {}}, configs: [config]}),
  dataDir: config.dataDir,
  wal: {dir: config.walDir},
});

/** Empty unless all files name the same one. */
export function ownerIn(configs: readonly MemberConfig[]): string {
  const [owner = '', ...others] = new Set(configs.map(ownerOf));
  return others.length === 0 ? owner : '';
}

/** Only Compose says where a relative path is on the host: next to its file, which the steps also name from their folder. */
function folderWord(path: string | undefined, {manager}: Site, placeholder: string): string {
  const file = manager.kind === 'compose' ? manager.file : undefined;
  const isNextToFile = file !== undefined && path !== undefined && !/^[/~$]/.test(path);
  const whole = (isNextToFile ? posix.join(posix.dirname(file), path) : path)?.replace(/(?<=.)\/+$/, '');
  if (whole?.startsWith('/') === true) return word(whole);
  return isNextToFile && whole !== undefined ? `"$PWD"/${word(whole)}` : `<${placeholder}>`;
}

export const machineVariables = (site: Site, facts: MachineFacts | undefined, name = ''): Variables => ({
  dir: folderWord(facts?.dataDir, site, 'DATA-DIR'),
  wal: site.wal === undefined ? "''" : folderWord(facts?.wal?.dir, site, 'WAL-DIR'),
  owner: word(ownerIn(facts?.configs ?? [])),
  ...managerVariables(site, facts?.manager, name),
});
