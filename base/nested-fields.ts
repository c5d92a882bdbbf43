// base/nested-fields.ts: reads and changes the fields of a message by their names, at any depth. A search in its JSON
// text could not tell the name of a field from a user's key or value.

const hasFields = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);

/** The value itself and all objects in it, the outer ones first. Lists are entered, but not returned. */
export function objectsIn(value: unknown): Readonly<Record<string, unknown>>[] {
  if (!hasFields(value)) return [];
  const inner = Object.values(value).flatMap(objectsIn);
  return Array.isArray(value) ? inner : [{...value}, ...inner];
}

/** The values of all fields that have this name. */
export const valuesNamed = (value: unknown, name: string): unknown[] =>
  objectsIn(value).flatMap((fields) => (fields[name] === undefined ? [] : [fields[name]]));

/** A copy in which `change` has replaced each field, the inner ones first. It returns undefined to remove a field. */
export function withEachField<T>(value: T, change: (name: string, field: unknown) => unknown): T {
  if (!hasFields(value)) return value;
  if (Array.isArray(value)) return value.map((item) => withEachField(item, change)) as T;
  const changed = Object.entries(value).map(([name, field]) => [name, change(name, withEachField(field, change))]);
  return Object.fromEntries(changed.filter(([, field]) => field !== undefined));
}
