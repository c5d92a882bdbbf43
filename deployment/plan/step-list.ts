// deployment/plan/step-list.ts: the list of the steps of a runbook, and how to run them.
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import {wrapped} from '../../reports/wrap.ts';
import {word} from './lines.ts';
import {type Group, groupsOf, type Part, type Runbook, stepsIn} from './runbook.ts';

const INDENT = '     ';

export const paragraphLines = (text: string, start = ''): string[] => wrapped(printable(text), start);

const isOneStep = (part: Part): boolean => new Set(stepsIn([part]).map(({number}) => number)).size === 1;

function titleLines(part: Part, at: number): string[] {
  const groups = groupsOf(part);
  if (groups.length === 0) return paragraphLines(`${part.title}:`, '  ');
  const names = groups.flatMap(({members = []}) => members).sort();
  const where = names.length > 0 ? `on ${listed(names)}` : groups[0]?.where.replace(/^./, (one) => one.toLowerCase());
  return paragraphLines(
    isOneStep(part) ? `${part.title} (${where})` : part.title,
    `${at + 1}. `.padStart(INDENT.length),
  );
}

/** Only the parts, and where their steps run. The steps of optional parts are left to the script. */
export const shortList = ({parts}: Runbook): string[] =>
  parts.flatMap((part, at) => {
    const groups = groupsOf(part).map(
      ({where, steps}) => `${where}: ${steps.map((one) => one.number).join(', then ')}.`,
    );
    if (groups.length === 0) return [];
    const hasDetails = !isOneStep(part) && !part.title.startsWith('Only to');
    return [...titleLines(part, at), ...(hasDetails ? paragraphLines(groups.join(' '), `${INDENT}  `) : [])];
  });

const groupLines = ({where, steps}: Group): string[] => [
  ...paragraphLines(`${where}:`, INDENT),
  ...steps.flatMap(({number, title = ''}) => paragraphLines(title, `${INDENT}  ${number}  `)),
];

export const wholeList = ({parts}: Runbook): string[] =>
  parts.flatMap((part, at) => [
    ...titleLines(part, at),
    ...part.contents.flatMap((one) => {
      if (typeof one === 'string') return paragraphLines(one, INDENT);
      return isOneStep(part) ? [] : groupLines(one);
    }),
  ]);

/** `file`: the name of the script. */
export function usageLines({members}: Runbook, file: string): string[] {
  const name = word(members[0]?.name ?? 'MEMBER');
  const rows = [
    ['', 'lists the steps, with all that you must know'],
    [`show 1 ${name}`, 'shows a step, and does nothing'],
    [`1 ${name}`, 'runs it for the member on this machine'],
  ] as const;
  const width = Math.max(...rows.map(([words]) => words.length));
  return rows.map(([words, effect]) => `  bash ${file} ${words.padEnd(width)}   # ${effect}`);
}
