// sim/linux/go-runtime/go-support.ts: the parts of a program's runtime and file that the supervisor does not recognise. It leaves each
// of them alone, so only this file can tell the user. history/left-out.ts says what follows from each.
import {goMinorOf} from '../executable/go-build.ts';
import type {GoTable} from '../executable/go-table.ts';
import {growthOf, preemptionOf} from '../traps/preemption.ts';
import {POLL_US} from './go-monitor.ts';
import {type SteadyPart, steadyPatches} from './steady-runtime.ts';

/** The minor release of the Go that .ci/install-newest-go installs. */
export const NEWEST_GO_MINOR = 27;

/** The runtime begins the table, and has no instructions that only some programs use. */
const FUNCTIONS_DECODED = 30;
/** Every program has it, with a check of its stack. */
const PLAIN_FUNCTION = 'runtime.main';

interface Part {
  /** The first minor release of Go that has the code. An older one lacks it by design. */
  readonly since: number;
  isRecognised(table: GoTable, steady: Record<SteadyPart, readonly unknown[]>): boolean;
}

const patch = (since: number, part: SteadyPart): Part => ({
  since,
  isRecognised: (_, steady) => steady[part].length > 0,
});

/** The linker drops it from a program without a `select`. */
const selectIn = (table: GoTable) => table.named('runtime.selectgo');

function canGuardSelect(table: GoTable): boolean {
  const {layout, runtime} = table.file.processor;
  const select = selectIn(table);
  if (select === undefined) return true;
  return runtime.selectGuard(table.codeOf(select), layout.near(select.address, 'selectGuard')) !== undefined;
}

function canStall(table: GoTable): boolean {
  const {stallPointOf = growthOf} = table.file.processor.runtime;
  const plain = table.named(PLAIN_FUNCTION);
  return plain !== undefined && stallPointOf(table, plain) !== undefined && preemptionOf(table) !== undefined;
}

function hasShortcuts(table: GoTable): boolean {
  const sysmon = table.named('runtime.sysmon');
  const hasUsualPoll = sysmon && table.instructionsOf(sysmon)?.some(({constant}) => constant === POLL_US);
  return hasUsualPoll === true && table.file.processor.runtime.hasAllShortcuts?.(table) !== false;
}

const canDecode = (table: GoTable): boolean =>
  table.functions
    .slice(0, FUNCTIONS_DECODED)
    .every((one) => table.instructionsOf(one) !== undefined || table.filesOf(one)[0]?.endsWith('.go') !== true);

const PARTS = {
  'go-release': {since: NEWEST_GO_MINOR + 1, isRecognised: () => false},
  'go-random-numbers': patch(22, 'rand'),
  'go-map-seeds': patch(24, 'maps'),
  'go-pointer-keys': patch(18, 'pointers'),
  'go-select-order': {since: 18, isRecognised: (table, {select}) => select.length > 0 || selectIn(table) === undefined},
  'go-heap-minimum': patch(18, 'heap'),
  'go-select-loops': {since: 18, isRecognised: canGuardSelect},
  'go-stalls': {since: 18, isRecognised: canStall},
  'go-instructions': {since: 18, isRecognised: canDecode},
  'go-inlined-calls': {since: 20, isRecognised: (table) => table.knowsInlinedCalls},
  'go-page-size': {since: 18, isRecognised: (table) => table.file.processor.runtime.canSetPageSize?.(table) !== false},
  'go-shortcuts': {since: 19, isRecognised: hasShortcuts},
} satisfies Record<string, Part>;

export type GoPart = keyof typeof PARTS | 'go-functions';

const known = new WeakMap<GoTable, readonly GoPart[]>();

function partsOf(table: GoTable): GoPart[] {
  const [minor, steady] = [goMinorOf(table.file), steadyPatches(table, false)];
  return (Object.entries(PARTS) as [GoPart, Part][])
    .filter(([, {since, isRecognised}]) => minor >= since && !isRecognised(table, steady))
    .map(([name]) => name);
}

/** `table`: undefined if it cannot be read. */
export function unrecognisedParts(table: GoTable | undefined): readonly GoPart[] {
  if (table === undefined) return ['go-functions'];
  return known.getOrInsertComputed(table, () => partsOf(table));
}
