// runs/baseline/change/changed-intermediaries.ts: the clients and proxies in which a change lies, so that the search goes
// through them.
import {driverPathOf, locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import {intermediaryWith} from '../../../cluster/engines/binary/outside-members.ts';
import type {Build} from '../../../history/overrides.ts';
import type {IntermediaryChoice} from '../../../history/through.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {stallLinesAt} from '../experiments/places.ts';
import {type Change, changedLinesIn} from './change.ts';

/** What has the changed functions of one program; undefined stands for the members. */
function ownersIn(path: string | undefined, {changed}: Change, isDriver: boolean): (IntermediaryChoice | undefined)[] {
  const table = path === undefined ? undefined : tableOf(path);
  const names = new Set(changed);
  return (table?.functions ?? [])
    .filter(({name}) => names.has(name))
    .map(({fullName, address}) => {
      // The driver's own functions differ only if they have inlined some of the client.
      if (isDriver && fullName.startsWith('main.')) return {program: 'clientv3'};
      const file = table?.framesAt(address).at(-1)?.file ?? '';
      // A checkout can lie anywhere, but the name of a function has the path of its package.
      return intermediaryWith(file) ?? intermediaryWith(`${fullName.replace(/\.[^/]*$/, '')}/`);
    });
}

/** Empty if the change concerns only members. Throws InputError if the binary is missing. */
export function intermediariesOf(build: Build, change: Change): Pick<Change, 'intermediaries' | 'sparesMembers'> {
  const [etcd, driver] = [locateBuild(build), driverPathOf(build)];
  const lines = changedLinesIn(change);
  // With a diff, the other functions have changed only because they inline these lines, or use a constant.
  const owners =
    lines.length > 0
      ? lines.map(({file}) => intermediaryWith(file))
      : [...ownersIn(etcd, change, false), ...ownersIn(driver, change, true).filter((one) => one !== undefined)];
  const distinct = new Map(owners.flatMap((one) => (one === undefined ? [] : [[JSON.stringify(one), one] as const])));
  const intermediaries = [...distinct.values()].flatMap((one) => {
    const [path, diff] = one.program === 'clientv3' ? [driver, change.diff?.ofDriver] : [etcd, change.diff];
    return path === undefined ? [] : [{...one, stallLines: stallLinesAt(path, change.changed, diff?.lines ?? [])}];
  });
  if (intermediaries.length === 0) return {};
  return {intermediaries, ...(!owners.includes(undefined) && {sparesMembers: true})};
}
