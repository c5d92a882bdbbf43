// deployment/config/form-of.ts: recognises the form of a file from its text alone. A file that only resembles
// one gets the reason why it is none.
import {InputError} from '../../base/input-error.ts';
import {argumentsAt} from './command.ts';
import {FORMS} from './config-text.ts';
import {lineAt} from './lines.ts';
import type {ConfigFile, ConfigForm} from './member-config.ts';
import {servicesIn} from './read-compose.ts';
import {isOfInstaller, isOfTalos} from './read-installers.ts';
import {isOfEtcd, isOfK3s, readConfigFile} from './read-keys.ts';
import {type KubernetesObject, objectsIn, podSpecOf, runnerOf} from './read-kubernetes.ts';
import {isEtcdImage} from './read-process.ts';
import {commandsOf} from './words.ts';
import {treesOf} from './yaml-tree.ts';

/** Of Helm, Jinja and ERB. Annotations have such marks too, but only within quotes or text. */
const TEMPLATE = /^[^#'"\n]*(?:\{\{|\{%|<%)|^[^#\n]*[:=] *["']\{\{/m;

/** The controllers of these objects fill in templates of their own. */
const HAS_OWN_TEMPLATES =
  /^kind: *["']?(?:ClusterClass|PrometheusRule|ApplicationSet|(?:Cluster)?ExternalSecret|(?:Cluster)?Policy)\b/m;

/** As in `docker inspect --format`, which is a template for that command alone. */
const FORMAT_OPTION = /\s(?:--format|-f)[= ]+(?:"[^"\n]*"|'[^'\n]*'|\{\{\.\S*)/g;

/** Throws InputError if no other file could use it either. */
export function fileOf(path: string, text: string): ConfigFile {
  const as = (form: ConfigForm, refusal?: string): ConfigFile => ({
    ...{path, form, text},
    ...(refusal === undefined ? {} : {refusal: `${path}: ${refusal}`}),
  });
  const first = /^[ \t]*([^\s#;].*)/m.exec(text)?.[1] ?? '';
  if (first.startsWith('```')) throw new InputError(`${path}: begins with \`\`\`; remove these marks of Markdown`);
  const isYaml = /^(---|%YAML|\{|["']?[\w.-]+\+?["']?\s*:(\s|$))/.test(first);
  const blank = (part: string): string => part.replace(/[^\n]/g, ' ');
  const checked = text.split(/^(?=---\s)/m).map((part) => (HAS_OWN_TEMPLATES.test(part) ? blank(part) : part));
  const mark = TEMPLATE.exec(checked.join('').replace(FORMAT_OPTION, blank));
  if (mark !== null && !(isYaml && isRendered(as('kubernetes'))))
    throw new InputError(
      `${path}: line ${lineAt(text, mark.index)}: is a template; give the file that is made of it, such as the output of \`helm template\``,
    );
  if (isYaml) return as(...formOfYaml(as('config-file')));
  if (/^[ \t]*\[(Unit|Service|Container)\]/m.test(text)) return as('systemd-unit');
  const isEnvironment = /^[ \t#]*(export[ \t]+)?(ETCD_\w+|DAEMON_ARGS)[ \t]*=|^#.*\bETCD_\w+=/m.test(text);
  if (isEnvironment && !/(^|[\s/])etcd([\s:]|$)/.test(text.replace(/^[ \t]*[#;].*|=("[^"]*"|'[^']*'|\S*)/gm, '')))
    return as('environment');
  const startsEtcd = (): boolean =>
    commandsOf(text, as('command-line')).some(
      (words) =>
        argumentsAt(words) >= 0 ||
        (words.some(({text}) => text === 'run') && words.some(({text}) => isEtcdImage(text))),
    );
  if (/^--?\w/.test(first) || text.startsWith('#!') || (/\betcd\b/.test(text) && startsEtcd()))
    return as('command-line');
  if (isEnvironment) return as('environment');
  if (/^[a-z_]+ += +["[\dtf]/m.test(text))
    return as('environment', 'is TOML, which only etcd 0.4 and older read; give its settings with --flags');
  return as('environment', `${first === '' ? 'is empty' : 'is no configuration of etcd'}; give ${FORMS}`);
}

/** A rendered chart can have such marks in its ConfigMaps, for other programs. */
function isRendered(file: ConfigFile): boolean {
  return /^# Source: /m.test(file.text) && objectsIn(file).length > 0;
}

export const mayStartEtcd = (object: KubernetesObject): boolean =>
  podSpecOf(object) !== undefined || isOfInstaller(object);

/** Of an object that may start etcd. */
export function formOfObject(object: KubernetesObject): ConfigForm {
  if (isOfInstaller(object)) return object.kind === 'EtcdCluster' ? 'operator' : 'kubeadm';
  return runnerOf(object) === undefined ? 'static-pod' : 'kubernetes';
}

export function formOfYaml(file: ConfigFile): [ConfigForm, refusal?: string] {
  const objects = objectsIn(file);
  const [form, ...others] = new Set(objects.filter(mayStartEtcd).map(formOfObject));
  if (form !== undefined) return [others.length === 0 ? form : 'kubernetes'];
  if (treesOf(file).some(isOfTalos)) return ['talos'];
  if (objects.length > 0) return ['kubernetes', whyNoPods([...new Set(objects.map(({kind}) => kind))])];
  const [tree] = treesOf(file);
  if (tree !== undefined && isOfK3s(tree)) return ['k3s'];
  if (isOfEtcd(readConfigFile(file))) return ['config-file'];
  const has = (...keys: readonly string[]): boolean => tree?.at(tree.root, ...keys) !== undefined;
  if (has('replicaCount') || has('image', 'repository') || has('etcd', 'replicaCount'))
    return ['config-file', 'has the values of a Helm chart; give the output of `helm template`'];
  if (file.text.startsWith('#cloud-config') || has('systemd', 'units'))
    return ['config-file', 'describes a whole machine; give the output of `systemctl cat` for the unit of etcd'];
  if (tree !== undefined && (servicesIn(tree).length > 0 || has('include'))) return ['compose'];
  return ['config-file', `has no setting of etcd, or mostly those of another program; give ${FORMS}`];
}

function whyNoPods(kinds: readonly string[]): string {
  const has = kinds.length === 1 ? `is a ${kinds.join()} and no Pod` : `has ${kinds.join(', ')}, but no Pod`;
  if (kinds.some((kind) => /^(Init|Join)Configuration$/.test(kind)))
    return `${has}; give the static pod that kubeadm makes of it, /etc/kubernetes/manifests/etcd.yaml`;
  return `${has}; give the StatefulSet or Pod that runs etcd, as \`kubectl get -o yaml\` prints it`;
}
