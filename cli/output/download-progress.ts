// cli/output/download-progress.ts: the progress of a download on standard error: one line on a terminal, few lines in a log.
import type {DownloadOutput} from '../../deployment/binaries/download-release.ts';
import {LOG_FIRST_MS, showsProgress} from './busy.ts';

const TERMINAL_EVERY_MS = 100;

export function downloadOutput(stream: Pick<NodeJS.WriteStream, 'write' | 'isTTY'> = process.stderr): DownloadOutput {
  // Shorter than the silence after which busy.ts writes its own line.
  const everyMs = stream.isTTY ? TERMINAL_EVERY_MS : LOG_FIRST_MS / 3;
  let dueMs = stream.isTTY ? 0 : performance.now() + everyMs;
  let isDrawn = false;
  const show = (text: string): void => {
    if (!showsProgress() || performance.now() < dueMs) return;
    dueMs = performance.now() + everyMs;
    isDrawn = stream.isTTY;
    stream.write(isDrawn ? `\r\u001b[K${text}` : `${text}\n`);
  };
  const clear = (): void => {
    if (isDrawn) stream.write('\r\u001b[K');
    isDrawn = false;
  };
  return {progress: {show, clear}, warn: (line) => console.error(line)};
}
