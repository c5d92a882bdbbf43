// history/search-fields.ts: the fields that `known-bugs find --json` adds to a run record. Readers drop them, so that its output stays a record.

const SEARCH_FIELDS = [
  'id',
  'release',
  'tries',
  'eventCount',
  'simulatedUs',
  'found',
  'isBudgetSpent',
  'seconds',
  'replay',
] as const;

export type SearchField = (typeof SEARCH_FIELDS)[number];

/** The document without the fields of a search, if it is the result of one. */
export function withoutSearchFields(document: object): object {
  if (!('tries' in document)) return document;
  return Object.fromEntries(Object.entries(document).filter(([name]) => !SEARCH_FIELDS.some((one) => one === name)));
}
