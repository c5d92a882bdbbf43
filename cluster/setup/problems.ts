// cluster/setup/problems.ts: mistakes in a value that does not fit a schema, in plain words: the place, the value, and what to use.
// The allowed values come from the JSON Schema of the zod schema, so a message cannot differ from what is checked.

import {z} from 'zod';
import {nameAdvice, nearestNames} from '../../base/nearest.ts';
import {typedAs} from '../../base/parse-yaml.ts';
import {printable} from '../../base/printable.ts';

/** One mistake. */
export interface Problem {
  /** The place, as in `traffic.keyCount`. */
  readonly at: string;
  /** What is wrong, and which values work. */
  readonly message: string;
}

/** The parts of a JSON Schema that messages need. */
export interface SchemaNode {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly propertyNames?: SchemaNode;
  readonly required?: readonly string[];
  readonly additionalProperties?: SchemaNode | boolean;
  readonly items?: SchemaNode;
  readonly oneOf?: readonly SchemaNode[];
  /** Each of them may hold: a number, or a reference. */
  readonly anyOf?: readonly SchemaNode[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly multipleOf?: number;
  readonly examples?: readonly unknown[];
  readonly description?: string;
  readonly default?: unknown;
}

type Path = readonly PropertyKey[];

/** The schema of what a user writes: fields with a default may be absent. */
export const inputSchemaOf = (schema: z.ZodType): SchemaNode => z.toJSONSchema(schema, {io: 'input'}) as SchemaNode;

/** Every mistake in `value`, in plain words. `root` is the JSON Schema of the schema that reported the issues. */
export function problemsOf(issues: readonly z.core.$ZodIssue[], root: SchemaNode, value: unknown): Problem[] {
  return issues.flatMap(deepest).flatMap((issue): Problem[] => {
    if (issue.code === 'unrecognized_keys') {
      const place = nodeAt(root, issue.path, value);
      const names = place?.propertyNames?.enum?.map(String) ?? Object.keys(place?.properties ?? {});
      return issue.keys.map((key) => ({at: placeOf([...issue.path, key]), message: unknownName(names, key)}));
    }
    const at = placeOf(issue.path);
    if (issue.code === 'custom') return [{at, message: issue.message}];
    const typed = typedAs(valueAt(value, issue.path.slice(0, -1)), issue.path.at(-1) ?? '');
    return [{at, message: wrongValue(nodeAt(root, issue.path, value), valueAt(value, issue.path), typed)}];
  });
}

/** The mistakes inside the option that was meant: an object where an object may be. */
function deepest(issue: z.core.$ZodIssue): readonly z.core.$ZodIssue[] {
  if (issue.code !== 'invalid_union') return [issue];
  const meant = issue.errors.find(
    (errors) => errors.length > 0 && errors.every(({path, code}) => path.length > 0 || code === 'unrecognized_keys'),
  );
  return meant?.flatMap((inner) => deepest({...inner, path: [...issue.path, ...inner.path]})) ?? [issue];
}

const placeOf = (path: Path): string => printable(path.map(String).join('.'));

const unknownName = (names: readonly string[], name: string): string =>
  `there is no such setting${nameAdvice(name, names)}`;

function wrongValue(node: SchemaNode | undefined, value: unknown, typed: string | undefined): string {
  const use = node === undefined ? '' : `; use ${allowedBy(node, value, typed)}`;
  if (value === undefined) return `this setting is missing${use}`;
  const text = typed ?? shown(value);
  const types = (node?.anyOf ?? [node]).map((option) => option?.type);
  if (typeof value === 'number' && types.includes('string') && !types.includes('integer') && !types.includes('number'))
    return `${text} is read as a number; use quotes for a string: "${text}"`;
  const [required, ...others] = node?.required ?? [];
  if (typeof value !== 'object' && required !== undefined && others.length === 0)
    return `${text} must be inside an object; write {${required}: ${text}}`;
  return `${text} is not supported${use}`;
}

/** Long values are cut: the place says where they are. */
function shown(value: unknown): string {
  if (Array.isArray(value)) return `a list of ${value.length} entries`;
  const text = JSON.stringify(value) ?? String(value);
  return text.length <= SHOWN_LENGTH_MAX ? text : `${text.slice(0, SHOWN_LENGTH_MAX)}…`;
}

const SHOWN_LENGTH_MAX = 60;
/** Longer lists of names are cut to those that resemble the value. */
const LISTED_COUNT_MAX = 13;

/** The values that a schema allows, as the end of a sentence. `typed`: the value as the file has it. */
export function allowedBy(node: SchemaNode, value?: unknown, typed?: string): string {
  if (node.anyOf !== undefined) return oneOf([...new Set(node.anyOf.map((option) => allowedBy(option, value, typed)))]);
  const constants = node.enum ?? (node.const === undefined ? undefined : [node.const]);
  if (constants !== undefined) {
    const names = constants.map(String);
    if (names.length <= LISTED_COUNT_MAX) return oneOf(names);
    return `${oneOf(nearestNames(String(value), names, 3))}, or another of ${names.length} names (docs/plans.md)`;
  }
  switch (node.type) {
    case 'integer':
    case 'number': {
      const {minimum = 0, maximum = Number.MAX_SAFE_INTEGER, multipleOf = 1} = node;
      if (maximum === Number.MAX_SAFE_INTEGER)
        return minimum === 0 ? 'a whole number' : `a whole number from ${minimum}`;
      return `a whole number from ${minimum} to ${maximum}${multipleOf === 1 ? '' : ` that is a multiple of ${multipleOf}`}`;
    }
    case 'boolean':
      return 'true or false';
    case 'string':
      if (typeof value === 'number' || typeof value === 'boolean') return `quotes for a string: "${typed ?? value}"`;
      return node.examples === undefined ? 'a string' : `a string such as ${oneOf(node.examples.map(String))}`;
    case 'array': {
      const {minItems = 0, maxItems} = node;
      return maxItems === undefined ? 'a list' : `a list of ${minItems} to ${maxItems} entries`;
    }
    default:
      return 'an object {…}';
  }
}

/** `1, 3 or 5`. */
function oneOf(names: readonly string[]): string {
  const last = names.at(-1) ?? '';
  return names.length <= 1 ? last : `${names.slice(0, -1).join(', ')} or ${last}`;
}

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce<unknown>((at, name) => childOf(at, name), value);
}

const childOf = (value: unknown, name: PropertyKey): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, name)
    ? (value as Readonly<Record<PropertyKey, unknown>>)[name]
    : undefined;

/** The schema of a place; undefined: there is none, or it depends on a value that is wrong itself. */
function nodeAt(root: SchemaNode, path: Path, value: unknown): SchemaNode | undefined {
  let [node, at]: [SchemaNode | undefined, unknown] = [optionFor(root, value), value];
  for (const name of path) {
    if (node === undefined) return undefined;
    const parent: SchemaNode = node;
    at = childOf(at, name);
    const next =
      typeof name === 'number' || parent.type === 'array'
        ? parent.items
        : (propertyOf(parent, String(name)) ?? optionNames(parent, String(name)));
    node = next === undefined ? undefined : optionFor(next, at);
  }
  return node;
}

function propertyOf({properties = {}, additionalProperties}: SchemaNode, name: string): SchemaNode | undefined {
  if (Object.hasOwn(properties, name)) return properties[name];
  return typeof additionalProperties === 'object' ? additionalProperties : undefined;
}

/** Of several kinds of object, the one that the value's own names (`kind`, `who`) choose; else the node itself. */
function optionFor(node: SchemaNode, value: unknown): SchemaNode {
  const fits = (option: SchemaNode): boolean =>
    Object.entries(option.properties ?? {}).every(
      ([name, {const: wanted}]) => wanted === undefined || childOf(value, name) === wanted,
    );
  // In anyOf, the kind of value decides: `stop: m1`, `stop: {member: m1}`.
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  const objects = isObject
    ? node.anyOf?.filter((one) => (one.properties ?? one.propertyNames) !== undefined)
    : undefined;
  return (node.oneOf ?? objects)?.find(fits) ?? node;
}

/** The names that choose between several kinds of object. */
function optionNames({oneOf: options}: SchemaNode, name: string): SchemaNode | undefined {
  const names = options?.flatMap(({properties}) => properties?.[name]?.const ?? []);
  return names === undefined || names.length === 0 ? undefined : {enum: names};
}
