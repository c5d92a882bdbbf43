// tools/marks.ts: `npm run tool -- marks` writes runs/results/known-marks.ts: every mark that the code can hit, so that a campaign can say which
// it never did. A test keeps the file as the code is. Marks whose names are put together at run time are not listed.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {ROOT, type SourceFile, sourceFiles} from './source-files.ts';

/** Marks of faults that the disk offers, and what code must contain to cause them. Without such code, no run can reach the mark. */
const CAUSES: Readonly<Record<string, string>> = {
  'disk: corrupted on read': "kind: 'corrupt-read'",
  'disk: stale read': "kind: 'stale-read'",
  'disk: directory sync ignored': "kind: 'directory-sync-ignored'",
  'disk: stored data corrupted': 'disk.corrupt(',
};

/** The text of runs/results/known-marks.ts for this code. */
export function knownMarksText(files: readonly Pick<SourceFile, 'path' | 'text'>[] = sourceFiles()): string {
  const names = new Set<string>();
  const product = files.filter(({path}) => !path.endsWith('.test.ts'));
  const causes = product.filter(({path}) => /^(cluster|scenarios)\//.test(path));
  const isReachable = (name: string): boolean => {
    const cause = CAUSES[name];
    return cause === undefined || causes.some(({text}) => text.includes(cause));
  };
  for (const {path, text} of product) {
    if (!/^(sim|server-core|cluster|scenarios)\//.test(path)) continue;
    for (const [, name = ''] of text.matchAll(/\btrace\.mark\(\s*'([^']+)'\s*\)/g)) {
      if (!name.startsWith('plant:') && isReachable(name)) names.add(name);
    }
  }
  const lines = [...names].sort().map((name) => `  '${name}',`);
  const head = '// runs/results/known-marks.ts: marks that the code can hit; written by `npm run tool -- marks`.';
  return `${head}\nexport const KNOWN_MARKS: readonly string[] = [\n${lines.join('\n')}\n];\n`;
}

/** Where it belongs. */
export const KNOWN_MARKS_PATH = join(ROOT, 'runs', 'results', 'known-marks.ts');

if (process.argv[1] === import.meta.filename) writeFileSync(KNOWN_MARKS_PATH, knownMarksText());
