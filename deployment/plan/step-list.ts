// deployment/plan/step-list.ts: the list of the steps of a runbook, and how to run them.
import {must} from '../../base/assert.ts';
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import {wrapped} from '../../reports/wrap.ts';
import {word} from './lines.ts';
import {type Group, groupsOf, type Part, stepsIn} from './parts.ts';
import type {Runbook} from './runbook.ts';

const INDENT = '     ';

export const paragraphLines = (text: string, start = ''): string[] => wrapped(printable(text), start);

const isOneStep = (part: Part): boolean => new Set(stepsIn([part]).map(({number}) => number)).size === 1;

function titleLines(parts: readonly Part[], at: number): string[] {
  const part = must(parts[at], 'the part exists');
  const groups = groupsOf(part);
  const number = `${at + 1}. `.padStart(INDENT.length);
  // Before another part, a part without steps keeps its number, or the list would seem to have a gap.
  if (groups.length === 0)
    return at === parts.length - 1
      ? paragraphLines(`${part.title}:`, '  ')
      : paragraphLines(`${part.title} (nothing to run)`, number);
  const names = groups.flatMap(({members = []}) => members).sort();
  const where = names.length > 0 ? `on ${listed(names)}` : groups[0]?.where.replace(/^./, (one) => one.toLowerCase());
  return paragraphLines(isOneStep(part) ? `${part.title} (${where})` : part.title, number);
}

/** Only the parts, and where their steps run. The steps of optional parts are left to the script. */
export const shortList = ({parts}: Runbook): string[] =>
  parts.flatMap((part, at) => {
    const groups = groupsOf(part).map(
      ({where, steps}) => `${where}: ${steps.map((one) => one.number).join(', then ')}.`,
    );
    if (groups.length === 0) return at === parts.length - 1 ? [] : titleLines(parts, at);
    const hasDetails = !isOneStep(part) && part.isOptional !== true;
    return [...titleLines(parts, at), ...(hasDetails ? paragraphLines(groups.join(' '), `${INDENT}  `) : [])];
  });

const groupLines = ({where, steps}: Group): string[] => [
  ...paragraphLines(`${where}:`, INDENT),
  ...steps.flatMap(({number, title = ''}) => paragraphLines(title, `${INDENT}  ${number}  `)),
];

export const wholeList = ({parts}: Runbook): string[] =>
  parts.flatMap((part, at) => [
    ...titleLines(parts, at),
    ...part.contents.flatMap((one) => {
      if (typeof one === 'string') return paragraphLines(one, INDENT);
      return isOneStep(part) ? [] : groupLines(one);
    }),
  ]);

/** `file`: the name of the script. */
export function usageLines({members, next}: Runbook, file: string): string[] {
  const name = word(members[0]?.name ?? 'MEMBER');
  const rows: readonly (readonly [string, string])[] = [
    ['', 'lists the steps, with all that you must know'],
    [`show 1 ${name}`, 'shows a step, and does nothing'],
    [`1 ${name}`, 'runs it for the member on this machine'],
    ...(next === undefined
      ? []
      : [[`next ${name}`, 'runs all that is due there, and names the next machine'] as const]),
  ];
  const width = Math.max(...rows.map(([words]) => words.length));
  return rows.map(([words, effect]) => `  bash ${file} ${words.padEnd(width)}   # ${effect}`);
}
