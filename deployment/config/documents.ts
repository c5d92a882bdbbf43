// deployment/config/documents.ts: splits a file with several YAML documents, so that each is read as a file of its own.
// Rendered manifests mix all forms. And a member's file is read again for each change, which must not cost more in a
// file with hundreds of clusters.
import {assert} from '../../base/assert.ts';
import {formOfObject, formOfYaml, mayStartEtcd} from './form-of.ts';
import {excerptOf, type LineRange, lineAt} from './lines.ts';
import type {ConfigFile, ConfigForm} from './member-config.ts';
import {documentsIn, type KubernetesObject, objectsIn, objectsNamed, podSpecOf} from './read-kubernetes.ts';
import type {Tree} from './yaml-tree.ts';

export interface Document {
  /** Undefined: the file is no YAML. */
  readonly object: KubernetesObject | undefined;
  readonly origin: string | undefined;
  /** The ConfigMaps and Secrets of the same file that its pods name. */
  readonly named: readonly KubernetesObject[];
  /** The document with those objects. Undefined: no reader takes it. */
  readonly file: ConfigFile | undefined;
}

export interface SurveyedDocument {
  readonly object: KubernetesObject;
  /** The file that it is in, or that it came from if files were joined. */
  readonly origin: string;
  /** It has members, or looks like a cluster. */
  readonly isCluster: boolean;
}

const NO_YAML: readonly ConfigForm[] = ['systemd-unit', 'environment', 'command-line'];

const lineStartAt = (text: string, offset: number): number => text.lastIndexOf('\n', offset - 1) + 1;

/** Where each item of a List begins, and where the last one ends. Undefined: the items cannot be taken apart by lines. */
function bordersOf(tree: Tree): number[] | undefined {
  const {text} = tree.file;
  const spans = tree.items(tree.root, 'items').flatMap((item) => tree.word(item).span ?? []);
  const end = text.indexOf('\n', spans.at(-1)?.end) + 1 || text.length;
  const hasOwnLine = (offset: number): boolean => /^[\s-]*$/.test(text.slice(lineStartAt(text, offset), offset));
  const endsLine = text.slice(spans.at(-1)?.end, end).trim() === '';
  if (tree.hasAliases || !endsLine || !spans.every(({start}) => hasOwnLine(start))) return undefined;
  return [...spans.map(({start}) => lineStartAt(text, start)), end];
}

class Splitter {
  private readonly file: ConfigFile;
  private readonly origins: readonly {readonly start: number; readonly name: string}[];
  private readonly borders = new Map<Tree, readonly number[] | undefined>();

  constructor(file: ConfigFile) {
    this.file = file;
    const marks = [...file.text.matchAll(/^# File: *(\S.*)/gm)];
    this.origins = marks.map(({index, 1: name = ''}) => ({start: index, name: name.trim()}));
  }

  documentOf(object: KubernetesObject, isAlone: boolean): Document {
    const origin = this.originOf(object);
    const named = this.namedBy(object);
    const file = isAlone ? this.file : this.excerptWith(object, named);
    return {
      object,
      origin,
      named,
      file: file === undefined || file.refusal !== undefined ? undefined : {...file, origin},
    };
  }

  private excerptWith(object: KubernetesObject, named: readonly KubernetesObject[]): ConfigFile | undefined {
    if (object.kind !== '' && !mayStartEtcd(object)) return undefined;
    const {refusal: _refusal, ...whole} = this.file;
    const ranges = [object, ...named].flatMap((one) => this.rangesOf(one));
    const excerpt = {...whole, text: excerptOf(whole.text, ranges)};
    if (object.kind === '') {
      const [form, refusal] = formOfYaml(excerpt);
      return refusal === undefined ? {...excerpt, form} : undefined;
    }
    const line = lineAt(whole.text, startOf(object));
    const source = object.tree.source(object.node);
    const objectIndex = objectsIn(excerpt).findIndex(
      (one) => lineAt(excerpt.text, startOf(one)) === line && one.tree.source(one.node) === source,
    );
    assert(objectIndex >= 0, 'an excerpt has its object');
    return {...excerpt, form: formOfObject(object), objectIndex};
  }

  private originOf(object: KubernetesObject): string | undefined {
    const start = startOf(object);
    return this.origins.findLast((one) => one.start < start)?.name;
  }

  private rangesOf(object: KubernetesObject): LineRange[] {
    const {tree, node} = object;
    if (node === tree.root) return [tree.range];
    if (!this.borders.has(tree)) this.borders.set(tree, bordersOf(tree));
    const borders = this.borders.get(tree) ?? [];
    const start = startOf(object);
    const at = borders.findLastIndex((border) => border <= start);
    const [first, own, next, last] = [borders[0], borders[at], borders[at + 1], borders.at(-1)];
    if (first === undefined || own === undefined || next === undefined || last === undefined) return [tree.range];
    return [
      [tree.range[0], first],
      [own, next],
      [last, tree.range[1]],
    ];
  }

  private namedBy(object: KubernetesObject): KubernetesObject[] {
    const {tree, namespace} = object;
    const all = tree.pairsBelow(podSpecOf(object)).flatMap(({key, value}) => {
      const kind = key.startsWith('configMap') ? 'ConfigMap' : key.startsWith('secret') ? 'Secret' : undefined;
      const name = tree.text(value, 'name') ?? tree.text(value, 'secretName');
      if (kind === undefined || name === undefined) return [];
      return this.meantBy(object, objectsNamed(this.file, {kind, name}, namespace)) ?? [];
    });
    return [...new Set(all)];
  }

  /**
   * The manifests of two sites can have the same names, and the workload of one must not get the settings of the
   * other. Undefined: the file does not show which is meant.
   */
  private meantBy(object: KubernetesObject, candidates: readonly KubernetesObject[]): KubernetesObject | undefined {
    if (candidates.length < 2) return candidates[0];
    const origin = this.originOf(object);
    const ofSite = (all: readonly KubernetesObject[]) => all.filter((one) => this.originOf(one) === origin);
    const twins = objectsNamed(this.file, object, object.namespace);
    const [workloads, named] =
      ofSite(candidates).length > 0 ? [ofSite(twins), ofSite(candidates)] : [twins, candidates];
    if (workloads.length === named.length) return named[workloads.indexOf(object)];
    const areEqual = Map.groupBy(named, ({tree, node}) => tree.source(node)).size === 1;
    return workloads.length === 1 || areEqual ? named.at(-1) : undefined;
  }
}

const startOf = ({tree, node}: KubernetesObject): number => (node && tree.word(node).span?.start) ?? 0;

export function documentsOf(file: ConfigFile): Document[] {
  const objects = NO_YAML.includes(file.form) ? [] : documentsIn(file);
  // The refusal of such a file says better what to give instead than a guess about its contents could.
  const isRefused = file.refusal !== undefined && objects.length === 1 && objects[0]?.kind === '';
  if (objects.length === 0 || isRefused)
    return [{object: undefined, origin: undefined, named: [], file: file.refusal === undefined ? file : undefined}];
  const splitter = new Splitter(file);
  return objects.map((object) => splitter.documentOf(object, objects.length === 1));
}
