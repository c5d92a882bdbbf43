// tools/upgrade-truth/config-forms.ts: a member's settings as the file that an operator has.
import {stringify} from 'yaml';
import type {Form, Settings} from './past.ts';

/** Of the file with the settings, from the folder of a machine. All members share those outside it. */
export const FILE_NAMES: Readonly<Record<Form, string>> = {
  'static-pod': 'manifests/etcd.yaml',
  'config-file': 'etcd.conf.yml',
  environment: 'etcd.env',
  'systemd-unit': 'etcd.service',
  'command-line': 'etcd.sh',
  'drop-in': 'etcd.service.d/override.conf',
  wrapper: 'start-etcd.sh',
  'docker-run': 'run.sh',
  compose: '../compose.yaml',
  'stateful-set': '../stateful-set.yaml',
};

/** Where a container sees the folder of its machine. */
export const VOLUME = '/var/lib/etcd';
export const NAMESPACE = 'shop';

export interface Placement {
  readonly release: string;
  /** The folder of the machine. */
  readonly home: string;
  /** The folder with the certificates, which has the same path in a container. */
  readonly pki: string;
}

export const hasImage = (form: Form): boolean => ['static-pod', 'docker-run', 'compose', 'stateful-set'].includes(form);

const variableOf = (name: string): string => `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
const flagsOf = (settings: Settings): string[] => Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
const variablesOf = (settings: Settings): string[] =>
  Object.entries(settings).map(([name, value]) => `${variableOf(name)}=${value}`);
const continued = (...words: string[]): string => words.join(' \\\n  ');
const yamlOf = (value: object): string =>
  stringify(value, {indentSeq: false, lineWidth: 0, aliasDuplicateObjects: false});
const imageOf = (release: string): string => `example.com/etcd:${release}-0`;
const unitOf = (command: string): string =>
  `[Unit]\nDescription=etcd\n\n[Service]\nType=notify\nExecStart=${command}\nRestart=on-failure\n`;

/** The unit that leads to the file at `path`. Undefined: the operator gives that file itself. */
export function unitBefore(form: Form, path: string): string | undefined {
  if (form === 'wrapper') return unitOf(path);
  return form === 'drop-in' ? unitOf('/usr/local/bin/etcd') : undefined;
}

/** The file has numbers and booleans where a flag has them; the retention is text. */
function typed(name: string, value: string): string | number | boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  return /^\d+$/.test(value) && name !== 'auto-compaction-retention' ? Number(value) : value;
}

function configFile(settings: Settings): string {
  const keys: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(settings)) {
    const [, side = 'client-', key] = /^(peer-)?(.*-file|client-cert-auth)$/.exec(name) ?? [];
    const section = `${side}transport-security`;
    if (key === undefined) keys[name] = typed(name, value);
    else keys[section] = {...(keys[section] as object), [key]: typed(name, value)};
  }
  // With a file, the gateway is off unless it is named. The tool's clients use it.
  return stringify({...keys, 'enable-grpc-gateway': true}, {version: '1.1', lineWidth: 0});
}

/** On loopback, members differ in their ports. So each pod has its own settings in annotations. */
function statefulSet(settings: Settings, {release, pki}: Placement): object {
  const own = Object.keys(settings).filter((name) => /^name$|-urls$|^initial-cluster/.test(name));
  const container = {
    name: 'etcd',
    image: imageOf(release),
    command: ['etcd', ...flagsOf({...settings, ...Object.fromEntries(own.map((name) => [name, `$(${name})`]))})],
    env: own.map((name) => ({name, valueFrom: {fieldRef: {fieldPath: `metadata.annotations['${name}']`}}})),
    volumeMounts: [
      {name: 'data', mountPath: VOLUME},
      {name: 'pki', mountPath: pki},
    ],
  };
  const labels = {app: 'etcd'};
  const claim = {accessModes: ['ReadWriteOnce'], resources: {requests: {storage: '1Gi'}}};
  const spec = {
    serviceName: 'etcd',
    podManagementPolicy: 'Parallel',
    selector: {matchLabels: labels},
    template: {metadata: {labels}, spec: {containers: [container], volumes: [{name: 'pki', hostPath: {path: pki}}]}},
    volumeClaimTemplates: [{metadata: {name: 'data'}, spec: claim}],
  };
  return {apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: {name: 'etcd', namespace: NAMESPACE}, spec};
}

/** For Compose, it is only the member's service. */
export function configText(form: Form, settings: Settings, placement: Placement): string {
  const {release, home, pki} = placement;
  const image = imageOf(release);
  const command = continued('/usr/local/bin/etcd', ...flagsOf(settings));
  const inside = Object.fromEntries(Object.entries(settings).map(([name, text]) => [name, text.replace(home, VOLUME)]));
  const volumes = [`${home}:${VOLUME}`, `${pki}:${pki}`];
  switch (form) {
    case 'static-pod': {
      const containers = [{command: ['etcd', ...flagsOf(settings)], image, name: 'etcd'}];
      const metadata = {name: 'etcd', namespace: 'kube-system'};
      return yamlOf({apiVersion: 'v1', kind: 'Pod', metadata, spec: {containers, hostNetwork: true}});
    }
    case 'config-file':
      return configFile(settings);
    case 'environment':
      return `${variablesOf(settings).join('\n')}\n`;
    case 'systemd-unit':
      return unitOf(command);
    case 'command-line':
      return `${command}\n`;
    case 'drop-in':
      return `${['[Service]', ...variablesOf(settings).map((one) => `Environment="${one}"`)].join('\n')}\n`;
    case 'wrapper':
      return `#!/bin/sh\nset -e\nexec ${command}\n`;
    case 'docker-run': {
      const options = ['-d --name etcd --network host', ...volumes.map((one) => `-v ${one}`)];
      return `${continued('docker run', ...options, image, '/usr/local/bin/etcd', ...flagsOf(inside))}\n`;
    }
    case 'compose': {
      const service = {image, network_mode: 'host', volumes, environment: variablesOf(inside)};
      return yamlOf({[`${settings['name']}`]: service}).replace(/^(?=.)/gm, '  ');
    }
    case 'stateful-set':
      return yamlOf(statefulSet(inside, placement));
  }
}

/** The text of each service of a Compose file, by its name. */
export const servicesIn = (text: string): Map<string, string> =>
  new Map([...text.matchAll(/^ {2}(\w+):\n(?: {4}.*\n)*/gm)].map(([service, name = '']) => [name, service]));

export const composeFile = (services: Iterable<string>): string => `services:\n${[...services].join('')}`;
