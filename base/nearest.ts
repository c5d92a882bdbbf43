// base/nearest.ts: names that resemble a misspelled one, for error messages.
import leven from 'leven';

/** The names that resemble `name` most, best first. Names of equal distance are in alphabetical order. */
export function nearestNames(name: string, names: readonly string[], countMax = 1): string[] {
  const distances = new Map(names.map((candidate) => [candidate, distanceOf(name, candidate)]));
  return [...distances]
    .sort(([a, far], [b, near]) => far - near || (a < b ? -1 : 1))
    .slice(0, countMax)
    .map(([candidate]) => candidate);
}

/** Like nearestNames(), without names that the user cannot have meant: more than a third of the letters differ. */
export function similarNames(name: string, names: readonly string[], countMax = 1): string[] {
  const isSimilar = (candidate: string) =>
    leven(name.toLowerCase(), candidate.toLowerCase()) * 3 <= Math.max(name.length, candidate.length) ||
    (name.length >= 3 && candidate.includes(name.toLowerCase()));
  return nearestNames(name, names.filter(isSimilar), countMax);
}

/** What other tools call things, and the names that etcd or etcdsim has for them. */
const SYNONYMS: ReadonlyMap<string, readonly string[]> = new Map([
  ['version', ['release']],
  ['nodes', ['members']],
  ['node', ['member', 'on']],
  ['replicas', ['members']],
  ['size', ['members']],
  ['args', ['flags']],
  ['name', ['title']],
  ['wait', ['sleep']],
  ['delay', ['sleep']],
  ['duration', ['for']],
  ['set', ['put']],
  ['write', ['put']],
  ['read', ['get']],
  ['del', ['delete']],
  ['crash', ['kill']],
  ['assert', ['expect']],
  ['rev', ['revision']],
]);
/** Names that share this many first letters are forms of one word, as `clients` and `clientCount` are. */
const STEM_LENGTH = 5;

/** The name that the user probably meant: a known synonym, or a close spelling. Undefined: any guess would mislead. */
export function meantName(name: string, names: readonly string[]): string | undefined {
  const synonym = SYNONYMS.get(name)?.find((one) => names.includes(one));
  const stem = name.toLowerCase().slice(0, STEM_LENGTH);
  const related = names.filter((one) => stem.length > 1 && one.toLowerCase().startsWith(stem));
  const letters = (text: string): string => [...text].sort().join('');
  const shuffled = names.filter((one) => letters(one) === letters(name));
  return synonym ?? nearestNames(name, [...similarNames(name, names), ...related, ...shuffled])[0];
}

/** Lists of up to this length are short enough for an error message. */
const LISTED_MAX = 17;

/** How the message about an unknown name ends: with the name that was meant, or with the valid names. */
export function nameAdvice(name: string, names: readonly string[]): string {
  const meant = meantName(name, names);
  if (meant !== undefined) return `; the nearest is ${meant}`;
  return names.length === 0 || names.length > LISTED_MAX ? '' : `; use one of: ${names.join(', ')}`;
}

/** Letters to change, less those that both names start with: `clients` means `clientCount` and not `weights`. */
function distanceOf(name: string, candidate: string): number {
  const [a, b] = [name.toLowerCase(), candidate.toLowerCase()];
  let sameCount = 0;
  while (sameCount < a.length && a[sameCount] === b[sameCount]) sameCount++;
  return leven(a, b) - sameCount;
}
