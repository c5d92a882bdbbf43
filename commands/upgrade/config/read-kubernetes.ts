// commands/upgrade/config/read-kubernetes.ts: reads objects of Kubernetes: a static pod, or a StatefulSet with the
// ConfigMaps and Secrets that it names. Kubernetes: "Define Dependent Environment Variables".
import type {Node} from 'yaml';
import {argumentsAt} from './command.ts';
import {expanded, expandedText} from './expand.ts';
import type {ConfigFile, Contents, Runner} from './member-config.ts';
import type {Mount} from './mounts.ts';
import {Mounts} from './mounts.ts';
import type {MemberReader, NamedFiles} from './named-files.ts';
import {readContainer} from './read-process.ts';
import type {Variable, Word} from './words.ts';
import type {Tree} from './yaml-tree.ts';
import {inShape, treesOf} from './yaml-tree.ts';

export interface KubernetesObject {
  readonly tree: Tree;
  readonly node: Node | undefined;
  readonly kind: string;
  readonly name: string | undefined;
}

/** Those of all documents, and the items of lists. */
export const objectsIn = (file: ConfigFile): KubernetesObject[] =>
  treesOf(file).flatMap((tree) => {
    const isList = tree.text(tree.root, 'kind')?.endsWith('List') === true;
    return (isList ? tree.items(tree.root, 'items') : [tree.root]).flatMap((node) => {
      const kind = tree.text(node, 'kind');
      return kind === undefined ? [] : [{tree, node, kind, name: tree.text(node, 'metadata', 'name')}];
    });
  });

/** Undefined: it has no pods that keep running. */
export function podSpecOf({tree, node, kind}: KubernetesObject): Node | undefined {
  if (kind === 'Pod') return tree.at(node, 'spec');
  const isWorkload = /^(?:StatefulSet|PetSet|Deployment|DaemonSet|ReplicaSet|ReplicationController)$/.test(kind);
  return isWorkload ? tree.at(node, 'spec', 'template', 'spec') : undefined;
}

/** Undefined: a static pod that can be kubeadm's. The commands for that would stop the etcd of Kubernetes itself. */
export function runnerOf(object: KubernetesObject): Runner | undefined {
  const {tree, node, kind, name} = object;
  const namespace = tree.text(node, 'metadata', 'namespace');
  const [owner] = tree.items(node, 'metadata', 'ownerReferences');
  const [ownerKind, ownerName] = kind === 'Pod' ? [tree.text(owner, 'kind'), tree.text(owner, 'name')] : [kind, name];
  if (ownerKind === 'StatefulSet' && ownerName !== undefined) return {kind: 'stateful-set', name: ownerName, namespace};
  if (ownerKind !== undefined && ownerKind !== 'Node') return {kind: 'other', what: `a ${ownerKind}`};
  const isStatic =
    (namespace ?? 'kube-system') === 'kube-system' &&
    [undefined, 'etcd', `etcd-${ownerName}`].includes(name) &&
    tree.items(podSpecOf(object), 'volumes').every((volume) => tree.at(volume, 'hostPath') !== undefined);
  return isStatic ? undefined : {kind: 'other', what: 'a Pod'};
}

export const kubernetesReaders = (file: ConfigFile): MemberReader[] =>
  objectsIn(file).flatMap((object) =>
    object.tree
      .items(podSpecOf(object), 'containers')
      .map((container) => (files) => new PodContainer(object, container, files).read()),
  );

class PodContainer {
  private readonly object: KubernetesObject;
  private readonly tree: Tree;
  private readonly container: Node;
  private readonly files: NamedFiles;

  constructor(object: KubernetesObject, container: Node, files: NamedFiles) {
    this.object = object;
    this.tree = object.tree;
    this.container = container;
    this.files = files;
  }

  read(): Contents | undefined {
    const {tree, container, files, object} = this;
    const variables = this.variables();
    const wordsOf = (key: string): Word[] =>
      expanded(
        tree.items(container, key).map((node) => tree.word(node)),
        variables,
        'kubernetes',
      );
    // Without a shell or a script before etcd, only `$(NAME)` is a variable. `${NAME}` is left for envsubst.
    const isDirect = argumentsAt(wordsOf('command')) === 1;
    const passed = <T extends Word>(word: T): T => ({...word, isLiteral: isDirect && !/\$[({]/.test(word.text)});
    const mountNodes = tree.items(container, 'volumeMounts');
    const mounts = new Mounts(mountNodes.map((node) => this.mountOf(node)));
    const given = {
      image: tree.wordAt(container, 'image'),
      entrypoint: wordsOf('command').map(passed),
      args: wordsOf('args').map(passed),
      mountPaths: mountNodes.flatMap((node) => tree.wordAt(node, 'mountPath') ?? []),
    };
    const contents = readContainer(given, {
      file: tree.file,
      variables: variables.map(passed),
      around: mounts.within(files),
    });
    const runner = runnerOf(object);
    // kubeadm's pod has the same paths inside and outside, also in a copy without its volumes.
    const onHost = (path: string): string | undefined =>
      mounts.contents.onHost?.(path) ?? (runner === undefined ? path : undefined);
    const isExcerpt = object.kind === 'Pod' && mountNodes.length === 0;
    return (
      contents && {
        ...contents,
        runner,
        onHost,
        workingDir: tree.text(container, 'workingDir'),
        ...(isExcerpt ? {} : {isKept: (path) => mounts.contents.isKept?.(path) === true}),
      }
    );
  }

  /** The entries of a ConfigMap or a Secret. Undefined: it is in none of the files. */
  private entriesOf(kind: 'ConfigMap' | 'Secret', name: string | undefined): Variable[] | undefined {
    const isWanted = (one: KubernetesObject): boolean => one.kind === kind && one.name === name;
    const file = [this.tree.file, ...this.files.given('kubernetes')].find((one) => objectsIn(one).some(isWanted));
    const found = file && objectsIn(this.files.use(file)).find(isWanted);
    if (found === undefined) return undefined;
    const {tree, node} = found;
    return ['data', 'stringData'].flatMap((field) =>
      tree.pairs(tree.at(node, field)).map(({key, word}): Variable => {
        const isEncoded = kind === 'Secret' && field === 'data';
        if (!isEncoded) return {...inShape(word, kind === 'Secret' ? undefined : 'pair'), name: key, file: tree.file};
        return {...word, name: key, text: Buffer.from(word.text, 'base64').toString(), span: undefined};
      }),
    );
  }

  /** `suffix`: of the field that names it. */
  private referenced(
    node: Node | undefined,
    suffix: string,
  ): {what: string; entries: Variable[] | undefined; key: string | undefined} {
    const {tree} = this;
    const ofMap = tree.at(node, `configMap${suffix}`);
    const reference = ofMap ?? tree.at(node, `secret${suffix}`);
    const kind = ofMap === undefined ? 'Secret' : 'ConfigMap';
    const name = tree.text(reference, 'name') ?? tree.text(reference, 'secretName');
    const entries = name === undefined ? undefined : this.entriesOf(kind, name);
    return {what: `the ${kind} ${name}`, entries, key: tree.text(reference, 'key')};
  }

  private variables(): Variable[] {
    const {tree, container, files} = this;
    const variables = tree.items(container, 'envFrom').flatMap((node) => {
      const {what, entries} = this.referenced(node, 'Ref');
      const solution = 'add it with --config, as `kubectl get -o yaml` prints it';
      if (entries === undefined)
        files.unread({...tree.word(node), what: `${what} can set variables of etcd, and is not here`, solution});
      const prefix = tree.text(node, 'prefix') ?? '';
      return (entries ?? []).map((one) => ({
        ...one,
        name: prefix + one.name,
        span: prefix === '' ? one.span : undefined,
      }));
    });
    for (const node of tree.items(container, 'env')) {
      const name = tree.text(node, 'name') ?? '';
      const from = tree.at(node, 'valueFrom');
      const {entries, key} = this.referenced(from, 'KeyRef');
      const text =
        from === undefined
          ? expandedText(tree.text(node, 'value') ?? '', variables, 'kubernetes')
          : (entries?.findLast((one) => one.name === key)?.text ?? `$(${name})`);
      variables.push({...tree.word(node), name, text, file: tree.file});
    }
    return variables;
  }

  private mountOf(node: Node): Mount {
    const {tree, object, files} = this;
    const volume = tree
      .items(podSpecOf(object), 'volumes')
      .find((one) => tree.text(one, 'name') === tree.text(node, 'name'));
    const [host, subPath = ''] = [tree.text(volume, 'hostPath', 'path'), tree.text(node, 'subPath')];
    const fileAt = (below: string): ConfigFile | undefined => {
      const path = subPath || below;
      const items = ['configMap', 'secret'].flatMap((field) => tree.items(volume, field, 'items'));
      const key =
        tree.text(
          items.find((item) => tree.text(item, 'path') === path),
          'key',
        ) ?? path;
      const entry = this.referenced(volume, '').entries?.findLast(({name}) => name === key);
      return entry && files.embed(`${entry.path}#${key}`, entry.text);
    };
    return {
      inside: tree.text(node, 'mountPath') ?? '',
      host: host === undefined ? undefined : `${host}/${subPath}`.replace(/\/$/, ''),
      isKept: !tree.pairs(volume).some(({key}) => key === 'emptyDir'),
      fileAt,
    };
  }
}
