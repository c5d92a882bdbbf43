// runs/baseline/change/changed-branches.ts: the changed lines that stand for the branches of a change. Lines alone say little:
// the condition of a new `if` runs in every test, and its body in none.
import {branchesIn} from '../../../cluster/engines/binary/branches/etcd-branches.ts';
import {etcdFunctionsOf} from '../../../cluster/engines/binary/branches/etcd-source.ts';
import type {GoTable} from '../../../sim/linux/executable/go-table.ts';
import type {ChangedLine} from './change.ts';

/**
 * `edits`: the lines of each. A changed body of an `if`, a `case` or a loop is a branch, unless it only logs or passes an
 * error on. So is the code in which an edit begins, unless it begins with the condition of such a body.
 */
export function withBranches(
  edits: readonly (readonly ChangedLine[])[],
  table: GoTable,
  functions: ReadonlySet<string>,
): ChangedLine[] {
  const branches = [...etcdFunctionsOf(table, ({name}) => functions.has(name))].flatMap(branchesIn);
  const byFile = Map.groupBy(branches, ({place}) => `${place.package}/${place.file}`);
  return edits.flatMap((lines) => {
    const isChanged = (number: number | undefined): boolean => lines.some(({line}) => line === number);
    const own = byFile.get(lines[0]?.file ?? '')?.filter(({bodyLine}) => isChanged(bodyLine)) ?? [];
    return lines.map((one, at) => {
      const isBody = own.some(({bodyLine}) => bodyLine === one.line);
      const isCondition = own.some(({place}) => place.line === one.line);
      const isFirst = lines.findIndex((other) => other.function === one.function) === at;
      return isBody || (isFirst && !isCondition) ? {...one, beginsBranch: true} : one;
    });
  });
}
