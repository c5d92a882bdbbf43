// deployment/plan/pasted.ts: a runbook as commands to paste, for a pipe, a page and --json.
//
// People and programs follow the text literally:
// - Part 0 sets up one bash on each member's machine. Part 1 only checks.
// - Commands belong to the machines that the heading above them names. Below one that begins with "For each member" or
//   "On each", they are for one machine after the other.
// - A step is one command, from `begin` to `end`. It prints "Step N is done on NAME.", or "STOP:", and can be pasted again.
// - A line that begins with `#` is done by hand. `#   ` begins a line of a diff: `@@ PATHS`, then lines with `-` and `+`.
// - Placeholders such as <DATA-DIR> stand only for what no input shows.
import {printable} from '../../base/printable.ts';
import type {PlanLine, PlanPart} from '../../reports/upgrade/upgrade-page.ts';
import {prose, shell, word} from './lines.ts';
import type {Group} from './parts.ts';
import {chainLines, fitsAnyMember, type Runbook} from './runbook.ts';
import {assignmentLines, isPlaceholder, MEANINGS, type Variables} from './variables.ts';

const HOW = [
  'In place of the script, you can paste these commands. Fill in what is in angle brackets, and do the lines with # by hand. Paste one step at a time, from "begin" to "end", and go on when it has printed "is done".',
  'A step can always be pasted again. A new shell needs this part again, in the same folder.',
];
const PASSWORD = `read -rsp 'Password of root: ' password; export ETCDCTL_USER="root:$password"`;

/** bash expands aliases inside pasted functions, and root's `mv` is often `mv -i`. */
const blockOf = (heading: string, variables: Variables): PlanLine[] => [
  prose(heading),
  ...['unalias -a', ...assignmentLines(variables)].map(shell),
];

function setUpLines(runbook: Runbook): PlanLine[] {
  const {introduction, variables, members, definitions, hasPassword} = runbook;
  const meanings = Object.entries(variables).flatMap(([name, value]) =>
    isPlaceholder(value) && name in MEANINGS ? `${name}= is ${MEANINGS[name]}` : [],
  );
  return [
    ...[...introduction, ...HOW, ...(meanings.length === 0 ? [] : [`Below, ${meanings.join('; ')}.`])].map(prose),
    ...(fitsAnyMember(runbook)
      ? blockOf("On each member's machine, as root, in a bash that stays open:", variables)
      : [
          ...members.flatMap((one) => blockOf(`On ${one.name}:`, {name: word(one.name), ...one.variables})),
          ...blockOf('On each machine:', variables),
        ]),
    // The question for the password comes last, or the next line would answer it.
    ...[...definitions, ...(hasPassword ? [PASSWORD] : [])].map(shell),
  ];
}

const groupLines = ({where, members, steps}: Group): PlanLine[] => [
  prose(`${where}:`),
  ...steps.flatMap((step) => [
    ...step.byHand,
    ...[...assignmentLines(step.variables ?? {}), ...chainLines(step, members)].map(shell),
  ]),
];

export const pastedParts = (runbook: Runbook): PlanPart[] => [
  {title: 'Prepare the shells', lines: setUpLines(runbook)},
  ...runbook.parts.map(({title, contents}) => ({
    title: printable(title),
    lines: contents.flatMap((one) => (typeof one === 'string' ? prose(one) : groupLines(one))),
  })),
];
