// tools/ci/file-times.ts: a reporter for vitest. It appends the seconds of each test file to a file, from which .ci/run takes the slowest.
import {appendFileSync} from 'node:fs';
import type {Reporter} from 'vitest/node';

export const fileTimes = (path: string): Reporter => ({
  onTestModuleEnd(file) {
    const {collectDuration, duration} = file.diagnostic();
    appendFileSync(path, `${Math.round((collectDuration + duration) / 1_000)} ${file.relativeModuleId}\n`);
  },
});
