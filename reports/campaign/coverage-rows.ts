// reports/campaign/coverage-rows.ts: the coverage of a binary, in words.
import type {Coverage, CoveredFunctions} from '../campaign-report.ts';
import {grouped} from '../format.ts';

const NAMES_SHOWN = 5;

const executed = ({count, neverRan}: CoveredFunctions): string =>
  `${grouped(count - neverRan.length)} of ${grouped(count)}`;

function someOf(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${grouped(names.length - NAMES_SHOWN)} more` : '';
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more}`;
}

/** A pass says nothing about a changed function that never ran, so the terminal and the job summary have this line. */
export function changedText({changed}: Coverage): string | undefined {
  if (changed === undefined) return undefined;
  const {neverRan, notMeasured} = changed;
  return [
    executed(changed),
    ...(neverRan.length === 0 ? [] : [`not executed: ${someOf(neverRan)}`]),
    ...(notMeasured.length === 0 ? [] : [`not measured, in generated code or other libraries: ${someOf(notMeasured)}`]),
  ].join('; ');
}

/** The total, and a line for each package with the functions that never ran. */
export function packageLines({packages}: Coverage): {readonly text: string; readonly items: string[]} {
  const count = packages.reduce((sum, one) => sum + one.count, 0);
  const lineOf = (one: Coverage['packages'][number]): string => {
    const names = one.neverRan.map((name) => name.slice(one.name.length + 1));
    const isListed = names.length > 0 && names.length < one.count;
    return `${one.name}: ${executed(one)}${isListed ? `; never ran: ${names.join(', ')}` : ''}`;
  };
  return {text: executed({count, neverRan: packages.flatMap(({neverRan}) => neverRan)}), items: packages.map(lineOf)};
}
