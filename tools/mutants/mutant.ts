// tools/mutants/mutant.ts: one small defect of the server, as replacements of text. It is applied to a copy of the checkout only.

/** One changed place. */
export interface Replacement {
  /** Below server-core/. */
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly before: string;
  readonly after: string;
}

/** What is changed, and where campaigns search for it. */
export interface Defect extends Replacement {
  readonly name: string;
  /** Other places, if one is not enough. */
  readonly more?: readonly Replacement[];
  /** An import that `after` needs, under a name that `file` does not use. */
  readonly imports?: string;
  /** The scenarios that should find it; they take turns. */
  readonly scenarios: readonly string[];
}

/** A defect from a file. */
export interface Patch {
  readonly name: string;
  /** The text that `git apply` reads. */
  readonly patch: string;
}

/** For `imports`: `endMember(text)` ends the member as a panic of etcd does. */
export const END_MEMBER = "import {panic as endMember} from '../../base/env/program-panic.ts';";

/** A defect that was written by hand. */
export interface Mutant extends Omit<Defect, 'scenarios'> {
  /** The guarantee that it breaks. */
  readonly rule: string;
  /** Where that guarantee is documented. */
  readonly source: string;
  /** The scenario that should find it. */
  readonly scenario: string;
}

type Named = Replacement & Pick<Defect, 'name'>;

/** The code has changed since the mutant was written. */
export class MisfitError extends Error {}

/** The text with one replacement. Throws MisfitError if the code has changed. */
export function mutated({name, file, before, after}: Named, text: string): string {
  const count = text.split(before).length - 1;
  if (count !== 1)
    throw new MisfitError(`mutant ${name}: its text occurs ${count} times in server-core/${file}, not once`);
  return text.replace(before, () => after);
}

/** Every place that a defect changes. */
export const replacementsOf = (defect: Omit<Defect, 'scenarios'>): Named[] =>
  [defect, ...(defect.more ?? [])].map(({file, before, after}) => ({name: defect.name, file, before, after}));

/** The new text of each file that a defect changes; `read` returns the old one. Throws if the code has changed. */
export function mutatedFiles(defect: Omit<Defect, 'scenarios'>, read: (file: string) => string): Map<string, string> {
  const texts = new Map<string, string>();
  for (const one of replacementsOf(defect)) texts.set(one.file, mutated(one, texts.get(one.file) ?? read(one.file)));
  // At the end, so that the lines of the file keep their numbers.
  if (defect.imports !== undefined) texts.set(defect.file, `${texts.get(defect.file)}${defect.imports}\n`);
  return texts;
}

/** Lines around a change that are shown with it. */
const CONTEXT = 3;

/** The change as a unified diff. */
export function diffLines(defect: Named, text: string): string[] {
  const old = text.split('\n');
  const now = mutated(defect, text).split('\n');
  let start = 0;
  while (start < old.length && old[start] === now[start]) start++;
  let same = 0;
  while (same < Math.min(old.length, now.length) - start && old.at(-1 - same) === now.at(-1 - same)) same++;
  const from = Math.max(0, start - CONTEXT);
  const before = old.slice(from, start);
  const after = old.slice(old.length - same, old.length - same + CONTEXT);
  const removed = old.slice(start, old.length - same);
  const added = now.slice(start, now.length - same);
  const size = (changed: readonly string[]) => before.length + changed.length + after.length;
  return [
    `--- server-core/${defect.file}`,
    `+++ server-core/${defect.file} (${defect.name})`,
    `@@ -${from + 1},${size(removed)} +${from + 1},${size(added)} @@`,
    ...before.map((line) => ` ${line}`),
    ...removed.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
    ...after.map((line) => ` ${line}`),
  ];
}
