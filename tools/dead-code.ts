// tools/dead-code.ts: files, exports and behaviours that the product does not use. Tests are not a use: code that only they
// call shows nothing about the product. Helpers of tests are in folders named `testing/`.
import {importsOf, resolveImport} from './layers.ts';
import {isProductCode, type SourceFile, type TidyFinding} from './source-files.ts';

/** Files that nothing imports because something outside starts them. */
const ENTRIES = [/^cli\/main\.ts$/, /^tools\//, /^reports\/page\//, /(worker|-hooks)\.ts$/, /^index\.ts$/];

/** Kept without a use, with the reason. Only for what a planned change needs or what tests compare with real etcd. */
const KEPT: Readonly<Record<string, string>> = {
  // Real messages and real logs in tests, compared byte by byte.
  encodeEntry: 'raftpb',
  encodeMessage: 'raftpb',
  decodeMessage: 'raftpb',
  sizeInternalRaftRequest: 'raftpb',
  requestHeader: 'requests in tests',
  makeMessage: 'messages in tests',
  createMembershipBuckets: 'stores in tests',
  authHeaderResponse: 'compared with the messages of the library',
  concurrencyHeaderResponse: 'compared with the messages of the library',
  maintenanceHeaderResponse: 'compared with the messages of the library',
  // raft's own test suites, which server-core/raft/testing runs.
  describeReady: 'raft/testing',
  makeConfChangeV2: 'raft/testing',
  parseConfChanges: 'raft/testing',
  LOG_FATAL: 'raft/testing',
  toCalls: 'the search that the checks are compared with',
};
const KEPT_FILES = ['server-core/client/concurrency.ts'];

const EXPORT = /^export (?:abstract |async )?(?:function\*?|const|class) ([\w$]+)/gm;
const BEHAVIOUR = /^ {2}readonly (\w+)\??:/gm;
const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//g;

/** Everything in the product that no other part of it uses. */
export function deadCode(files: readonly SourceFile[]): TidyFinding[] {
  const product = files
    .filter(({path}) => isProductCode(path) && path !== 'tools/dead-code.ts')
    .map(({path, text}) => ({path, text, code: text.replace(COMMENT, (comment) => comment.replace(/[^\n]/g, ''))}));
  return [...deadFiles(product), ...deadExports(product), ...deadBehaviours(product), ...needlessExports(files)];
}

/**
 * Exports that only their own file uses: as long as they are exported, neither the compiler nor a reader sees when they are dead. Types
 * may be exported, as they name what exported functions take and return.
 */
function needlessExports(files: readonly SourceFile[]): TidyFinding[] {
  const fileCounts = new Map<string, number>();
  for (const {text} of files) {
    for (const word of new Set(text.match(/[\w$]+/g))) fileCounts.set(word, (fileCounts.get(word) ?? 0) + 1);
  }
  return files.flatMap(({path, text}) =>
    [...text.matchAll(EXPORT)]
      .filter(([, name = '']) => fileCounts.get(name) === 1)
      .map((match) => ({
        file: path,
        line: lineAt(text, match.index),
        message: `only this file uses ${match[1]}: do not export it`,
      })),
  );
}

interface ProductFile extends SourceFile {
  /** The text without comments, line breaks kept. */
  readonly code: string;
}

function deadFiles(files: readonly ProductFile[]): TidyFinding[] {
  const used = new Set<string>(KEPT_FILES);
  for (const {path, text} of files) {
    for (const {target} of importsOf(text)) if (target.startsWith('.')) used.add(resolveImport(path, target));
  }
  return files
    .filter(({path}) => !used.has(path) && !ENTRIES.some((entry) => entry.test(path)))
    .map(({path}) => ({file: path, line: 1, message: 'the product does not import this file'}));
}

const lineAt = (code: string, index: number): number => code.slice(0, index).split('\n').length;

function deadExports(files: readonly ProductFile[]): TidyFinding[] {
  const counts = new Map<string, number>();
  for (const {code} of files) {
    for (const [word] of code.matchAll(/[\w$]+/g)) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  return files.flatMap(({path, code}) =>
    [...code.matchAll(EXPORT)]
      .filter(([, name = '']) => counts.get(name) === 1 && !Object.hasOwn(KEPT, name))
      .map((match) => ({file: path, line: lineAt(code, match.index), message: `the product does not use ${match[1]}`})),
  );
}

function deadBehaviours(files: readonly ProductFile[]): TidyFinding[] {
  const isTable = ({path}: ProductFile) => path.endsWith('behaviours.ts');
  const read = new Set(files.filter((file) => !isTable(file)).flatMap(({code}) => code.match(/[\w$]+/g) ?? []));
  return files.filter(isTable).flatMap(({path, code}) =>
    [...code.matchAll(BEHAVIOUR)]
      .filter(([, name = '']) => !read.has(name))
      .map((match) => ({
        file: path,
        line: lineAt(code, match.index),
        message: `nothing reads the behaviour ${match[1]}`,
      })),
  );
}
