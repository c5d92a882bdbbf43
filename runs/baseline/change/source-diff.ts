// runs/baseline/change/source-diff.ts: a unified diff as the lines that it adds and removes in each file.
import {diffArrays, parsePatch, type StructuredPatch} from 'diff';
import {InputError} from '../../../base/input-error.ts';

/** Options of `git diff` for the format that readDiff() takes, whatever the user has configured. More context shows better whether a diff fits. */
export const GIT_DIFF_FORMAT: readonly string[] = [
  '--no-color',
  '--no-ext-diff',
  '--no-textconv',
  '--src-prefix=a/',
  '--dst-prefix=b/',
  '--unified=10',
];

/** Lines that were replaced together. Either list may be empty. */
export interface Edit {
  /** Numbers in the old file. */
  readonly removed: number[];
  /** Numbers in the new file. */
  readonly added: number[];
  /** The line of the new file that follows. */
  next: number;
}

/** One version of a file. */
export interface FileSide {
  /** From the root of the repository. */
  readonly path: string;
  /** The lines that the diff shows, by their numbers, without the spaces around them. */
  readonly texts: ReadonlyMap<number, string>;
}

export interface FileDiff {
  /** Undefined: the file is new. */
  readonly before: FileSide | undefined;
  /** Undefined: it was deleted. */
  readonly after: FileSide | undefined;
  readonly edits: readonly Edit[];
}

const NO_FILE = '/dev/null';
const ADVICE = 'give the output of `git diff` or `diff -ru`';

/** `place` begins each message. Binary files and mere renames have no edits. Throws InputError. */
export function readDiff(text: string, place: string): FileDiff[] {
  if (text.trim() === '') throw new InputError(`${place}: the diff is empty, so it names no change`);
  let patches: StructuredPatch[];
  try {
    patches = parsePatch(text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n'));
  } catch (error) {
    const reason = (error as Error).message.slice(0, 200);
    throw new InputError(`${place}: the diff is damaged or cut off (${reason}); ${ADVICE}`);
  }
  const named = patches.filter(({newFileName, hunks, isGit}) => newFileName && (hunks.length > 0 || isGit === true));
  if (named.length === 0) throw new InputError(`${place}: this is not a unified diff; ${ADVICE}, without colours`);
  if (named.some(({hunks}) => hunks.some(({newStart}) => Number.isNaN(newStart))))
    throw new InputError(`${place}: the diff is damaged: a line with @@ has no line numbers; ${ADVICE}`);
  const files = named.map(fileOf);
  const seen = new Set<string>();
  for (const path of files.flatMap(({after}) => after?.path ?? [])) {
    if (seen.has(path))
      throw new InputError(
        `${place}: it changes ${path} twice, as a series of commits does; give one diff for all of them, as from \`git diff A...B\``,
      );
    seen.add(path);
  }
  return files;
}

/** Without the folders that stand for the two versions, such as a/ and b/. */
function pathsOf({oldFileName = '', newFileName = '', isGit}: StructuredPatch): [string, string] {
  const [before, after] = [oldFileName.split('/'), newFileName.split('/')];
  const plain = (path: string): string => path.replace(/^(?:[abciow]|\.)\//, '');
  const isOneFile = isGit !== true && before.at(-1) === after.at(-1) && oldFileName !== newFileName;
  if (!isOneFile) return [plain(oldFileName), plain(newFileName)];
  const shared = after.slice(after.findLastIndex((part, at) => part !== before.at(at - after.length)) + 1).join('/');
  return [shared, shared];
}

/** Without the sign, and without the spaces with which gofmt aligns fields and values. Those in a string stay. */
const unaligned = (line: string): string =>
  line.slice(1).replace(/^[^"'`]*/, (code) => code.replaceAll(/(?<=\S) {2,}/g, ' '));

/** One longer name realigns its neighbours. They can be on the path of every request, and are no change. */
function withoutRealigned(lines: readonly string[]): string[] {
  const result: string[] = [];
  for (let from = 0; from < lines.length;) {
    let to = from;
    while (/^[+-]/.test(lines[to] ?? '')) to++;
    const [removed, added] = ['-', '+'].map((sign) => lines.slice(from, to).filter((one) => one.startsWith(sign))) as [
      string[],
      string[],
    ];
    for (const part of diffArrays(removed.map(unaligned), added.map(unaligned))) {
      const old = part.added ? [] : removed.splice(0, part.count);
      const own = part.removed ? [] : added.splice(0, part.count);
      result.push(...(part.added || part.removed ? [...old, ...own] : own.map((line) => ` ${line.slice(1)}`)));
    }
    result.push(...lines.slice(to, to + 1));
    from = to + 1;
  }
  return result;
}

function fileOf(patch: StructuredPatch): FileDiff {
  const [oldTexts, newTexts] = [new Map<number, string>(), new Map<number, string>()];
  const edits: Edit[] = [];
  for (const {oldStart, newStart, lines} of patch.hunks) {
    let [oldLine, newLine] = [oldStart, newStart];
    let edit: Edit | undefined;
    for (const line of withoutRealigned(lines.filter((one) => !one.startsWith('\\')))) {
      const [sign, text] = [line[0], line.slice(1).trim()];
      if (sign !== '+' && sign !== '-') edit = undefined;
      else if (edit === undefined) {
        edit = {removed: [], added: [], next: newLine};
        edits.push(edit);
      }
      if (sign === '-') edit?.removed.push(oldLine);
      if (sign === '+') edit?.added.push(newLine);
      if (sign !== '+') oldTexts.set(oldLine++, text);
      if (sign !== '-') newTexts.set(newLine++, text);
      if (edit !== undefined) edit.next = newLine;
    }
  }
  const [before, after] = pathsOf(patch);
  return {
    before: patch.isCreate === true || before === NO_FILE ? undefined : {path: before, texts: oldTexts},
    after: patch.isDelete === true || after === NO_FILE ? undefined : {path: after, texts: newTexts},
    edits,
  };
}
