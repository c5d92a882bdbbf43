// cli/output/progress-line.ts: what long work is doing, on standard error: one line on a terminal, few lines in a log.
import type {UserOutput} from '../../base/host/user-output.ts';
import {LOG_FIRST_MS, showsProgress} from './busy.ts';

const TERMINAL_EVERY_MS = 100;

/** Each line begins with `work`, if that is given. */
export function progressLine(
  work?: string,
  stream: Pick<NodeJS.WriteStream, 'write' | 'isTTY'> = process.stderr,
): UserOutput['progress'] {
  // Shorter than the silence after which busy.ts writes its own line.
  const everyMs = stream.isTTY ? TERMINAL_EVERY_MS : LOG_FIRST_MS / 3;
  let dueMs = stream.isTTY ? 0 : performance.now() + everyMs;
  let isDrawn = false;
  const show = (text: string): void => {
    if (!showsProgress() || performance.now() < dueMs) return;
    dueMs = performance.now() + everyMs;
    isDrawn = stream.isTTY;
    const line = work === undefined ? text : `${work}: ${text}`;
    stream.write(isDrawn ? `\r\u001b[K${line}` : `${line}\n`);
  };
  const clear = (): void => {
    if (isDrawn) stream.write('\r\u001b[K');
    isDrawn = false;
  };
  return {show, clear};
}
