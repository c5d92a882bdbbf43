// tools/tidy-main.ts: our own part of `npm run tidy`. It prints one line for each finding; the exit code is 1 if there
// is any.
import {errorCopies} from './error-copies.ts';
import {sourceFiles} from './source-files.ts';
import {tidy} from './tidy.ts';

const files = sourceFiles();
const findings = [...tidy(files), ...errorCopies(files)];
for (const {file, line, message} of findings) console.log(`${file}:${line}: ${message}`);
console.log(findings.length === 0 ? 'tidy: no findings' : `tidy: ${findings.length} findings`);
process.exitCode = findings.length === 0 ? 0 : 1;
