// tools/docs/sources.ts: code in documents that is taken from source files: examples that tests run, and declarations of the library.

/** A block of code below the path of its file: `<!-- docs/examples/vitest.test.ts -->`. */
const SOURCE = /(<!-- ([\w./-]+\.(?:ts|mjs|yaml)) -->\n```\w+\n)[\s\S]*?(```\n)/g;

/** The document with blocks that match their files. `read` gets a path from the root. */
export const withSources = (text: string, read: (path: string) => string): string =>
  text.replaceAll(SOURCE, (_all, start: string, path: string, end: string) => `${start}${shown(read(path))}\n${end}`);

/** The code without what only the repository needs: the header, and imports between declarations. */
const shown = (code: string): string =>
  code
    .replace(/^\/\/ (?:library\/api\/|cluster\/setup\/|commands\/serve\/api)[^\n]*\n(?:\/\/\/.*\n)?/, '')
    .replaceAll(/^import type [^;]*from '\.[^;]*;\n/gm, '')
    .trim();
