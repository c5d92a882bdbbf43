// tools/tidy-main.ts: `npm run tidy` prints one line for each finding; the exit code is 1 if there is any.
// `npm run tidy -- --words FILE…` shows the wording to change in these files.
import {existsSync} from 'node:fs';
import {relative, resolve} from 'node:path';
import {errorCopies} from './error-copies.ts';
import {proseFiles, ROOT, sourceFiles, type TidyFinding} from './source-files.ts';
import {tidy} from './tidy.ts';
import {checkProse} from './words.ts';

function print(findings: readonly TidyFinding[]): void {
  for (const {file, line, message} of findings) console.log(`${file}:${line}: ${message}`);
  console.log(findings.length === 0 ? 'tidy: no findings' : `tidy: ${findings.length} findings`);
  process.exitCode = findings.length === 0 ? 0 : 1;
}

/** Paths as a user types them: files, or folders with all files in them. */
function checkWordsOf(paths: readonly string[]): void {
  const wanted = paths.map((path) => relative(ROOT, resolve(path)).replaceAll('\\', '/'));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) {
    console.error(`tidy: ${missing} does not exist`);
    process.exitCode = 2;
    return;
  }
  const isWanted = (path: string) =>
    wanted.some((start) => start === '' || path === start || path.startsWith(`${start}/`));
  print(checkProse(proseFiles().filter(({path}) => isWanted(path))));
}

const [option, ...paths] = process.argv.slice(2);
if (option === undefined) print([...tidy(sourceFiles()), ...errorCopies(sourceFiles()), ...checkProse(proseFiles())]);
else if (option !== '--words') {
  console.error(`tidy: unknown argument '${option}'; usage: npm run tidy [-- --words [FILE…]]`);
  process.exitCode = 2;
} else checkWordsOf(paths.length === 0 ? [ROOT] : paths);
