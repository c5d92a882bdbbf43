// cluster/engines/binary/branches/decisions.ts: the branches of a binary, and its calls without a result. A night notes which runs
// execute each. Its report counts the branches, and the benchmark `branches` switches each off, to see whether a check notices.
import {hashText} from '../../../../base/digest.ts';
import type {GoTable} from '../../../../sim/linux/executable/go-table.ts';
import type {Decision} from './decision.ts';
import {branchesIn} from './etcd-branches.ts';
import {etcdFunctionsOf, textOfPlace} from './etcd-source.ts';
import {type Call, callsIn, withoutResult} from './void-calls.ts';

type Copy = Omit<Decision, 'id'>;

const copyOfCall = ({place, address, length}: Call): Copy => ({
  kind: 'call',
  place,
  entrances: [{address, length, fallsIn: false, witness: address}],
});

function find(table: GoTable): Decision[] {
  const branches: Copy[] = [];
  const calls: Call[] = [];
  for (const code of etcdFunctionsOf(table)) {
    branches.push(...branchesIn(code));
    calls.push(...callsIn(code));
  }
  const copies = [...branches, ...withoutResult(calls).map(copyOfCall)];
  return [...Map.groupBy(copies, ({kind, place}) => `${kind} ${textOfPlace(place)}`)].flatMap(([name, own]) =>
    own.slice(0, 1).map((first) => ({...first, id: hashText(name), entrances: own.flatMap((one) => one.entrances)})),
  );
}

const known = new WeakMap<GoTable, readonly Decision[]>();

/** Empty before 3.5, and for other processors than x86-64. It takes seconds. */
export function decisionsOf(table: GoTable): readonly Decision[] {
  return known.getOrInsertComputed(table, () => find(table));
}

/** For those that are not known: the addresses that show them, each named by its ids. One can show a branch and its first call. */
export function witnessesOf(table: GoTable, knownIds: readonly number[]): Map<number, string> {
  const ids = new Set(knownIds);
  const unknown = decisionsOf(table).filter(({id}) => !ids.has(id));
  const witnesses = unknown.flatMap(({id, entrances}) => entrances.map(({witness}) => ({id, witness})));
  const byAddress = Map.groupBy(witnesses, ({witness}) => witness);
  return new Map([...byAddress].map(([address, own]) => [address, own.map(({id}) => id).join(' ')]));
}

export const idsIn = (witnessNames: readonly string[]): number[] => [
  ...new Set(witnessNames.flatMap((name) => name.split(' ').map(Number))),
];

/** Of a binary and its driver, which both have clientv3. The entrances are those of the first. */
export const decisionsOfAll = (tables: readonly GoTable[]): Decision[] =>
  [...Map.groupBy(tables.flatMap(decisionsOf), ({id}) => id).values()].flatMap((own) => own.slice(0, 1));
