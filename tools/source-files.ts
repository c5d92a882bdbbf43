// tools/source-files.ts: which files are the project's own source.
import {readdirSync, readFileSync} from 'node:fs';
import {dirname, join, relative} from 'node:path';
import {fileURLToPath} from 'node:url';

/** The project's root folder. */
export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));

const SKIPPED = new Set(['node_modules', 'dist', '.git', 'coverage', 'out', 'etcdsim-out']);

export interface SourceFile {
  /** From the root, with '/'. */
  readonly path: string;
  readonly text: string;
}

/** What `npm run tidy` reports. */
export interface TidyFinding {
  readonly file: string;
  readonly line: number;
  readonly message: string;
}

/** All TypeScript files of the project, sorted by path. */
export function sourceFiles(root = ROOT): SourceFile[] {
  return filesEndingWith(/(?<!\.d)\.ts$/, root);
}

/** All Markdown files of the project, sorted by path. */
export function markdownFiles(): SourceFile[] {
  return filesEndingWith(/\.md$/);
}

function filesEndingWith(ending: RegExp, root = ROOT): SourceFile[] {
  const found: SourceFile[] = [];
  const walk = (directory: string) => {
    for (const entry of readdirSync(directory, {withFileTypes: true})) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) {
        if (!SKIPPED.has(entry.name)) walk(path);
      } else if (ending.test(entry.name)) {
        found.push({path: relative(root, path).replaceAll('\\', '/'), text: readFileSync(path, 'utf8')});
      }
    }
  };
  walk(root);
  return found.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** A test, or what only tests use: that is always in a folder `testing/`. */
export const isTestCode = (path: string): boolean => /\.(test|bench)\.ts$|(^|\/)testing\//.test(path);

/** No test code, and none of the shipped cases, which are written as users write theirs. */
export const isProductCode = (path: string): boolean =>
  path.endsWith('.ts') && !isTestCode(path) && !/\.(case|config)\.ts$|^scenarios\/cases\//.test(path);
