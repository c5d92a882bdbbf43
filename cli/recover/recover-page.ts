// cli/recover/recover-page.ts: where `recover` writes its page. That is never in an input.

import {join} from 'node:path';
import {isFolder, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {pagePath} from '../../commands/upgrade/page/write-page.ts';
import {renderRecoveryPage} from '../../reports/bundle.ts';
import type {RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';
import type {Script} from '../../reports/upgrade/upgrade-page.ts';
import {inputAround} from '../output/files-folder.ts';

/** Throws InputError if the page cannot be written, or would be in one of `inputs`. */
export function recoveryPagePath(out: string, inputs: readonly string[]): string {
  // This comes first, because pagePath() creates folders.
  const input = inputAround(out, inputs);
  if (input !== undefined)
    throw new InputError(`--out ${out}: is in ${input}, and recover never writes to its inputs; choose another place`);
  const path = pagePath(join(out), 'recover.html');
  if (isFolder(path) === true) throw new InputError(`--out ${out}: ${path} is a folder`);
  return path;
}

export async function writeRecoveryPage(
  path: string,
  answer: RecoveryAnswer,
  isJson: boolean,
  script?: Script,
): Promise<void> {
  writeText(path, await renderRecoveryPage(answer, script));
  (isJson ? console.error : console.log)(`\nPage: ${path}`);
}
