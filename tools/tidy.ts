// tools/tidy.ts: the rules of this project that neither Biome, knip nor the type checker has: layers, names that are
// banned where a run must be deterministic, and switches of releases that nothing reads.

import {jsonSearches} from './json-searches.ts';
import {importsOf, layerBreaches, resolveImport} from './layers.ts';
import {sentenceReaders} from './sentence-readers.ts';
import {isProductCode, isTestCode, type SourceFile, type TidyFinding} from './source-files.ts';

/** Layers in which a run must be a pure function of plan, seed and code. */
const DETERMINISTIC = ['base', 'history', 'sim', 'server-core', 'checkers', 'scenarios'];
/** All of cluster/ runs on fibers, except for what finds binaries, starts real processes or reads the .proto files. */
const DETERMINISTIC_IN_CLUSTER =
  /^cluster\/(?!engines\/(?:binary|real)\/|protocol\/generator\/codec\.ts)|^commands\/fidelity\/conformance\//;

/** A name, and what to use in its place. */
const BANNED: readonly {readonly pattern: RegExp; readonly instead: string; readonly except?: string}[] = [
  {pattern: /\bDate\b/, instead: 'env.clock'},
  {pattern: /\bMath\.random\b/, instead: 'a named stream of base/random.ts'},
  {
    pattern: /\bMath\.(exp|log|log2|log10|pow|sin|cos|tan|cbrt|sqrt)\b/,
    instead: 'whole-number arithmetic: last digits differ between engines',
  },
  {
    pattern: /\b(setTimeout|setInterval|setImmediate|queueMicrotask|requestAnimationFrame)\b/,
    instead: 'sleepUs() or after() of base/env/fiber.ts',
  },
  {pattern: /\b(async|await)\b/, instead: 'a fiber'},
  // The port only declares that real time passes with a promise.
  {pattern: /\bPromise\b/, instead: '`Promised` of base/env/sync.ts', except: 'cluster/port.ts'},
  {
    pattern: /\bprocess\.(env|argv|exit|hrtime|nextTick|cwd|memoryUsage|stdout|stderr|platform|on)\b/,
    instead: 'an option of the caller',
  },
  {pattern: /\bperformance\b/, instead: 'env.clock'},
  {pattern: /\bcrypto\b/, instead: 'base/digest.ts or @noble/hashes'},
  {pattern: /\bBuffer\b/, instead: 'Uint8Array and base/byte-string.ts', except: 'base/byte-string.ts'},
  {pattern: /\b(Intl|toLocaleString|localeCompare)\b/, instead: 'compare by code unit'},
  {pattern: /\bWeakRef|FinalizationRegistry\b/, instead: 'explicit lifetimes: garbage collection is not deterministic'},
  {pattern: /\bconsole\b/, instead: 'env.trace'},
];

/** An order between a release in quotes and anything, or between two things named so: it is wrong from patch 10 or minor 10 on. */
const RELEASE_AS_STRING = / [<>]=? ['"`]\d+\.\d|\d\.\d+['"`] [<>]=? |[rR]elease [<>]=? [\w.]*[rR]elease\b(?!\.)/;

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//g;

const FILE_LINES_MAX = 500;
const TEST_FILE_LINES_MAX = 800;

/** Every finding in these files. */
export function tidy(files: readonly SourceFile[]): TidyFinding[] {
  return [
    ...files.flatMap(checkFile),
    ...files.flatMap(sentenceReaders),
    ...files.flatMap(jsonSearches),
    ...unreadBehaviours(files),
  ];
}

const BEHAVIOUR = /^ {2}readonly (\w+)\??:/;

/** A behaviour of a release that no code reads is a difference that the model claims and does not have. */
function unreadBehaviours(files: readonly SourceFile[]): TidyFinding[] {
  const product = files.filter(({path}) => isProductCode(path));
  const isTable = ({path}: SourceFile): boolean => path.endsWith('behaviours.ts');
  const readers = product.filter((file) => !isTable(file));
  const words = new Set(readers.flatMap(({text}) => text.replace(COMMENT, '').match(/\w+/g) ?? []));
  return product.filter(isTable).flatMap(({path, text}) =>
    text.split('\n').flatMap((line, index) => {
      const name = BEHAVIOUR.exec(line)?.[1];
      if (name === undefined || words.has(name)) return [];
      return [{file: path, line: index + 1, message: `nothing reads the behaviour ${name}`}];
    }),
  );
}

function checkFile({path, text}: SourceFile): TidyFinding[] {
  const findings: TidyFinding[] = [];
  // Cases and probes are written as users write cases: plain async code.
  const isTest = /\.(test|case)\.ts$|^(scenarios\/cases|commands\/fidelity\/boundaries)\//.test(path);
  const add = (line: number, message: string) => findings.push({file: path, line, message});
  for (const breach of layerBreaches(path, text)) add(breach.line, `imports ${breach.imports}: ${breach.reason}`);
  for (const {line, message} of misplacedTestSupport({path, text})) add(line, message);
  const lines = text.split('\n');
  for (const [index, line] of lines.entries())
    if (RELEASE_AS_STRING.test(line))
      add(index + 1, 'compares releases as strings; use isSince(), or isAtLeast() in cases');
  const linesMax = isTest ? TEST_FILE_LINES_MAX : FILE_LINES_MAX;
  if (lines.length - 1 > linesMax) add(linesMax, `${lines.length - 1} lines; split it: at most ${linesMax}`);
  if (!isTest && !/^(\/\/|#!|\/\*)/.test(text)) add(1, 'the first line does not say what the file is for');
  const isDeterministic = DETERMINISTIC.includes(path.split('/')[0] ?? '') || DETERMINISTIC_IN_CLUSTER.test(path);
  if (!isDeterministic || isTest || /^base\/(host|testing)\//.test(path)) return findings;
  // The supervisor handles real processes and their memory. Clocks, promises and randomness are banned there, too.
  const isSupervisor = path.startsWith('sim/linux/');
  for (const {target, line} of importsOf(text)) {
    if (target.startsWith('node:') && !isSupervisor)
      add(line, `imports ${target}: nothing of Node in a deterministic layer`);
  }
  for (const [index, line] of stripLiterals(text).split('\n').entries()) {
    for (const {pattern, instead, except} of BANNED) {
      if (path === except || (isSupervisor && pattern.test('Buffer'))) continue;
      const match = pattern.exec(line);
      if (match !== null) add(index + 1, `${match[0]} is banned here; use ${instead}`);
    }
  }
  return findings;
}

/** What only tests use is in a folder `testing/`. The product does not import it; tools may. */
function misplacedTestSupport({path, text}: SourceFile): {line: number; message: string}[] {
  if (/(^|\/)(test-[^/]*\.ts$|testing\.ts$|lab\/)/.test(path))
    return [{line: 1, message: 'test support has one convention: a plain name, in a folder testing/'}];
  if (!isProductCode(path) || path.startsWith('tools/')) return [];
  return importsOf(text)
    .filter(({target}) => target.startsWith('.') && isTestCode(resolveImport(path, target)))
    .map(({line, target}) => ({line, message: `imports ${target}: only tests and tools use test support`}));
}

/** The text with comments and string contents blanked, line breaks kept. Template holes stay code. */
export function stripLiterals(text: string): string {
  return text.replace(
    /\/\/[^\n]*|\/\*[\s\S]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|\$\{[^}]*\}|[^`\\])*`/g,
    (literal) => {
      if (literal.startsWith('`')) {
        const holes = literal.match(/\$\{[^}]*\}/g) ?? [];
        return holes.join(' ') + '\n'.repeat((literal.match(/\n/g) ?? []).length);
      }
      return literal.replace(/[^\n]/g, ' ');
    },
  );
}
