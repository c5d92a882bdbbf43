// deployment/plan/runbook.ts: the steps of `upgrade` or `recover` as data. script.ts makes the script of it, and pasted.ts the
// commands to paste.

import {digestText} from '../../base/digest.ts';
import {withEachField} from '../../base/nested-fields.ts';
import type {PlanLine} from '../../reports/upgrade/upgrade-page.ts';
import {type Command, continued, word} from './lines.ts';
import {type Due, routeOf} from './route.ts';
import {PROBE_KEY} from './shell/checks.ts';
import {type Functions, functionLines, readFunctions} from './shell/functions.ts';
import {CONSENTS, type Variables} from './variables.ts';

export interface Step {
  /** That of its part, or 3.1, 3.2 and so on. The groups of a recovery have the same step in their own ways. */
  readonly number: string;
  /** If its part has several steps. */
  readonly title?: string | undefined;
  /** What the operator does first, with diffs. */
  readonly byHand: readonly PlanLine[];
  /** What the operator fills in at this step. */
  readonly variables?: Variables;
  readonly commands: readonly Command[];
}

export interface Heading {
  /** As in "On one machine". */
  readonly where: string;
  /** The steps refuse all other members. */
  readonly members?: readonly string[] | undefined;
  /** Undefined: `next` cannot take these steps. */
  readonly due?: Due | undefined;
}

/** A machine takes all steps of a group before the next machine begins. */
export interface Group extends Heading {
  readonly steps: readonly Step[];
}

export interface Part {
  readonly title: string;
  /** It is for going back, or for putting keys back. */
  readonly isOptional?: boolean | undefined;
  /** A string is a paragraph. */
  readonly contents: readonly (Group | string)[];
}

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
  /** What the script needs for its command `next`. Undefined: it has none. */
  readonly next?: {readonly route: readonly string[]; readonly definitions: readonly string[]} | undefined;
}

export const COMMON_FUNCTIONS: Functions = readFunctions(
  ['basics.sh', 'turns.sh', 'machine-checks.sh', 'member-checks.sh', 'members.sh'],
  {PROBE_KEY},
);

export const groupsOf = ({contents}: Part): Group[] => contents.filter((one) => typeof one !== 'string');
export const stepsIn = (parts: readonly Part[]): Step[] => parts.flatMap(groupsOf).flatMap(({steps}) => steps);
export const commandsIn = (steps: readonly Step[]): string => steps.flatMap(({commands}) => commands.flat()).join(' ');
export const fitsAnyMember = ({variables}: Runbook): boolean => 'name' in variables;

/** A file belongs to its script, whose id depends on the steps that name the file. So they write `backup-$plan.db`. */
export const withId = (text: string, id: string): string =>
  text.replace(/(?<=\b(?:backup|dropped-keys)-)\$plan\b/g, id);

function textsWithId(field: unknown, id: string): unknown {
  if (Array.isArray(field)) return field.map((item) => textsWithId(item, id));
  return typeof field === 'string' ? withId(field, id) : field;
}

/** It has only the functions and variables that its steps use. */
export function runbookOf(contents: Contents, functions: Functions): Runbook {
  const commands = `begin ${commandsIn(stepsIn(contents.parts))} end`;
  const all = {...COMMON_FUNCTIONS, ...functions};
  const definitions = functionLines(all, commands);
  const route = routeOf(contents.parts.filter(({isOptional}) => isOptional !== true).flatMap(groupsOf));
  const next = route.length === 0 ? undefined : {route, definitions: functionLines(all, 'run_next', commands)};
  const read = new Set([commands, ...definitions, ...(next?.definitions ?? [])].join('\n').match(/(?<=\$\{?)\w+/g));
  const used = (variables: Variables): Variables =>
    Object.fromEntries(Object.entries(variables).filter(([name]) => read.has(name) || name.startsWith('ETCDCTL_')));
  const id = digestText(JSON.stringify([contents, definitions])).slice(0, 6);
  const {parts, variables} = withEachField(contents, (_name, field) => textsWithId(field, id));
  return {
    ...contents,
    id,
    definitions,
    next,
    parts,
    variables: used({...variables, plan: id, ...CONSENTS}),
    members: contents.members.map(({name, variables}) => ({name, variables: used(variables)})),
  };
}

/** Each command runs only if the one before it has succeeded. */
export function chainLines({number, commands}: Step, members: readonly string[] = []): string[] {
  return [[`begin ${number}`, ...members.map(word)], ...commands].flatMap((command, at) => {
    const words = [command].flat();
    const end = at === commands.length ? '; end' : ' &&';
    return continued(words.with(-1, `${words.at(-1)}${end}`), at === 0 ? '' : '  ');
  });
}
