// deployment/config/read-keys.ts: reads etcd's configuration file, and the keys that k3s and RKE2 write into it.
import type {Node} from 'yaml';
import {isScalar, isSeq} from 'yaml';
import {flagNamed} from '../../server-core/release/flags.ts';
import {parseDuration} from '../../server-core/server/flag-values.ts';
import {isUnknown} from './expand.ts';
import {flagOfKey, SECTIONS, textOfNanoseconds} from './file-keys.ts';
import type {ConfigFile, ConfigSetting, Contents, Surroundings, ValueType} from './member-config.ts';
import {shownValue} from './secrets.ts';
import type {Word} from './words.ts';
import type {Tree} from './yaml-tree.ts';
import {inShape, treesOf} from './yaml-tree.ts';

/** etcd reads only the first document. */
export function readConfigFile(file: ConfigFile): Contents {
  const [tree] = treesOf(file);
  return {settings: tree === undefined ? [] : keysOf(tree, tree.root, '')};
}

/** Other programs have a `name` or a `data-dir`, too. */
export function isOfEtcd({settings}: Contents): boolean {
  const known = settings.filter(({name}) => flagNamed(name) !== undefined);
  return known.some(({name}) => name.includes('-')) && 2 * known.length >= settings.length;
}

function keyOf(written: string, type: ValueType, {text, path, line, span}: Word): ConfigSetting {
  const name = flagOfKey(written);
  const value = type === 'number' && flagNamed(name)?.kind === 'duration' ? textOfNanoseconds(Number(text)) : text;
  // etcd replaces no variables, so a script must fill this in first.
  const unknown = type === 'string' && isUnknown(text) ? ({isUnknown: true} as const) : {};
  return {source: 'key', written, name, value: shownValue(name, value), ...unknown, type, path, line, span};
}

function keysOf(tree: Tree, object: Node | undefined, section: string): ConfigSetting[] {
  return tree.pairs(object).flatMap(({key, value: node, word}) => {
    // A key without a value leaves the default.
    if (node === undefined || (isScalar(node) && node.value === null)) return [];
    // Go's JSON decoder ignores the case of keys.
    const written = section + key.toLowerCase();
    if (SECTIONS.includes(written)) return keysOf(tree, node, `${written}.`);
    const items = tree.items(node).map((item) => tree.text(item));
    return [keyOf(written, typeOf(node), {...word, text: tree.text(node) ?? items.join()})];
  });
}

function typeOf(node: Node): ValueType {
  if (!isScalar(node)) return isSeq(node) ? 'array' : 'object';
  if (typeof node.value === 'boolean') return 'bool';
  return typeof node.value === 'number' ? 'number' : 'string';
}

const OF_RKE2 = /^(?:cni|profile|etcd-image|etcd-extra-\w+)$/;
const OF_K3S = /^(?:cluster-init|flannel-backend)$/;
const OF_BOTH =
  /^(?:etcd-(?:arg\+?|snapshot-.*|s3.*|expose-metrics)|tls-san|write-kubeconfig(?:-mode)?|kube[\w-]*-arg|node-(?:taint|label|ip|external-ip)|disable-(?:cloud-controller|kube-proxy|network-policy|helm-controller|scheduler)|(?:cluster|service)-cidr|secrets-encryption)$/;

export const isOfK3s = (tree: Tree): boolean =>
  /(?:k3s|rke2)[/\\]config\.yaml$/.test(tree.file.path) ||
  tree.pairs(tree.root).some(({key}) => [OF_RKE2, OF_K3S, OF_BOTH].some((pattern) => pattern.test(key)));

/** k3s: ETCDConfig.ToConfigFile. It guesses the type from the text. */
function keyOfArgument(word: Word): ConfigSetting[] {
  const [, written, text = ''] = /^-*([^=]+)=(.*)$/s.exec(word.text) ?? [];
  // An argument without a value is dropped.
  if (written === undefined) return [];
  const duration = /time|duration|interval|retention/i.test(written) ? parseDuration(text) : undefined;
  const typed = (type: ValueType, value: string): ConfigSetting[] => [
    keyOf(written.toLowerCase(), type, {...word, text: value}),
  ];
  if (/^[-+]?\d+$/.test(text)) return typed('number', text);
  if (duration?.kind === 'ok') return typed('number', String(duration.ns));
  if (/^\[.*\]$/.test(text)) return typed('array', text.replace(/[[\]"' ]/g, ''));
  return /^(?:true|false)$/i.test(text) ? typed('bool', text.toLowerCase()) : typed('string', text);
}

/** Only `etcd-arg` reaches etcd as the user wrote it. `others`: the files of config.yaml.d. */
export function readK3s(file: ConfigFile, others: readonly ConfigFile[], around: Surroundings): Contents {
  let settings: ConfigSetting[] = [];
  const keys: string[] = [];
  for (const tree of [file, ...others].flatMap((one) => treesOf(one).slice(0, 1))) {
    for (const {key, value, word} of tree.pairs(tree.root)) {
      keys.push(key);
      if (key === 'etcd-extra-env')
        around.unread({...word, what: 'etcd-extra-env can name another file', solution: 'give server/db/etcd/config'});
      if (!/^etcd-arg\+?$/.test(key)) continue;
      const words = tree
        .oneOrMore(value)
        .map((node) => inShape(tree.word(node), isSeq(value) ? 'assignment' : undefined));
      settings = [...(key.endsWith('+') ? settings : []), ...words.flatMap(keyOfArgument)];
    }
  }
  const has = (name: string, pattern: RegExp): boolean =>
    file.path.includes(name) || keys.some((key) => pattern.test(key));
  const product = has('rke2', OF_RKE2) ? 'RKE2' : has('k3s', OF_K3S) ? 'k3s' : undefined;
  return {settings, runner: {kind: 'embedded', product}};
}
