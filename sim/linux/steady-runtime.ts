// sim/linux/steady-runtime.ts: changes to the code of Go's runtime in a process, so that two builds of a program make the
// same choices. Each change needs code that it recognises, and is left out otherwise: the program still runs correctly
// then, and only parts from its twin sooner. docs/contributors/schedules.md has the reasons.
import {PAGE_BYTES} from './abi.ts';
import {CLOCK} from './clock-page.ts';
import type {GoTable} from './go-table.ts';
import {POINTER_NUMBERS, POINTER_NUMBERS_BYTES} from './layout.ts';
import type {Changes} from './processor.ts';
import type {Code} from './program.ts';

/** The heap is not collected below 2^26 bytes, in place of 2^22. */
const HEAP_MIN_SHIFT = {usual: 22, steady: 26} as const;

const replaceWith =
  (bytes: Buffer) =>
  ({address, bytes: old}: Code): Code[] =>
    old.length >= bytes.length ? [{address, bytes}] : [];

/** `isOneOfMany`: so many processes run that each gets only half of the heap. */
export function steadyRuntime(table: GoTable, isOneOfMany: boolean): Changes {
  const {layout, runtime} = table.file.processor;
  const {steady} = runtime;
  const first = table.functions[0]?.address ?? 0;
  const [code, page] = [layout.near(first, 'steadyCode'), layout.near(first, 'clockPage')];
  const word = (index: number): number => page + CLOCK.ofMoment + index * 8;
  const places = {map: word(0), rand: word(1), select: word(2), pointer: word(3), code};
  const change = (name: string, patchesFor: (old: Code) => Code[]): Code[] => {
    const found = table.named(name);
    return found === undefined ? [] : patchesFor(table.codeOf(found));
  };
  const patches = [
    // Go has a generator for each thread, and it is chance which thread runs a goroutine.
    ...change('runtime.rand', replaceWith(steady.rand(places))),
    // A map that is made or iterated draws nothing, so one more of them changes no other.
    ...change('internal/runtime/maps.rand', replaceWith(steady.randOfMaps(places))),
    // Addresses move with every allocation, and would order the maps that have pointers as keys. So in the hash of eight
    // bytes, a pointer into the heap gets a number when it is first hashed, and keeps it. The numbers are in a table with
    // one place for 8 bytes of a GiB; pointers that share a place only collide.
    ...change('runtime.memhash64', (old) => steady.hashPatches(old, places)),
    // `select` has its generator inlined, with a state that it shares with caches of the runtime. It gets its own.
    ...change('runtime.selectgo', (old) => steady.selectPatches(old, places)),
    // A collection reorders goroutines, and an added allocation moves it. With a larger minimum, most runs have none.
    ...change('runtime.(*gcControllerState).init', (old) =>
      steady.heapPatches(old, HEAP_MIN_SHIFT.usual, HEAP_MIN_SHIFT.steady - Number(isOneOfMany)),
    ),
  ];
  if (patches.length === 0) return {};
  return {
    memory: [
      {address: page, length: PAGE_BYTES, content: 'clock page'},
      {address: POINTER_NUMBERS, length: POINTER_NUMBERS_BYTES, content: 'zeros'},
    ],
    page: {address: code, bytes: steady.hash64(places)},
    patches,
  };
}
