// tools/interface/declared.ts: the part of the interface that is known without a run: commands, names, and the schemas
// of files.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import type {Command} from 'commander';
import {VERBS} from '../../commands/serve/control/language.ts';
import {FAULT_KINDS} from '../../library/run/faults.ts';
import {libraryEntries} from './library.ts';
import type {Entry, Sections} from './list.ts';

const SCHEMAS = ['run-record', 'plan', 'case'];

/**
 * What the checkout in `root` declares. Its published schemas are read; tools/schema.test.ts keeps them equal to the
 * code.
 */
export function declaredIn(root: string, program: Command, plants: readonly {readonly name: string}[]): Sections {
  return new Map([
    ['commands', commandEntries(program, program.name())],
    ['deliberate defects', plants.map(({name}): Entry => ['--plant', name])],
    [
      'commands of a served cluster',
      [...Object.keys(VERBS), ...Object.keys(FAULT_KINDS)].map((verb): Entry => ['verbs', verb]),
    ],
    ...SCHEMAS.map((name) => [`schema of ${name}`, schemaEntries(join(root, `docs/${name}.schema.json`))] as const),
    ['library', libraryEntries(join(root, 'index.ts'))],
  ]);
}

/** Names of arguments and values may change, so only their places are listed. */
export function commandEntries(command: Command, path: string): Entry[] {
  const own = [
    ...command.registeredArguments.flatMap(({required, variadic}, index) => [
      `argument ${index + 1}`,
      ...(required ? [] : [`argument ${index + 1} optional`]),
      ...(variadic ? [`argument ${index + 1} repeated`] : []),
    ]),
    ...command.options.flatMap(({long, short, required, optional}) =>
      [long, short].flatMap((flag) => {
        if (flag === undefined) return [];
        return [...(required ? [] : [flag]), ...(required || optional ? [`${flag} <>`] : [])];
      }),
    ),
  ];
  return [
    ...own.map((item): Entry => [path, item]),
    ...command.commands.flatMap((sub): Entry[] => [
      [path, sub.name()],
      ...commandEntries(sub, `${path} ${sub.name()}`),
    ]),
  ];
}

interface Schema {
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema | boolean;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
}

/**
 * Every field with each type and each fixed text that it can have. A definition that contains itself is followed once.
 */
function schemaEntries(path: string): Entry[] {
  const top: Schema = JSON.parse(readFileSync(path, 'utf8'));
  const entries: Entry[] = [];
  const visit = (schema: Schema | boolean | undefined, owner: string, name: string, open: readonly string[]): void => {
    if (typeof schema !== 'object') return;
    const {$ref, anyOf = [], oneOf = [], allOf = [], properties = {}} = schema;
    if ($ref !== undefined && !open.includes($ref))
      visit(top.$defs?.[$ref.replace('#/$defs/', '')], owner, name, [...open, $ref]);
    for (const other of [...anyOf, ...oneOf, ...allOf]) visit(other, owner, name, open);
    const texts = [schema.const, ...(schema.enum ?? [])].filter((value) => typeof value === 'string');
    const types = texts.length > 0 ? texts.map((text) => `'${text}'`) : [schema.type ?? []].flat();
    if (name !== '') for (const type of types) entries.push([owner, `${name} ${type.replace('integer', 'number')}`]);
    const inner = name === '' ? owner : `${owner}.${name}`;
    visit(schema.items, owner, `${name}[]`, open);
    visit(schema.additionalProperties, inner, '*', open);
    for (const [field, value] of Object.entries(properties)) visit(value, inner, field, open);
  };
  visit(top, '$', '', []);
  return entries;
}
