// deployment/plan/runbook.ts: the steps of `upgrade` or `recover` as data. script.ts makes the script of it, and pasted.ts the
// commands to paste.

import {digestText} from '../../base/digest.ts';
import {withEachField} from '../../base/nested-fields.ts';
import {type Command, continued, word} from './lines.ts';
import {groupsOf, type Part, type Step, stepsIn} from './parts.ts';
import {routeOf, withOrder} from './route.ts';
import {PROBE_KEY} from './shell/checks.ts';
import {type Functions, functionLines, readFunctions} from './shell/functions.ts';
import {stateWords} from './states.ts';
import {CONSENTS, type Variables} from './variables.ts';

interface Contents {
  readonly command: 'upgrade' | 'recover';
  /** Paragraphs. */
  readonly introduction: readonly string[];
  /** If `name` is among them, they fit any member, also one that is not in `members`. */
  readonly variables: Variables;
  readonly members: readonly {readonly name: string; readonly variables: Variables}[];
  readonly hasPassword: boolean;
  readonly isTlsUnknown?: boolean;
  /** They are numbered from 1. */
  readonly parts: readonly Part[];
}

export interface Runbook extends Contents {
  /** It names the script, and the notes of its progress. */
  readonly id: string;
  /** The lines that define the functions. */
  readonly definitions: readonly string[];
  /** The further definitions that the script needs for its command `next`. Undefined: it has none. */
  readonly next?: readonly string[] | undefined;
}

export const COMMON_FUNCTIONS: Functions = readFunctions(
  ['basics.sh', 'steps.sh', 'machine-checks.sh', 'member-checks.sh', 'members.sh', 'next.sh', 'next-offline.sh'],
  {PROBE_KEY},
);

export const commandsIn = (steps: readonly Step[]): string => steps.flatMap((step) => chainOf(step).flat()).join(' ');
export const fitsAnyMember = ({variables}: Runbook): boolean => 'name' in variables;

/** A file belongs to its script, whose id depends on the steps that name the file. So they write `backup-$plan.db`. */
export const withId = (text: string, id: string): string =>
  text.replace(/(?<=\b(?:backup|dropped-keys)-)\$plan\b/g, id);

function textsWithId(field: unknown, id: string): unknown {
  if (Array.isArray(field)) return field.map((item) => textsWithId(item, id));
  return typeof field === 'string' ? withId(field, id) : field;
}

const onlyWords = (parts: readonly Part[]): string[] =>
  parts
    .flatMap(groupsOf)
    .flatMap(({members = [], steps}) => steps.flatMap(({number}) => members.map((name) => `${number}:${word(name)}`)));

/** It has only the functions and variables that its steps use. */
export function runbookOf(given: Contents, functions: Functions): Runbook {
  const contents = {...given, parts: withOrder(given.parts)};
  // The command line of the script needs has_tools.
  const commands = `has_tools begin ${commandsIn(stepsIn(contents.parts))} end`;
  const all = {...COMMON_FUNCTIONS, ...functions};
  const definitions = functionLines(all, commands);
  const route = routeOf(contents.parts);
  const next = route.hasNext ? functionLines(all, 'run_next', commands) : undefined;
  const read = new Set([commands, ...definitions, ...(next ?? [])].join('\n').match(/(?<=\$\{?)\w+/g));
  const used = (variables: Variables): Variables =>
    Object.fromEntries(Object.entries(variables).filter(([name]) => read.has(name) || name.startsWith('ETCDCTL_')));
  const id = digestText(JSON.stringify([contents, definitions])).slice(0, 6);
  const {parts, variables} = withEachField(contents, (_name, field) => textsWithId(field, id));
  const order = {route: route.words.map(word), only: onlyWords(parts), reached: "''"};
  return {
    ...contents,
    id,
    definitions,
    next,
    parts,
    variables: used({...variables, plan: id, ...order, ...CONSENTS}),
    members: contents.members.map(({name, variables}) => ({name, variables: used(variables)})),
  };
}

function chainOf({from = [], commands, leaves = []}: Step): Command[] {
  return [stateWords('starts_from', from), ...commands, ...(leaves.length === 0 ? [] : [stateWords('leaves', leaves)])];
}

/** Each command runs only if the one before it has succeeded. */
export function chainLines(step: Step, members: readonly string[] = []): string[] {
  const commands = chainOf(step);
  return [[`begin ${step.number}`, ...members.map(word)], ...commands].flatMap((command, at) => {
    const words = [command].flat();
    const end = at === commands.length ? '; end' : ' &&';
    return continued(words.with(-1, `${words.at(-1)}${end}`), at === 0 ? '' : '  ');
  });
}
