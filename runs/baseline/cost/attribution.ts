// runs/baseline/cost/attribution.ts: the functions and lines that account for a difference in memory or goroutines.

import type {GoFrame} from '../../../base/go-process.ts';
import type {CostPlace} from '../../../reports/baseline/cost-summary.ts';
import {spellingsOf} from '../../../sim/linux/executable/go-lines.ts';
import {nameOfLine} from '../../../sim/linux/traps/stall-places.ts';
import type {ChangedLine} from '../change/change.ts';
import {shortPathOf} from '../experiments/places.ts';
import type {ByStack, Stack} from './amounts.ts';

const PLACES_MAX = 3;
/** Of the largest. */
const PART_MIN = 0.1;

/** The amounts of one build, with what is needed to name them. */
export interface Attributed {
  readonly byStack: ByStack;
  /** Those of etcd, raft and bbolt, without generated code. */
  readonly ownFiles: ReadonlySet<string>;
  /** Empty for the baseline. */
  readonly changed: readonly ChangedLine[];
}

interface Account {
  total: number;
  readonly lines: Set<number>;
  largest: {readonly stack: Stack; readonly frame: GoFrame; readonly amount: number};
}

/** A library allocates for the innermost function of etcd that has called it. */
function accountsOf({byStack, ownFiles}: Attributed): Map<string, Account> {
  const accounts = new Map<string, Account>();
  for (const [stack, amount] of byStack) {
    const frame =
      stack.find(({file}) => ownFiles.has(file)) ?? stack.find(({name}) => !name.startsWith('runtime.')) ?? stack[0];
    if (frame === undefined) continue;
    const account = accounts.get(frame.name) ?? {total: 0, lines: new Set<number>(), largest: {stack, frame, amount}};
    account.total += amount;
    account.lines.add(frame.line);
    if (amount > account.largest.amount) account.largest = {stack, frame, amount};
    accounts.set(frame.name, account);
  }
  return accounts;
}

function changedLineIn(stack: Stack, changed: readonly ChangedLine[]): string | undefined {
  const lines = stack.flatMap(({file, line}) =>
    changed.filter((one) => one.line === line && spellingsOf(file).some((path) => path.endsWith(`/${one.file}`))),
  );
  return lines[0] && nameOfLine(lines[0]);
}

/** Where `more` has more than `less`, the largest excess first. */
export function placesOfExcess(more: Attributed, less: Attributed): CostPlace[] {
  const others = accountsOf(less);
  const all = [...accountsOf(more)].flatMap(([name, {total, lines, largest}]): CostPlace[] => {
    const other = others.get(name)?.total ?? 0;
    if (total <= other) return [];
    const line = nameOfLine({file: shortPathOf(largest.frame.file), line: largest.frame.line});
    const changedLine = changedLineIn(largest.stack, more.changed);
    return [{function: name, line, ...(lines.size > 1 && {hasOtherLines: true}), amount: total - other, changedLine}];
  });
  all.sort((a, b) => b.amount - a.amount);
  return all.filter(({amount}) => amount >= PART_MIN * (all[0]?.amount ?? 0)).slice(0, PLACES_MAX);
}
