// deployment/config/change/differences.ts: accounts for each difference between the files before and after a change.
// Guarantee: a field that differs is read as a setting, a release or a size, is in the table of harmless ones, or is reported.
// settings.ts accounts for the settings.
import {digestText} from '../../../base/digest.ts';
import {someOf} from '../../../reports/format.ts';
import type {SurveyedDocument} from '../documents.ts';
import {kustomizationsOver} from '../kustomize.ts';
import {labelOf} from '../look-alikes.ts';
import {type MemberConfig, placeOf, type Unjudged} from '../member-config.ts';
import {servicesIn} from '../read-compose.ts';
import {type KubernetesObject, podSpecOf} from '../read-kubernetes.ts';
import {type Difference, differencesOf, type Field, fieldsOfNode, pathOf} from './fields.ts';
import {isHarmless} from './harmless.ts';
import {isCompared, memberPairs, nameOfMember, objectOf, type Part, partsOf} from './members.ts';
import {idOf, isRelated, selectingLabels, withoutHash} from './relations.ts';

/** For `KIND PATH`: what the readers of installers and of Kustomize take as settings or as the release. */
const READ = [
  /(?:^ClusterConfiguration |\.clusterConfiguration\.)etcd\.local\.(?:extraArgs|extraEnvs|imageTag)\b(?!.*valueFrom)/,
  /^ClusterConfiguration kubernetesVersion$|^(?:KubeadmControlPlane|EtcdCluster|Cluster) spec\.(?:topology\.)?version$/,
  /^EtcdCluster spec\.(?:etcdOptions|options|extraArgs|pod\.etcdEnv)\b(?!.*valueFrom)/,
  /^talos cluster\.etcd\.(?:extraArgs|image)\b/,
  // The objects that it adds or removes are judged by themselves.
  /^Kustomization (?:resources$|(?:spec\.)?images\b)/,
];

/** A workload that is scaled to 0 has no size that could be compared. */
const isRead = (field: string, {before, after}: Difference): boolean =>
  field === 'StatefulSet spec.replicas' ? before !== '0' && after !== '0' : READ.some((pattern) => pattern.test(field));

/** Unless it is related to a member, such an object is at most a client, or watches a cluster. */
const KNOWN_KIND =
  /^(?:(?:Cron)?Job|ConfigMap|Secret|Service(?:Account)?|Endpoints|Ingress|Namespace|(?:Cluster)?Role(?:Binding)?|CustomResourceDefinition|(?:Service|Pod)Monitor|PrometheusRule|PodDisruptionBudget|\w+WebhookConfiguration)$/;

const PATHS_SHOWN = 6;

/** A document that is no cluster. At least one side has it. */
interface Changed {
  readonly before: SurveyedDocument | undefined;
  readonly after: SurveyedDocument | undefined;
  /** Other sites have objects of its name. */
  readonly hasTwins: boolean;
}

const sidesOf = ({before, after}: Changed): SurveyedDocument[] => [after, before].filter((one) => one !== undefined);

function textOf({object: {tree, node}}: SurveyedDocument): string {
  return tree.hasAliases ? tree.file.text.slice(...tree.range) : tree.source(node);
}

/** Of those with one name: by their files, and then by their order. */
function pairsAmong(olds: readonly SurveyedDocument[], news: readonly SurveyedDocument[]): Changed[] {
  const hasTwins = olds.length > 1 || news.length > 1;
  const free = [...olds];
  const take = (at: number): SurveyedDocument | undefined => (at < 0 ? undefined : free.splice(at, 1)[0]);
  const byOrigin = news.map((after) => ({after, before: take(free.findIndex(({origin}) => origin === after.origin))}));
  const paired = byOrigin.map(({after, before = take(0)}) => ({before, after, hasTwins}));
  return [...paired, ...free.map((before) => ({before, after: undefined, hasTwins}))];
}

function changedAmong(before: readonly SurveyedDocument[], after: readonly SurveyedDocument[]): Changed[] {
  const byName = (documents: readonly SurveyedDocument[]): Map<string, SurveyedDocument[]> =>
    Map.groupBy(
      documents.filter(({isCluster}) => !isCluster),
      ({object}) => `${object.namespace} ${idOf(object)}`,
    );
  const [olds, news] = [byName(before), byName(after)];
  return [...new Set([...olds.keys(), ...news.keys()])]
    .flatMap((key) => pairsAmong(olds.get(key) ?? [], news.get(key) ?? []))
    .filter(({before, after}) => before === undefined || after === undefined || textOf(before) !== textOf(after));
}

/** `members`: what they read from a ConfigMap or a Secret is compared as their settings and files. */
function partOf({object, origin}: SurveyedDocument, members: readonly MemberConfig[]): Part {
  const {tree, node, kind, name = origin} = object;
  const isTaken = ({keys: [section, key]}: Field): boolean =>
    (section === 'data' || section === 'stringData') &&
    members.some(
      ({settings, files}) =>
        settings.some((one) => one.written === key && isCompared(one)) ||
        files.some(({path}) => path.endsWith(`#${key}`)),
    );
  return {kind, name, text: '', fields: () => fieldsOfNode(tree, node, [], []).filter((field) => !isTaken(field))};
}

export interface ClusterDifferences extends Compared {
  /** No file of the cluster has another text. */
  readonly isSame: boolean;
}

interface Compared {
  readonly unjudged: readonly Unjudged[];
  /** Kubernetes replaces the pods, also for a harmless difference. */
  readonly replacesPods: boolean;
}

export class Differences {
  private readonly sides: readonly [before: readonly SurveyedDocument[], after: readonly SurveyedDocument[]];
  private readonly changed: readonly Changed[];
  private readonly related = new Set<Changed>();
  private labels: ReadonlySet<string> | undefined;

  constructor(before: readonly SurveyedDocument[], after: readonly SurveyedDocument[]) {
    this.sides = [before, after];
    this.changed = changedAmong(before, after);
  }

  /** Of one cluster, as its files show it. */
  of(before: readonly MemberConfig[], after: readonly MemberConfig[]): ClusterDifferences {
    const {pairs, others} = memberPairs(before, after);
    const parts = pairs.flatMap(([old, member]) => {
      const [olds, news] = [partsOf(old, before), partsOf(member, after)];
      return Array.from({length: Math.max(olds.length, news.length)}, (_, at) => [olds[at], news[at]] as const);
    });
    const own = parts.filter(([old, part]) => old?.text !== part?.text);
    const related = this.changed.filter((one) => this.belongsTo(one, before, after));
    for (const one of related) this.related.add(one);
    const usesHostPath = after.some(({text}) => /\bhostPath\b/.test(text));
    const compared = [
      ...own,
      ...related.map(
        (one) => [one.before && partOf(one.before, before), one.after && partOf(one.after, after)] as const,
      ),
    ].map(([old, part]) => this.compared(old, part, usesHostPath));
    const ofMembers = others.map((member): Unjudged => {
      const name = nameOfMember(member);
      const text = `${placeOf({path: member.path, line: member.settings[0]?.line ?? 1})}: the change ${after.includes(member) ? 'adds' : 'removes'} the member ${name}, which also needs \`etcdctl member\``;
      return {name: `member-${digestText(name).slice(0, 6)}`, text};
    });
    const unjudged = [...ofMembers, ...compared.flatMap((one) => one.unjudged)];
    return {
      unjudged: [...new Map(unjudged.map((one) => [one.name, one])).values()],
      isSame: compared.length === 0,
      replacesPods: compared.some(({replacesPods}) => replacesPods),
    };
  }

  /** After of() for each cluster: the documents of an unknown kind that mention etcd, and belong to none. */
  ofOtherDocuments(): {readonly name: string; readonly unjudged: readonly Unjudged[]}[] {
    const isKnown = (object: KubernetesObject): boolean =>
      KNOWN_KIND.test(object.kind) ||
      podSpecOf(object) !== undefined ||
      (object.kind === '' && servicesIn(object.tree).length > 0);
    return this.changed.flatMap((one) => {
      const sides = sidesOf(one);
      const [{object, origin}] = sides as [SurveyedDocument];
      if (this.related.has(one) || isKnown(object) || !sides.some((side) => /etcd/i.test(textOf(side)))) return [];
      // No reader has taken anything from it, whatever its kind is.
      const [old, part] = [one.before, one.after].map((side) => side && partOf(side, []));
      const {unjudged} = this.compared(old, part, false, () => false);
      const name = object.name === undefined ? origin : `${object.kind}/${labelOf(object.namespace, object.name)}`;
      return unjudged.length === 0 ? [] : [{name, unjudged}];
    });
  }

  private belongsTo(
    changed: Changed,
    ...members: readonly [readonly MemberConfig[], readonly MemberConfig[]]
  ): boolean {
    return [changed.before, changed.after].some((document, side) => {
      const documents = this.sides[side] ?? [];
      const isOfOtherSite = ({origin, path}: MemberConfig, {object}: SurveyedDocument): boolean =>
        changed.hasTwins &&
        (origin ?? path) !== document?.origin &&
        documents.some((twin) => twin.origin === (origin ?? path) && idOf(twin.object) === idOf(object));
      return (members[side] ?? []).some((member) => {
        const own = objectOf(member);
        if (document === undefined || own === undefined) return false;
        if (isRelated(document.object, own)) return !isOfOtherSite(member, document);
        return kustomizationsOver(member, documents).flat().includes(document);
      });
    });
  }

  private compared(old: Part | undefined, part: Part | undefined, usesHostPath: boolean, isTaken = isRead): Compared {
    const {kind, name} = (part ?? old) as Part;
    const fieldsOf = (one: Part | undefined): Field[] =>
      (one?.fields() ?? []).map((field) => ({...field, value: withoutHash(field.value)}));
    const all = differencesOf(fieldsOf(old), fieldsOf(part));
    const open = all.filter((difference) => {
      const {keys, before, after} = difference;
      const field = `${kind} ${pathOf(keys)}`;
      const isOfPods = /^Pod metadata\.labels|template\.metadata\.labels/.test(field);
      const isSelectedBy = (label: string): boolean => isOfPods && this.selectingLabels().has(label);
      const context = {
        before,
        after,
        key: keys.at(-1) ?? '',
        isNewObject: old === undefined,
        usesHostPath,
        isSelectedBy,
      };
      return !isTaken(field, difference) && !isHarmless(field, context);
    });
    const replacesPods = all.some(({keys}) => pathOf(keys).startsWith('spec.template.'));
    const [first] = open;
    if (first === undefined) return {unjudged: [], replacesPods};
    const paths = [...new Set(open.map(({shownKeys}) => pathOf(shownKeys)))];
    const object = /^[A-Z]/.test(kind) ? `the ${kind} ${name}` : name;
    const what = old && part ? `alters ${someOf(paths, PATHS_SHOWN)} in` : old === undefined ? 'adds' : 'removes';
    // A chart can draw a new secret each time that it is rendered, and the name must stay the same.
    // The same edit of each service of a Compose file has one name.
    const contents = open.map(({keys, before, after}) =>
      kind === 'Secret' ? keys : [keys[0] === 'services' ? keys.slice(2) : keys, before, after],
    );
    const text = `${placeOf(first)}: the change ${what} ${object}, which etcdsim does not judge`;
    return {
      unjudged: [{name: `change-${digestText(JSON.stringify([kind, contents])).slice(0, 6)}`, text}],
      replacesPods,
    };
  }

  private selectingLabels(): ReadonlySet<string> {
    this.labels ??= selectingLabels(this.sides.flat().map(({object}) => object));
    return this.labels;
  }
}
