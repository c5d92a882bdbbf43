// sim/linux/go-runtime/steady-runtime.ts: changes to the code of Go's runtime in a process, so that two builds of a program make the
// same choices. Each change needs code that it recognises, and is left out otherwise: the program still runs correctly
// then, and only parts from its twin sooner (go-support.ts says so). docs/contributors/schedules.md has the reasons.
import {PAGE_BYTES} from '../calls/abi.ts';
import type {GoTable} from '../executable/go-table.ts';
import type {Changes, SteadyPlaces} from '../processors/processor.ts';
import type {Code} from '../processors/program.ts';
import {CLOCK} from '../tracing/clock-page.ts';
import {POINTER_NUMBERS, POINTER_NUMBERS_BYTES} from '../tracing/layout.ts';

/** The heap is not collected below 2^26 bytes, in place of 2^22. */
const HEAP_MIN_SHIFT = {usual: 22, steady: 26} as const;

const replaceWith =
  (bytes: Buffer) =>
  ({address, bytes: old}: Code): Code[] =>
    old.length >= bytes.length ? [{address, bytes}] : [];

const MAPS = 'internal/runtime/maps';

function placesOf(table: GoTable): SteadyPlaces & {readonly page: number} {
  const {layout} = table.file.processor;
  const first = table.functions[0]?.address ?? 0;
  const [code, page] = [layout.near(first, 'steadyCode'), layout.near(first, 'clockPage')];
  const word = (index: number): number => page + CLOCK.ofMoment + index * 8;
  return {map: word(0), rand: word(1), select: word(2), pointer: word(3), code, page};
}

/**
 * Since Go 1.27, the plain hash of eight bytes is inlined into its users, and only the one with AES is a function. So the
 * flag that chooses AES is set, and all three hashes with AES are replaced. They must be in assembly, which is never
 * inlined: a map with two different hashes would lose its keys. go: MemHash64 and AlgInit in internal/runtime/maps.
 */
function inlinedHashPatches(table: GoTable, places: SteadyPlaces): Code[] {
  const {code, runtime} = table.file.processor;
  const [chooser, plain, init] = ['MemHash64', 'memHashFallback', 'AlgInit'].map((name) =>
    table.named(`${MAPS}.${name}`),
  );
  const [of64, of32, ofAny] = ['memHash64AES', 'memHash32AES', 'memHashAES'].map((name) => {
    const found = table.named(`${MAPS}.${name}`);
    return found && table.framesAt(found.address)[0]?.file.endsWith('.s') === true ? found : undefined;
  });
  if (!(chooser && plain && init && of64 && of32 && ofAny)) return [];
  const all = table.instructionsOf(chooser) ?? [];
  const call = all.findIndex(({kind, target = 0}) => kind === 'call' && chooser.address + target === of64.address);
  const [test, branch] = [all[call - 2], all[call - 1]];
  if (test?.kind !== 'other' || test.target === undefined || branch?.kind !== 'branch') return [];
  const flag = chooser.address + test.target;
  // Go 1.28 clears the flag if the processor has no AES, so those instructions are skipped.
  const stores = table.instructionsOf(init)?.filter(({target}) => target === flag - init.address);
  if (stores === undefined) return [];
  return [
    {address: flag, bytes: Buffer.of(1)},
    ...stores.map(({at, end}) => ({
      address: init.address + at,
      bytes: code.jump(init.address + at, init.address + end),
    })),
    {address: of64.address, bytes: runtime.steady.jumpWithKey(of64.address, 64, places)},
    {address: of32.address, bytes: runtime.steady.jumpWithKey(of32.address, 32, places)},
    {address: ofAny.address, bytes: code.jump(ofAny.address, plain.address)},
  ];
}

export type SteadyPart = 'rand' | 'maps' | 'pointers' | 'select' | 'heap';

/** A part is empty if its code is not recognised. `isOneOfMany`: so many processes run that each gets only half of the heap. */
export function steadyPatches(table: GoTable, isOneOfMany: boolean): Record<SteadyPart, Code[]> {
  const {steady} = table.file.processor.runtime;
  const places = placesOf(table);
  const change = (name: string, patchesFor: (old: Code) => Code[]): Code[] => {
    const found = table.named(name);
    return found === undefined ? [] : patchesFor(table.codeOf(found));
  };
  return {
    // Go has a generator for each thread, and it is chance which thread runs a goroutine.
    rand: change('runtime.rand', replaceWith(steady.rand(places))),
    // A map that is made or iterated draws nothing, so one more of them changes no other.
    maps: change(`${MAPS}.rand`, replaceWith(steady.randOfMaps(places))),
    // Addresses move with every allocation, and would order the maps that have pointers as keys. So in the hash of eight
    // bytes, a pointer into the heap gets a number when it is first hashed, and keeps it. The numbers are in a table with
    // one place for 8 bytes of a GiB; pointers that share a place only collide.
    pointers: [
      ...change('runtime.memhash64', (old) => steady.hashPatches(old, places)),
      ...inlinedHashPatches(table, places),
    ],
    // `select` has its generator inlined, with a state that it shares with caches of the runtime. It gets its own.
    select: change('runtime.selectgo', (old) => steady.selectPatches(old, places)),
    // A collection reorders goroutines, and an added allocation moves it. With a larger minimum, most runs have none.
    heap: change('runtime.(*gcControllerState).init', (old) =>
      steady.heapPatches(old, HEAP_MIN_SHIFT.usual, HEAP_MIN_SHIFT.steady - Number(isOneOfMany)),
    ),
  };
}

export function steadyRuntime(table: GoTable, isOneOfMany: boolean): Changes {
  const patches = Object.values(steadyPatches(table, isOneOfMany)).flat();
  if (patches.length === 0) return {};
  const places = placesOf(table);
  return {
    memory: [
      {address: places.page, length: PAGE_BYTES, content: 'clock page'},
      {address: POINTER_NUMBERS, length: POINTER_NUMBERS_BYTES, content: 'zeros'},
    ],
    page: {address: places.code, bytes: table.file.processor.runtime.steady.hash64(places)},
    patches,
  };
}
