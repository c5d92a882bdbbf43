// cluster/control/faults/partitions.ts: shapes of partitions as lists of directions without any traffic.
import {unreachable} from '../../../base/assert.ts';
import type {Direction} from '../../../sim/network.ts';
import type {Fault} from './fault-schema.ts';

type PartitionFault = Extract<Fault, {kind: 'partition'}>;

/** The directions that a partition of this shape around the targets blocks. `members`: all of the cluster. */
export function directionsOf(
  {shape, clientsToo}: Pick<PartitionFault, 'shape' | 'clientsToo'>,
  targets: readonly string[],
  members: readonly string[],
  clientHosts: readonly string[],
): Direction[] {
  const inside = targets;
  const others = members.filter((name) => !inside.includes(name));
  const outside = clientsToo ? [...others, ...clientHosts] : others;
  switch (shape) {
    case 'isolate': {
      // The targets cannot reach each other either.
      const among = inside.flatMap((from) => inside.filter((to) => to !== from).map((to): Direction => [from, to]));
      return [...both(inside, outside), ...among];
    }
    case 'one-way-in':
      return oneWay(outside, inside);
    case 'one-way-out':
      return oneWay(inside, outside);
    case 'halves':
      return both(inside, outside);
    case 'bridge': {
      // Two halves that only the first target can reach.
      const [bridge, ...rest] = [...inside, ...others];
      const middle = Math.ceil(rest.length / 2);
      return bridge === undefined ? [] : both(rest.slice(0, middle), rest.slice(middle));
    }
    case 'ring':
      return ring([...inside, ...others]);
    default:
      return unreachable(shape);
  }
}

/** Each host reaches its two neighbours only; with three hosts, a chain. */
function ring(names: readonly string[]): Direction[] {
  const cut: Direction[] = [];
  const last = names.length - 1;
  for (const [i, from] of names.entries()) {
    for (const [j, to] of names.entries()) {
      const distance = Math.abs(i - j);
      const isNeighbour = distance === 1 || (distance === last && names.length > 3);
      if (i !== j && !isNeighbour) cut.push([from, to]);
    }
  }
  return cut;
}

/** Every direction between a target and another member. */
export function aroundTargets(targets: readonly string[], members: readonly string[]): Direction[] {
  return members.flatMap((from) =>
    members
      .filter((to) => to !== from && (targets.includes(from) || targets.includes(to)))
      .map((to): Direction => [from, to]),
  );
}

const oneWay = (from: readonly string[], to: readonly string[]): Direction[] =>
  from.flatMap((a) => to.map((b): Direction => [a, b]));

const both = (a: readonly string[], b: readonly string[]): Direction[] => [...oneWay(a, b), ...oneWay(b, a)];
