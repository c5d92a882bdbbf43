// history/search-fields.ts: up to 0.8.0, `known-bugs find --json` added fields to a run record. Readers drop them, so that its stored output opens.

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

/** The document without the fields of a search, if it is the result of one. */
export function withoutSearchFields(document: object): object {
  if (!('tries' in document)) return document;
  return Object.fromEntries(Object.entries(document).filter(([name]) => !SEARCH_FIELDS.some((one) => one === name)));
}
