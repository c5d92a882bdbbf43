// sim/linux/traps/stall-places.ts: the places inside the functions of a Go program at which a goroutine can stall. Their names
// contain no address, so they mean the same in another build.
import type {StallTrap} from '../../function-traps.ts';
import {blocksOf} from '../executable/go-blocks.ts';
import {GoLines} from '../executable/go-lines.ts';
import type {FunctionSpec} from '../supervision.ts';
import {synchronizationsIn} from './preemption.ts';

export interface StallPlace {
  /** `mvcc.(*store).Compact#2` for the second operation on a lock or a channel, or `kvstore.go:210` for a line. */
  readonly name: string;
  readonly addresses: readonly number[];
}

type Functions = FunctionSpec['own'];

const knownLocks = new WeakMap<Functions, readonly StallPlace[]>();
const knownPlaces = new WeakMap<Functions, Map<string, StallPlace>>();
const knownLines = new WeakMap<Functions, GoLines>();

function locksOf({table, own}: FunctionSpec): readonly StallPlace[] {
  return knownLocks.getOrInsertComputed(own, () =>
    own.flatMap((one) =>
      synchronizationsIn(table, one).flatMap((address, index) =>
        table.isSafePoint(one, address) ? [{name: `${one.name}#${index + 1}`, addresses: [address]}] : [],
      ),
    ),
  );
}

/** Of the program's own functions. */
export function ownLinesOf({table, own}: FunctionSpec): GoLines {
  return knownLines.getOrInsertComputed(own, () => new GoLines(table, own));
}

export const nameOfLine = ({file, line}: {readonly file: string; readonly line: number}): string => `${file}:${line}`;

export function parseLine(name: string): {readonly path: string; readonly line: number} {
  const colon = name.lastIndexOf(':');
  return {path: name.slice(0, colon), line: Number(name.slice(colon + 1))};
}

/** In each block with code of the line, its first instruction at which Go allows a preemption. */
function addressesOfLine(functions: FunctionSpec, name: string): number[] {
  const {table} = functions;
  const {path, line} = parseLine(name);
  const program = ownLinesOf(functions);
  return program.filesEndingWith(path).flatMap((file) => {
    const containers = program.linesIn(file).get(line)?.containers;
    const withLine = program.functionsIn(file).filter((one) => containers?.has(one.name));
    return withLine.flatMap((one) => {
      const framesAt = table.sourceOf(one);
      const fits = (address: number): boolean =>
        framesAt(address).some((frame) => frame.file === file && frame.line === line) &&
        address !== one.address &&
        table.isSafePoint(one, address);
      return (blocksOf(table, one) ?? []).flatMap((block) => block.find(fits) ?? []);
    });
  });
}

/** Lines without code are left out. */
export function stallPlacesOf(functions: FunctionSpec, at: StallTrap['at']): readonly StallPlace[] {
  if (at === 'locks') return locksOf(functions);
  const known = knownPlaces.getOrInsertComputed(functions.own, () => new Map<string, StallPlace>());
  return [...new Set(at)].flatMap((name) => {
    const place = known.getOrInsertComputed(name, () => ({name, addresses: addressesOfLine(functions, name)}));
    return place.addresses.length > 0 ? [place] : [];
  });
}
