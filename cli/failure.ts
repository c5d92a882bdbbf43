// cli/failure.ts: what the user sees when etcdsim itself fails: one line, never a stack trace and never a verdict about etcd. The stack
// trace goes into a file for the report.
import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {errorReport} from '../base/host/error-report.ts';

/** Writes the stack trace into a new file in the folder for temporary files. Returns the lines for standard error. */
export function failureLines(error: unknown, command: readonly string[]): string[] {
  const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  const stack = error instanceof Error ? (error.stack ?? what) : what;
  const line = `etcdsim failed: ${what.split('\n', 1)[0]}. This says nothing about etcd.`;
  const report = errorReport(command.join(' '), stack);
  try {
    const file = join(mkdtempSync(join(tmpdir(), 'etcdsim-')), 'error.txt');
    writeFileSync(file, report);
    return [line, `Please report it with this file: ${file}`];
  } catch {
    // No place for a file: the report must not be lost.
    return [line, report];
  }
}
