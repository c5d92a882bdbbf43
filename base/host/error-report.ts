// base/host/error-report.ts: the text of a file with a stack trace, for a bug report about etcdsim.
import {CODE_VERSION} from '../code-version.ts';

/** `command` repeats the error. */
export function errorReport(command: string, stack: string): string {
  return `etcdsim ${CODE_VERSION}, Node ${process.version}, ${process.platform}\n${command}\n\n${stack}\n`;
}
