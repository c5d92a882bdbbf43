// tools/docs/sources.ts: code in documents that is taken from source files: the examples that tests run.

/** A block of code below the path of its file: `<!-- docs/examples/vitest.test.ts -->`. */
const SOURCE = /(<!-- ([\w./-]+\.(?:ts|mjs|yaml)) -->\n```\w+\n)[\s\S]*?(```\n)/g;

/** The document with blocks that match their files. `read` gets a path from the root. */
export const withSources = (text: string, read: (path: string) => string): string =>
  text.replaceAll(SOURCE, (_all, start: string, path: string, end: string) => `${start}${read(path).trim()}\n${end}`);
