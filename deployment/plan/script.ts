// deployment/plan/script.ts: a runbook as one script for all machines. shell/driver.sh has the part that is the same in each.
// Guarantee: it contains no password, and passes ShellCheck.
import {listed} from '../../reports/format.ts';
import {type Script, wrappedLine} from '../../reports/upgrade/upgrade-page.ts';
import {word} from './lines.ts';
import {type Group, type Step, stepsIn} from './parts.ts';
import {chainLines, fitsAnyMember, type Runbook} from './runbook.ts';
import {readFunctions} from './shell/functions.ts';
import {paragraphLines, usageLines, wholeList} from './step-list.ts';
import {assignmentLines, CONSENTS, isPlaceholder, MEANINGS, type Variables} from './variables.ts';

const HOW =
  'Go on when a step has printed "is done" on each of its machines. After a STOP or an interruption, run it again. A step asks for what it needs: add NAME=VALUE to the command.';
const INDENT = '    ';

/** A step with the paragraphs that it prints before and after its work. */
interface Placed {
  readonly functionName: string;
  readonly step: Step;
  readonly members: Group['members'];
  readonly before: readonly string[];
  readonly after: string[];
}

function placedSteps({introduction, parts}: Runbook): Placed[] {
  const placed: Placed[] = [];
  const withNumber = (number: string | undefined): Placed[] => placed.filter(({step}) => step.number === number);
  for (const {title, contents} of parts) {
    const paragraphs: string[] = [];
    for (const group of contents) {
      if (typeof group === 'string') {
        paragraphs.push(group);
        continue;
      }
      for (const step of group.steps) {
        const {number} = step;
        const count = withNumber(number).length;
        const functionName = `step_${number.replace('.', '_')}${count === 0 ? '' : `_variant_${count + 1}`}`;
        const headline = `Step ${number}: ${step.title ?? title}.`;
        const before = [headline, ...(number === '1' ? introduction : []), ...paragraphs.splice(0)];
        placed.push({functionName, step, members: group.members, before, after: []});
      }
    }
    for (const {after} of withNumber(placed.at(-1)?.step.number)) after.push(...paragraphs);
  }
  return placed;
}

const indented = (lines: readonly string[], indent = '  '): string[] => lines.map((line) => `${indent}${line}`);
const defined = (name: string, body: readonly string[]): string[] => [`${name}() {`, ...indented(body), '}'];
const choice = (subject: string, cases: readonly string[]): string[] => [
  `case ${subject} in`,
  ...indented(cases),
  'esac',
];

/** A placeholder stays the value until the operator gives another. */
function assigned(variables: Variables): string[] {
  const entries = Object.entries(variables).filter(([name]) => name !== 'name');
  const quoted = entries.map(([name, value]) => [name, isPlaceholder(value) ? word(value) : value]);
  return assignmentLines(Object.fromEntries(quoted));
}

function stepFunction({functionName, step, members, before, after}: Placed): string[] {
  const commands = step.byHand.length === 0 ? step.commands : ['is_confirmed', ...step.commands];
  return [
    '',
    `${functionName}() {`,
    ...indented(
      before.flatMap((text) => paragraphLines(text)),
      `${INDENT}#< `,
    ),
    ...step.byHand.flatMap(wrappedLine),
    ...indented(chainLines({...step, commands}, members), INDENT),
    ...indented(
      after.flatMap((text) => paragraphLines(text)),
      `${INDENT}#> `,
    ),
    '}',
  ];
}

function stepChoice(placed: readonly Placed[]): string[] {
  const cases = [...Map.groupBy(placed, ({step}) => step.number)].flatMap(([number, variants]) => {
    const names = variants.flatMap(({members = []}) => members);
    const refusal = `${number}/*) stop ${word(`step ${number} is only for ${listed(names)}.`)} ;;`;
    const chosen = variants.map(({functionName, step, members}) => {
      const patterns = (members?.map(word) ?? ['*']).map((name) => `${number}/${name}`);
      return `${patterns.join(' | ')}) ${assigned({chosen: functionName, ...step.variables}).join(' ')} ;;`;
    });
    return names.length === 0 ? chosen : [...chosen, refusal];
  });
  return choice('$1/$name', [...cases, '*) stop "there is no step $1." "For the list, run: bash $0" ;;']);
}

function memberChoice(runbook: Runbook): string[] {
  const {members} = runbook;
  if (members.length === 0) return [];
  const names = word(`The members are ${listed(members.map(({name}) => name))}.`);
  return choice('$name', [
    ...members.flatMap(({name, variables}) => [`${word(name)})`, ...indented([...assigned(variables), ';;'])]),
    `*) ${fitsAnyMember(runbook) ? 'echo "The' : 'stop "the'} inputs show no member $name." ${names} ;;`,
  ]);
}

function argumentLines({variables, members, parts, hasPassword}: Runbook): string[] {
  const all = [{variables}, ...members, ...stepsIn(parts)];
  const isUsed = (name: string): boolean =>
    name.startsWith('ETCDCTL_') || all.some((one) => name in (one.variables ?? {}));
  const meanings = Object.entries(MEANINGS).filter(([name]) => isUsed(name));
  return [
    `settable=(${meanings.map(([name]) => name).join(' ')})`,
    `consents=(by_hand ${Object.keys(CONSENTS).filter(isUsed).join(' ')})`,
    `default_user=${hasPassword ? 'root' : "''"}`,
    ...defined(
      'meaning_of',
      choice(
        '$1',
        meanings.map(([name, meaning]) => `${name}) echo ${word(meaning)} ;;`),
      ),
    ),
  ];
}

function nextLines({next}: Runbook): string[] {
  if (next === undefined)
    return defined('run_next', [
      `stop 'next does not go back, and cannot follow a member to a new machine.' "For the steps, run: bash $0"`,
      'exit 2',
    ]);
  return [...next];
}

const linesOfFile = (file: string): string[] =>
  Object.values(readFunctions([file])).flatMap((definition) => definition.split('\n'));

/** If no input shows the files for TLS, the operator may export them. */
const cleanStartLines = ({isTlsUnknown}: Runbook): string[] => [
  '# With -p, bash ignores BASH_ENV, SHELLOPTS, BASHOPTS, CDPATH and exported functions.',
  `case $- in *p*) ;; *) exec "\${BASH:-bash}" -p "$0" "$@" ;; esac`,
  ...linesOfFile('clean-start.sh'),
  isTlsUnknown === true ? 'clean_start ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY' : 'clean_start',
];

export function scriptOf(runbook: Runbook): Script {
  const {command, id, introduction, variables, definitions} = runbook;
  const name = `etcdsim-${command}-${id}.sh`;
  const placed = placedSteps(runbook);
  const guide = [
    `The steps of etcdsim ${command}. Run this script as root on each member's machine, always in the same folder:`,
    ...usageLines(runbook, name),
    ...[HOW, '', ...introduction, ''].flatMap((text) => paragraphLines(text)),
    ...wholeList(runbook),
  ];
  const lines = [
    '#!/usr/bin/env bash',
    ...guide.map((line) => `#: ${line}`.trimEnd()),
    '# shellcheck disable=SC2119,SC2120 # Some functions have arguments that only other scripts pass.',
    ...cleanStartLines(runbook),
    '',
    ...defined('choose_member', [...assigned(variables), ...memberChoice(runbook)]),
    ...placed.flatMap(stepFunction),
    '',
    '# What the steps are made of.',
    ...definitions,
    '',
    '# The command line.',
    ...argumentLines(runbook),
    ...nextLines(runbook),
    ...defined('choose_step', stepChoice(placed)),
    ...linesOfFile('driver.sh'),
    'main "$@"',
  ];
  return {name, lines, preparation: introduction, hasNext: runbook.next !== undefined};
}
