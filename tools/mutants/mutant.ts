// tools/mutants/mutant.ts: one small defect of the server, as replacements of text. It is applied to a copy of the checkout only.

/** What is changed. */
export interface Replacement {
  readonly name: string;
  /** Below server-core/. */
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly before: string;
  readonly after: string;
}

export interface Defect extends Replacement {
  /** The scenarios that should find it; they take turns. */
  readonly scenarios: readonly string[];
}

/** A defect from a file. */
export interface Patch {
  readonly name: string;
  /** The text that `git apply` reads. */
  readonly patch: string;
}

/** A defect that was written by hand. */
export interface Mutant extends Replacement {
  /** The guarantee that it breaks. */
  readonly rule: string;
  /** Where that guarantee is documented. */
  readonly source: string;
  /** The scenario that should find it. */
  readonly scenario: string;
}

/** The code has changed since the mutant was written. */
export class MisfitError extends Error {}

/** The text with one replacement. Throws MisfitError if the code has changed. */
export function mutated({name, file, before, after}: Replacement, text: string): string {
  const count = text.split(before).length - 1;
  if (count !== 1)
    throw new MisfitError(`mutant ${name}: its text occurs ${count} times in server-core/${file}, not once`);
  return text.replace(before, () => after);
}

/** Lines around a change that are shown with it. */
const CONTEXT = 3;

/** The change as a unified diff. */
export function diffLines(defect: Replacement, text: string): string[] {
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
