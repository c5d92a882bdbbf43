// commands/upgrade/config/read-yaml.ts: reads the two forms that are YAML, with the place of each setting: a static pod, and etcd's configuration file.
import {posix} from 'node:path';
import type {Document, Node} from 'yaml';
import {isAlias, isMap, isNode, isScalar, isSeq, parseAllDocuments} from 'yaml';
import {InputError} from '../../../base/input-error.ts';
import {flagNamed} from '../../../server-core/release/flags.ts';
import type {Variable, Word} from './command.ts';
import {argumentsAt, commandsOf, expanded, flagsIn, startIn, variablesIn} from './command.ts';
import {flagOfKey, SECTIONS, textOfNanoseconds} from './file-keys.ts';
import type {ConfigFile, ConfigSetting, Contents, ValueType} from './member-config.ts';
import {lineAt, placeOf} from './member-config.ts';
import {scriptIn} from './read-unit.ts';
import {shownValue} from './secrets.ts';

/** The nodes of one document. */
class Tree {
  readonly root: Node | undefined;
  readonly file: ConfigFile;
  private readonly document: Document | undefined;

  /** etcd and Kubernetes read YAML 1.1, where `off` is false, and let the last of two keys win. */
  constructor(file: ConfigFile) {
    const documents = parseAllDocuments(file.text, {version: '1.1', uniqueKeys: false, prettyErrors: false});
    const [error] = documents.flatMap(({errors}) => errors);
    // The library's message can quote the text.
    if (error !== undefined)
      throw new InputError(
        `${file.path}: line ${lineAt(file.text, error.pos[0])}: not YAML; check the indentation and the quotes`,
      );
    this.file = file;
    this.document = documents.find((one) => one.get('kind') === 'Pod') ?? documents[0];
    this.root = this.resolved(this.document?.contents);
  }

  resolved(node: unknown): Node | undefined {
    if (isAlias(node) && this.document !== undefined) return node.resolve(this.document);
    return isNode(node) ? node : undefined;
  }

  at(node: Node | undefined, ...keys: readonly string[]): Node | undefined {
    return keys.reduce((parent, key) => (isMap(parent) ? this.resolved(parent.get(key, true)) : undefined), node);
  }

  items(node: Node | undefined, ...keys: readonly string[]): Node[] {
    const list = this.at(node, ...keys);
    return isSeq(list) ? list.items.flatMap((item) => this.resolved(item) ?? []) : [];
  }

  text(node: Node | undefined, ...keys: readonly string[]): string | undefined {
    const scalar = this.at(node, ...keys);
    return isScalar(scalar) && scalar.value !== null ? String(scalar.value) : undefined;
  }

  word(first: Node, last: Node = first): Word {
    const {path, text} = this.file;
    const start = first.range?.[0] ?? 0;
    const end = start + text.slice(start, last.range?.[1]).trimEnd().length;
    return {text: this.text(first) ?? '', path, line: lineAt(text, start), span: {start, end, style: 'item'}};
  }
}

/** Is it an object of Kubernetes? */
export function isManifest(file: ConfigFile): boolean {
  const tree = new Tree(file);
  return tree.text(tree.root, 'kind') !== undefined;
}

export function readPod(file: ConfigFile): Contents {
  const tree = new Tree(file);
  const kind = tree.text(tree.root, 'kind');
  const solution = "give etcd's static pod, with kubeadm /etc/kubernetes/manifests/etcd.yaml";
  if (kind !== 'Pod') throw new InputError(`${file.path}: is a ${kind} and no Pod; ${solution}`);
  for (const container of tree.items(tree.root, 'spec', 'containers')) {
    const settings = settingsOfContainer(tree, container);
    if (settings === undefined) continue;
    const node = tree.at(container, 'image');
    const image = node === undefined ? undefined : {name: tree.word(node).text, span: tree.word(node).span};
    return {settings, image, onHost: hostPaths(tree, container)};
  }
  throw new InputError(`${file.path}: no container of this pod starts etcd; ${solution}`);
}

/** Undefined: it runs another program. */
function settingsOfContainer(tree: Tree, container: Node): readonly ConfigSetting[] | undefined {
  const wordsOf = (key: string): Word[] => tree.items(container, key).map((node) => tree.word(node));
  const command = wordsOf('command');
  const words = [...command, ...wordsOf('args')];
  const variables = tree.items(container, 'env').map((node): Variable => {
    const name = tree.text(node, 'name') ?? '';
    const unknown = tree.at(node, 'valueFrom') === undefined ? '' : `$(${name})`;
    return {...tree.word(node), name, text: tree.text(node, 'value') ?? unknown};
  });
  const script = scriptIn(words);
  const commands =
    script === undefined ? [words] : commandsOf(script.text, tree.file, script.span?.start, script.span?.end);
  const isEntrypoint =
    command.length === 0 && argumentsAt(words) < 0 && /etcd(:[^/]*|@.*)?$/.test(tree.text(container, 'image') ?? '');
  const settings =
    script === undefined && isEntrypoint
      ? [...variablesIn(variables), ...flagsIn(expanded(words, variables))]
      : startIn(commands, tree.file, variables)?.settings;
  const [hidden] = tree.items(container, 'envFrom');
  if (settings === undefined || hidden === undefined) return settings;
  throw new InputError(
    `${placeOf(tree.word(hidden))}: envFrom has settings that are not in this file; write them under env`,
  );
}

function hostPaths(tree: Tree, container: Node): (path: string) => string {
  const volumes = tree.items(tree.root, 'spec', 'volumes');
  const mounts = tree.items(container, 'volumeMounts').flatMap((mount) => {
    const volume = volumes.find((one) => tree.text(one, 'name') === tree.text(mount, 'name'));
    const [host, inside] = [tree.text(volume, 'hostPath', 'path'), tree.text(mount, 'mountPath')];
    if (host === undefined || inside === undefined) return [];
    return [{host: posix.join(host, tree.text(mount, 'subPath') ?? ''), inside: inside.replace(/\/$/, '')}];
  });
  mounts.sort((a, b) => b.inside.length - a.inside.length);
  return (path) => {
    const mount = mounts.find(({inside}) => `${path}/`.startsWith(`${inside}/`));
    return mount === undefined ? path : posix.join(mount.host, path.slice(mount.inside.length));
  };
}

export function readConfigFile(file: ConfigFile): Contents {
  const tree = new Tree(file);
  const settings = keysOf(tree, tree.root, '');
  // Other programs have a `name`, too.
  if (settings.some(({name}) => flagNamed(name) !== undefined && name.includes('-'))) return {settings};
  throw new InputError(
    `${file.path}: has no setting of etcd, such as data-dir; give the file of --config-file, for k3s and RKE2 server/db/etcd/config`,
  );
}

function keysOf(tree: Tree, object: Node | undefined, section: string): ConfigSetting[] {
  return (isMap(object) ? object.items : []).flatMap(({key, value: given}) => {
    const node = tree.resolved(given);
    // A key without a value leaves the default.
    if (!isScalar(key) || !isNode(given) || node === undefined || (isScalar(node) && node.value === null)) return [];
    const {path, line, span} = tree.word(key, given);
    if (key.source === '<<')
      throw new InputError(`${placeOf({path, line})}: << is not read; write the keys in its place`);
    // Go's JSON decoder ignores the case of keys.
    const written = section + String(key.value).toLowerCase();
    if (SECTIONS.includes(written)) return keysOf(tree, node, `${written}.`);
    const [name, type] = [flagOfKey(written), typeOf(node)];
    const text =
      tree.text(node) ??
      tree
        .items(node)
        .map((item) => tree.text(item))
        .join();
    const value = type === 'number' && flagNamed(name)?.kind === 'duration' ? textOfNanoseconds(Number(text)) : text;
    return [{source: 'key', written, name, value: shownValue(name, value), type, path, line, span} as const];
  });
}

function typeOf(node: Node): ValueType {
  if (!isScalar(node)) return isSeq(node) ? 'array' : 'object';
  if (typeof node.value === 'boolean') return 'bool';
  return typeof node.value === 'number' ? 'number' : 'string';
}
