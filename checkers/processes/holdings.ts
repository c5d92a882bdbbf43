// checkers/processes/holdings.ts: what one process holds, by the place that has created it.

import type {Goroutine, HeapReading, Opened} from '../../base/go-process.ts';
import {plainFunctionName} from '../../history/findings/crash-site.ts';
import {goroutinesText, isOfEtcd, ownFrameOf, placeOf, stackText} from './go-stacks.ts';
import {heapChange} from './growth.ts';
import {boundOf, growsWithWork, holderOf, type Resource, type Scale, type Stack} from './holders.ts';

export interface Holding {
  readonly rule: 'goroutines-leak' | 'connections-leak' | 'files-leak' | 'memory-leaks' | 'gauge-leaks';
  readonly place: string;
  /** Tells the holdings of one place apart. */
  readonly part?: string;
  /** Without what the entries and the WAL files of the repetitions explain. */
  readonly amount: number;
  /** A holder may keep so many, however much work the process does. */
  readonly bound?: number;
  readonly stack?: string;
}

/** By rule, place and part. */
export type Holdings = ReadonlyMap<string, Holding>;

export function goroutinesIn(goroutines: readonly Goroutine[]): Holding[] {
  const all = goroutines.filter(isOfEtcd);
  return [...Map.groupBy(all, ({createdBy}) => plainFunctionName(createdBy.name))].map(([place, own]) => ({
    rule: 'goroutines-leak',
    place,
    amount: own.length,
    // Those of the last repetition show where the leaked ones wait.
    stack: goroutinesText(own.toSorted((a, b) => b.id - a.id).slice(0, 1)),
  }));
}

/** How many resources each stack has created. */
type Counts = readonly (readonly [Stack, number])[];

/** One function can fill a bounded table in one line and leak in the next, and the table would hide the leak. */
const lineOf = (stack: Stack): string => `${placeOf(stack)}:${ownFrameOf(stack)?.line}`;

function byLine(rule: Holding['rule'], resource: Resource, counts: Counts, scale: Scale): Holding[] {
  return [...Map.groupBy(counts, ([stack]) => holderOf(resource, stack))].flatMap(([holder, held]) =>
    [...Map.groupBy(held, ([stack]) => lineOf(stack))].map(([line, own]) => {
      const [[stack] = [[]]] = own.toSorted(([, a], [, b]) => b - a);
      const count = own.reduce((sum, [, one]) => sum + one, 0);
      const bound = boundOf(holder, scale);
      const isOfWork = holder !== undefined && growsWithWork(holder);
      const amounts = isOfWork ? {amount: Math.max(0, count - bound)} : {amount: count, bound};
      return {rule, place: placeOf(stack), part: `${line} ${holder?.what}`, ...amounts, stack: stackText(stack)};
    }),
  );
}

export function descriptorsIn(opened: readonly Opened[], scale: Scale): Holding[] {
  const countsOf = (wanted: Opened['kind']): Counts =>
    opened.filter(({kind, stack}) => kind === wanted && stack.length > 0).map(({stack}) => [stack, 1]);
  return [
    ...byLine('files-leak', 'files', countsOf('file'), scale),
    ...byLine('connections-leak', 'connections', countsOf('connection'), scale),
  ];
}

/** Gauges that count what is under way. The others measure data, or are positions in the log. */
const COUNTS_WORK = /watch|stream|pending|in_?flight|coalesc/;

/** `text`: the page /metrics. */
export function gaugesIn(text: string): Holding[] {
  return [...text.matchAll(/^# TYPE (etcd_\w+) gauge\n((?:\1[ {].*\n)+)/gm)].flatMap(([, place = '', lines = '']) => {
    const amount = [...lines.matchAll(/ (\S+)\n/g)].reduce((sum, [, value]) => sum + Number(value), 0);
    return COUNTS_WORK.test(place) ? [{rule: 'gauge-leaks' as const, place, amount}] : [];
  });
}

/**
 * Go packs small objects without pointers into blocks of this size, and its profile names only the stack of the first.
 * So a block that is still alive says nothing about that stack. go: mallocgcTiny.
 */
const SHARED_BLOCK_BYTES = 16;

/** A reading has only what the process has allocated while it recorded. */
export function objectsIn(reading: HeapReading, scale: Scale): Holding[] {
  const live = heapChange([], [reading], (made, freed, bytes) => (bytes === SHARED_BLOCK_BYTES ? 0 : made - freed));
  // What the driver keeps for its own reports is ours, and no leak of etcd.
  const ofEtcd = [...live].filter(([stack]) => !placeOf(stack).startsWith('main.'));
  return byLine('memory-leaks', 'objects', ofEtcd, scale);
}

export const keyed = (all: readonly Holding[]): Holdings =>
  new Map(all.map((holding) => [`${holding.rule} ${holding.place} ${holding.part}`, holding]));
