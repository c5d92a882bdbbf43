// tools/upgrade-truth/config-forms.ts: a member's settings as the file that an operator has, and how systemd or the kubelet starts etcd from that file.
import {readFileSync} from 'node:fs';
import {parse, stringify} from 'yaml';
import type {Form, Settings} from './past.ts';

export const FILE_NAMES: Readonly<Record<Form, string>> = {
  'static-pod': 'manifests/etcd.yaml',
  'config-file': 'etcd.conf.yml',
  environment: 'etcd.env',
  'systemd-unit': 'etcd.service',
  'command-line': 'etcd.sh',
};

const variableOf = (name: string): string => `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;

/** The file has numbers and booleans where a flag has them; the retention is text. */
function typed(name: string, value: string): string | number | boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  return /^\d+$/.test(value) && name !== 'auto-compaction-retention' ? Number(value) : value;
}

export function configText(form: Form, settings: Settings, release: string): string {
  const entries = Object.entries(settings);
  const flags = entries.map(([name, value]) => `--${name}=${value}`);
  const command = ['/usr/local/bin/etcd', ...flags].join(' \\\n  ');
  switch (form) {
    case 'static-pod': {
      const container = {command: ['etcd', ...flags], image: `example.com/etcd:${release}-0`, name: 'etcd'};
      const metadata = {name: 'etcd', namespace: 'kube-system'};
      const pod = {apiVersion: 'v1', kind: 'Pod', metadata, spec: {containers: [container], hostNetwork: true}};
      return stringify(pod, {indentSeq: false, lineWidth: 0});
    }
    case 'config-file': {
      // With a file, the gateway is off unless it is named. The tool's clients use it.
      const all = [...entries.map(([name, value]) => [name, typed(name, value)]), ['enable-grpc-gateway', true]];
      return stringify(Object.fromEntries(all), {version: '1.1', lineWidth: 0});
    }
    case 'environment':
      return entries.map(([name, value]) => `${variableOf(name)}=${value}\n`).join('');
    case 'systemd-unit':
      return `[Unit]\nDescription=etcd\n\n[Service]\nType=notify\nExecStart=${command}\nRestart=on-failure\n`;
    case 'command-line':
      return `${command}\n`;
  }
}

export interface Launch {
  readonly args: readonly string[];
  readonly env: Settings;
  /** Of the image. */
  readonly release?: string;
}

interface Pod {
  readonly spec: {readonly containers: readonly [{readonly command: readonly string[]; readonly image: string}]};
}

const unquoted = (word: string): string => word.replace(/^(["'])(.*)\1$/, '$2');
const argsIn = (line = ''): string[] => line.trim().split(/\s+/).slice(1).map(unquoted);

/** Reads the file as it is now, so that a change by the plan counts. */
export function launchOf(form: Form, path: string): Launch {
  const text = readFileSync(path, 'utf8');
  const joined = text.replaceAll('\\\n', ' ');
  switch (form) {
    case 'static-pod': {
      const [{command, image}] = (parse(text) as Pod).spec.containers;
      return {args: command.slice(1), env: {}, release: /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1] ?? image};
    }
    case 'config-file':
      return {args: [`--config-file=${path}`], env: {}};
    case 'environment': {
      const lines = [...text.matchAll(/^(\w+)=(.*)$/gm)];
      return {args: [], env: Object.fromEntries(lines.map(([, name, value = '']) => [name, unquoted(value)]))};
    }
    case 'systemd-unit':
      return {args: argsIn(/^ExecStart=(.*)$/m.exec(joined)?.[1]), env: {}};
    case 'command-line':
      return {args: argsIn(joined), env: {}};
  }
}
