// deployment/config/kustomize.ts: the image that Kustomizations give to a member whose files were not rendered.
// Kustomize: "images" in the reference of the Kustomization file. Flux has the same list in its `spec`.
import {basename, dirname, join, normalize, sep} from 'node:path';
import type {SurveyedDocument} from './documents.ts';
import {repositoryOf} from './images.ts';
import type {ConfigImage, MemberConfig} from './member-config.ts';

const FOUND = new WeakMap<readonly SurveyedDocument[], readonly SurveyedDocument[]>();

/** The file need not have a kind. */
const isKustomization = ({object: {kind}, origin}: SurveyedDocument): boolean =>
  kind === 'Kustomization' || (kind === '' && /^kustomization\.ya?ml$/.test(basename(origin)));

/** Does it list this file, or the folder of this other Kustomization? */
function includes({object: {tree, node}, origin}: SurveyedDocument, path: string, isOfKustomization: boolean): boolean {
  const ofFlux = tree.text(node, 'spec', 'path');
  if (ofFlux !== undefined) return normalize(path).startsWith(join(ofFlux, sep));
  const listed = ['resources', 'bases'].flatMap((key) => tree.items(node, key));
  const wanted = join(isOfKustomization ? dirname(path) : path, sep);
  // Files that were joined without their names all have the name of the whole.
  return (
    (path === origin && !isOfKustomization) ||
    listed.some((item) => join(dirname(origin), tree.text(item) ?? '', sep) === wanted)
  );
}

/** Each way in which the member is rendered: from the Kustomization that lists its file to one that no other includes. */
export function kustomizationsOver(
  {origin, path}: MemberConfig,
  documents: readonly SurveyedDocument[],
): SurveyedDocument[][] {
  const all = FOUND.getOrInsertComputed(documents, () => documents.filter(isKustomization));
  const above = (chain: readonly SurveyedDocument[]): SurveyedDocument[][] => {
    const last = chain.at(-1);
    const next = all.filter(
      (one) => !chain.includes(one) && includes(one, last?.origin ?? origin ?? path, last !== undefined),
    );
    return next.length === 0 ? [[...chain]] : next.flatMap((one) => above([...chain, one]));
  };
  return above([]);
}

function imageAfter(image: ConfigImage, {object: {tree, node}}: SurveyedDocument): ConfigImage {
  const repository = repositoryOf(image.name);
  const entries = [...tree.items(node, 'images'), ...tree.items(node, 'spec', 'images')];
  const entry = entries.findLast((one) => repositoryOf(tree.text(one, 'name') ?? '') === repository);
  if (entry === undefined) return image;
  const [name = repository, tag, digest] = ['newName', 'newTag', 'digest'].map((key) => tree.text(entry, key));
  const version = `${tag === undefined ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
  const {path, line} = tree.word(entry);
  return {name: name + (version || image.name.slice(repository.length)), path, line, span: undefined};
}

/** The different images that the member gets. Empty: it has none. */
export function kustomizedImages(member: MemberConfig, documents: readonly SurveyedDocument[]): ConfigImage[] {
  const {image} = member;
  if (image === undefined) return [];
  const images = kustomizationsOver(member, documents).map((chain) => chain.reduce(imageAfter, image));
  return [...new Map(images.map((one) => [one.name, one])).values()];
}
