// commands/stress/places.ts: the places at which a test's goroutines can be late, and when a run without delays reaches them.
import {posix} from 'node:path';
import {armPlaces} from '../../scenarios/go-test/delay-traps.ts';
import type {TestObservers} from '../../scenarios/go-test/run-test.ts';
import type {GoFunction, GoTable} from '../../sim/linux/executable/go-table.ts';
import {nameOfLine, ownLinesOf} from '../../sim/linux/traps/stall-places.ts';

/** Each pass costs two stops. So a place is watched for a few passes, and then rests for a part of the run. */
const PASSES = {first: 10, later: 3} as const;
const RESTS_IN_RUN = 24;
/** How much more often a place is chosen than one in a library. */
const WEIGHTS = {aimed: 128, test: 16, package: 8, project: 4, library: 1} as const;

/** Goroutines that have passed a place one after the other, from a certain time on. */
export interface Passes {
  readonly fromUs: number;
  count: number;
  /** More may have followed. */
  isFull: boolean;
}

export interface ReachedPlace {
  readonly place: string;
  readonly function: string;
  readonly weight: number;
  readonly passes: Passes[];
}

const fileOf = (table: GoTable, {address}: GoFunction): string => table.framesAt(address).at(-1)?.file ?? '';
const isTestFile = (file: string): boolean => file.endsWith('_test.go');

const known = new WeakMap<GoTable, readonly GoFunction[]>();

/** All but Go's own packages, whose locks the runtime needs, and generated code, which has none. */
export function ownFunctionsOf(table: GoTable): readonly GoFunction[] {
  const ofGo = table
    .framesAt(table.named('runtime.main')?.address ?? 0)
    .at(-1)
    ?.file.replace(/runtime\/\w+\.go$/, '');
  const isOwn = (one: GoFunction): boolean => {
    if (/^[^/[(]+\.[^/[(]+\//.test(one.fullName)) return true;
    const file = fileOf(table, one);
    // With -trimpath, only its tests show that a module without a domain is no part of Go.
    return isTestFile(file) || (ofGo !== '' && file.startsWith('/') && !file.startsWith(ofGo ?? ''));
  };
  return known.getOrInsertComputed(table, () => table.functions.filter(isOwn));
}

/** go.etcd.io, or github.com/user. */
const ownerOf = ({fullName}: GoFunction): string => /^(?:git\w+\.com\/)?[^/]*/.exec(fullName)?.[0] ?? '';

interface WatchedTest {
  readonly name: string;
  /** How long it takes. */
  readonly endUs: number;
  /** Lines outside of test files. */
  readonly aimedAt: readonly string[];
}

/** `ran`: the functions that the test executes. The places grow while it runs. */
export function watchPlaces(
  table: GoTable,
  ran: readonly GoFunction[],
  {name, endUs, aimedAt}: WatchedTest,
): {readonly places: ReadonlyMap<string, ReachedPlace>; readonly watched: NonNullable<TestObservers['watched']>} {
  const test = ran.find(({fullName}) => fullName.endsWith(`.${name}`));
  const folder = test && posix.dirname(fileOf(table, test));
  const weightOf = (one: GoFunction): number => {
    const file = fileOf(table, one);
    if (isTestFile(file)) return WEIGHTS.test;
    if (posix.dirname(file) === folder) return WEIGHTS.package;
    return test !== undefined && ownerOf(one) === ownerOf(test) ? WEIGHTS.project : WEIGHTS.library;
  };
  const ofTests = ownLinesOf({table, own: ran.filter((one) => isTestFile(fileOf(table, one)))});
  const lines = ofTests.files
    .filter(isTestFile)
    .flatMap((file) => [...ofTests.linesIn(file).keys()].map((line) => nameOfLine({file, line})));
  const places = new Map<string, ReachedPlace>();
  const restsUntilUs = new Map<string, number>();
  const arm: NonNullable<TestObservers['watched']>['arm'] = (machine) =>
    armPlaces(machine, [...lines, ...aimedAt], true, {
      matches: () => true,
      restsUntilUs: (place) => restsUntilUs.get(place) ?? 0,
      reached: () => 0,
      passes(place, address) {
        const one = table.at(address) as GoFunction;
        const reached = places.getOrInsertComputed(place, () => ({
          place,
          function: one.name,
          weight: aimedAt.includes(place) ? WEIGHTS.aimed : weightOf(one),
          passes: [],
        }));
        const {passes} = reached;
        if (passes.at(-1)?.isFull !== false)
          passes.push({fromUs: restsUntilUs.get(place) ?? 0, count: 0, isFull: false});
        const last = passes.at(-1) as Passes;
        last.isFull = ++last.count >= (passes.length === 1 ? PASSES.first : PASSES.later);
        if (last.isFull) restsUntilUs.set(place, machine.kernel.nowUs + Math.ceil(endUs / RESTS_IN_RUN));
        return true;
      },
    });
  return {places, watched: {functions: ran, arm}};
}
