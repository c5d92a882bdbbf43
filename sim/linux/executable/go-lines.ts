// sim/linux/executable/go-lines.ts: the lines of source files that have code in a Go program, and where that code is.

import {blocksOf} from './go-blocks.ts';
import type {GoFunction, GoTable} from './go-table.ts';

export interface LineCode {
  /** The function whose source has the line. */
  readonly name: string;
  /** The functions that contain its code: more than one if it was inlined, or is generic. */
  readonly containers: Set<string>;
  /** Its first instruction in each block. The line has run if one of them has. Empty: the code cannot be decoded. */
  readonly addresses: number[];
}

/** A folder such as v3 can be the version of a module, or a real folder, as in client/v3. */
export function spellingsOf(file: string): string[] {
  const parts = file.replace(/@v\d[^/]*/, '').split('/');
  const withoutOne = parts.flatMap((part, at) => (/^v\d+$/.test(part) ? [parts.toSpliced(at, 1)] : []));
  return [parts, ...withoutOne].map((one) => `/${one.join('/')}`);
}

export class GoLines {
  private readonly table: GoTable;
  private readonly byFile = new Map<string, GoFunction[]>();
  private readonly known = new Map<string, ReadonlyMap<number, LineCode>>();

  constructor(table: GoTable, functions: readonly GoFunction[] = table.functions) {
    this.table = table;
    for (const one of functions) {
      for (const file of table.filesOf(one)) {
        const inFile = this.byFile.getOrInsert(file, []);
        inFile.push(one);
      }
    }
  }

  /** As the compiler has recorded them. */
  get files(): string[] {
    return [...this.byFile.keys()];
  }

  /** `path`: a recorded name, or the end of one, with or without the version of its module. */
  filesEndingWith(path: string): string[] {
    const name = path.slice(path.lastIndexOf('/') + 1);
    const fits = (file: string): boolean => file === path || spellingsOf(file).some((one) => one.endsWith(`/${path}`));
    return this.files.filter((file) => file.endsWith(name) && fits(file));
  }

  /** Those that have code from this file. */
  functionsIn(file: string): readonly GoFunction[] {
    return this.byFile.get(file) ?? [];
  }

  /** By their numbers. The line of a call that was inlined has the code of the callee. */
  linesIn(file: string): ReadonlyMap<number, LineCode> {
    const known = this.known.get(file);
    if (known !== undefined) return known;
    const lines = new Map<number, LineCode>();
    for (const one of this.functionsIn(file)) this.addLines(file, one, lines);
    this.known.set(file, lines);
    return lines;
  }

  private addLines(file: string, one: GoFunction, lines: Map<number, LineCode>): void {
    const framesAt = this.table.sourceOf(one);
    const blocks = blocksOf(this.table, one);
    for (const block of blocks ?? [Array.from({length: one.size}, (_, at) => one.address + at)]) {
      const seen = new Set<number>();
      for (const address of block) {
        for (const {name, line} of framesAt(address).filter((frame) => frame.file === file)) {
          if (seen.has(line)) continue;
          seen.add(line);
          const code = lines.getOrInsertComputed(line, () => ({name, containers: new Set(), addresses: []}));
          code.containers.add(one.name);
          if (blocks !== undefined) code.addresses.push(address);
        }
      }
    }
  }
}
