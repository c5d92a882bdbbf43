// runs/baseline/change/changed-lines.ts: the lines of a diff that have code in a binary, and the addresses of that code.

import type {Limit} from '../../../scenarios/search/lowered-limits.ts';
import {GoLines, type LineCode} from '../../../sim/linux/executable/go-lines.ts';
import type {GoTable} from '../../../sim/linux/executable/go-table.ts';
import type {ChangedLine} from './change.ts';
import {withBranches} from './changed-branches.ts';
import {limitsAt} from './changed-limits.ts';
import type {Edit, FileDiff, FileSide} from './source-diff.ts';
import {misplacedLine, recordedFiles} from './source-files.ts';

export interface PlacedDiff {
  readonly lines: ChangedLine[];
  /** The functions that have those lines, or into which they were inlined. */
  readonly functions: string[];
  readonly limits: Limit[];
  /** Sentences about the parts of the diff that are left out although they have code. */
  readonly warnings: string[];
}

type Lines = ReadonlyMap<number, LineCode>;

const FILES_NAMED = 3;
/** The compiler gives such a line the return of a function or the jump of a loop, but nobody would call it code. */
const ONLY_BRACKETS = /^[(){},]+(?:\s*\/\/.*)?$/;
const ENDS_BLOCK = /^(?:[})]|case |default:)/;

const isSource = (side: FileSide | undefined): side is FileSide =>
  side?.path.endsWith('.go') === true && !side.path.endsWith('_test.go');

const someOf = (names: readonly string[]): string =>
  names.slice(0, FILES_NAMED).join(', ') +
  (names.length > FILES_NAMED ? ` and ${names.length - FILES_NAMED} more` : '');

/** The files of one side of a diff in one binary. */
function locate(sides: readonly (FileSide | undefined)[], table: GoTable, differing: ReadonlySet<string>) {
  const program = new GoLines(table);
  const sources = sides.filter(isSource);
  const files = recordedFiles(sources, program, differing);
  const fitting = new Map<FileSide | undefined, Lines>();
  const misfits: string[] = [];
  for (const side of sources) {
    const file = files.get(side.path);
    if (file === undefined) continue;
    const line = misplacedLine(side, file, program);
    if (line === undefined) fitting.set(side, program.linesIn(file));
    else misfits.push(`${side.path}:${line}`);
  }
  return {fitting, misfits, absent: sources.map(({path}) => path).filter((path) => !files.has(path))};
}

/**
 * Removed code cannot run, but a run can pass the place where it was. That is the next line with code in the same
 * function, or the previous one if the removed lines were the end of a block. Undefined: they had no code, or their
 * function is gone too.
 */
function lineNextTo({removed, next}: Edit, {texts}: FileSide, before: Lines, after: Lines): number | undefined {
  const name = removed.map((line) => before.get(line)?.name).find((one) => one !== undefined);
  const own = [...after]
    .filter(([line, code]) => code.name === name && !ONLY_BRACKETS.test(texts.get(line) ?? ''))
    .map(([line]) => line)
    .sort((a, b) => a - b);
  const [earlier, later] = [own.findLast((line) => line < next), own.find((line) => line >= next)];
  const following = [...texts].find(([line, text]) => line >= next && text !== '' && !text.startsWith('//'));
  return ENDS_BLOCK.test(following?.[1] ?? '') ? (earlier ?? later) : (later ?? earlier);
}

/** `differing`: the functions whose machine code differs between the builds. */
export function placeDiff(
  diff: readonly FileDiff[],
  tables: {readonly before: GoTable | undefined; readonly after: GoTable},
  differing: ReadonlySet<string>,
): PlacedDiff {
  const files = diff.filter(({edits}) => edits.length > 0);
  const [oldSides, newSides] = [files.map(({before}) => before), files.map(({after}) => after)];
  const now = locate(newSides, tables.after, differing);
  const old = tables.before && locate(oldSides, tables.before, differing);
  const edited: ChangedLine[][] = [];
  const functions = new Set<string>();
  const undecoded: string[] = [];
  for (const {before, after, edits} of files) {
    const [oldLines, newLines] = [old?.fitting.get(before), now.fitting.get(after)];
    if (after === undefined || newLines === undefined) continue;
    const seen = new Set<number>();
    for (const edit of edits) {
      const added = edit.added.filter((line) => newLines.has(line) && !ONLY_BRACKETS.test(after.texts.get(line) ?? ''));
      const numbers =
        added.length > 0 || oldLines === undefined ? added : [lineNextTo(edit, after, oldLines, newLines) ?? []].flat();
      const own: ChangedLine[] = [];
      for (const line of numbers.filter((one) => !seen.has(one))) {
        const {name, containers, addresses} = newLines.get(line) as LineCode;
        seen.add(line);
        for (const one of [name, ...containers]) functions.add(one);
        if (addresses.length === 0) undecoded.push(`${after.path}:${line}`);
        else own.push({file: after.path, line, function: name, text: after.texts.get(line), addresses});
      }
      edited.push(own);
    }
  }
  const lines = [...Map.groupBy(withBranches(edited, tables.after, functions), ({file}) => file).values()].flatMap(
    (own) => own.sort((a, b) => a.line - b.line),
  );
  const misfit = (what: string, places: readonly string[], result: string): string[] =>
    places.length === 0
      ? []
      : [
          `The diff does not fit ${what}, which has code where the diff has a comment or an empty line: ${someOf(places)}. ${result}`,
        ];
  const warnings = [
    ...misfit('the binary', now.misfits, 'The lines of such files are not measured. Was it built from another commit?'),
    ...misfit(
      'the baseline',
      old?.misfits ?? [],
      'Code that was only removed from such files is not measured. Does the diff begin at the commit of the baseline?',
    ),
    ...(undecoded.length === 0 ? [] : [`Lines with unknown instructions are not measured: ${someOf(undecoded)}.`]),
  ];
  if (lines.length === 0 && now.absent.length > 0 && now.fitting.size + now.misfits.length === 0)
    warnings.push(
      `The binary has no code from any Go file of the diff: ${someOf(now.absent)}. That is usual for a change of a tool or a client. Otherwise, its paths must begin at the root of the repository.`,
    );
  return {lines, functions: [...functions], limits: limitsAt(lines, tables.after), warnings};
}
