// tools/upgrade-truth/launch.ts: how systemd, the kubelet or Docker starts etcd from a file of config-forms.ts.
// It shares no code with the product's readers, which it helps to measure.
import {parse} from 'yaml';
import {VOLUME} from './config-forms.ts';
import type {Form, Settings} from './past.ts';

export interface Launch {
  readonly args: readonly string[];
  readonly env: Settings;
}

interface Host {
  readonly home: string;
  readonly configPath: string;
  /** Of its pod. */
  readonly annotations: Settings;
}

interface Pod {
  readonly spec: {readonly containers: readonly [{readonly command: readonly string[]}]};
}

/** The release in the tag of the image. */
export const IMAGE_RELEASE = /(?<=example\.com\/etcd:)[\d.]+/;

const unquoted = (word: string): string => word.replace(/^(["'])(.*)\1$/, '$2');
const ofPod = ({spec}: Pod): Launch => ({args: spec.containers[0].command.slice(1), env: {}});

function ofVariables(lines: readonly string[]): Launch {
  const pairs = lines.flatMap((line) => [...unquoted(line).matchAll(/^(\w+)=(.*)$/g)]);
  return {args: [], env: Object.fromEntries(pairs.map(([, name, value = '']) => [name, unquoted(value)]))};
}

/** `written`: the file as it is now, so that a change by the plan counts. */
export function launchOf(form: Form, written: string, {home, configPath, annotations}: Host): Launch {
  const text = written.replaceAll(VOLUME, home);
  switch (form) {
    case 'static-pod':
      return ofPod(parse(text));
    case 'stateful-set':
      return ofPod(parse(text.replace(/\$\((.*?)\)/g, (whole, name) => annotations[name] ?? whole)).spec.template);
    case 'compose':
      return ofVariables(Object.values<{environment: string[]}>(parse(text)).flatMap((one) => one.environment));
    case 'config-file':
      return {args: [`--config-file=${configPath}`], env: {}};
    case 'environment':
      return ofVariables(text.split('\n'));
    case 'drop-in':
      return ofVariables(text.match(/(?<=^Environment=).*/gm) ?? []);
    case 'systemd-unit':
    case 'command-line':
    case 'wrapper':
    case 'docker-run': {
      const [, line = ''] = /\/usr\/local\/bin\/etcd (.*)/.exec(text.replaceAll('\\\n', ' ')) ?? [];
      return {args: line.trim().split(/\s+/).map(unquoted), env: {}};
    }
  }
}
