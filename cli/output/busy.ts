// cli/output/busy.ts: shows on standard error that a command is still at work when it has printed nothing for a while. A simulation or a search blocks the
// main thread, so a small thread writes the line. Commands that can count their work show that instead (progress.ts).
import {Worker} from 'node:worker_threads';

/** In a log, the first line comes after this time, and then one each minute. */
export const LOG_FIRST_MS = 15_000;
export const LOG_EVERY_MS = 60_000;
const TERMINAL_FIRST_MS = 3_000;

/** Places in the memory that both threads use. */
const [OUTPUTS, PAUSES, IS_DRAWN] = [0, 1, 2];
const shared = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));

/** As text: every command starts it, and it must cost no time for loading modules. */
const THREAD = `
const {shared, text, isTerminal, firstMs, everyMs} = require('node:worker_threads').workerData;
const started = Date.now();
let [outputs, due] = [0, started + firstMs];
setInterval(() => {
  const [now, seen] = [Date.now(), Atomics.load(shared, ${OUTPUTS})];
  if (seen !== outputs || Atomics.load(shared, ${PAUSES}) > 0) [outputs, due] = [seen, now + firstMs];
  if (now < due) return;
  due = now + everyMs;
  const line = text + ', ' + Math.round((now - started) / 1000) + ' s';
  if (isTerminal) Atomics.store(shared, ${IS_DRAWN}, 1);
  try {
    require('node:fs').writeSync(2, isTerminal ? '\\r\\x1b[K' + line : line + '\\n');
  } catch {} // no reader
}, 250);`;

/** False if the user wants no progress. */
export const showsProgress = (): boolean => process.env['ETCDSIM_PROGRESS'] !== '0';

/** From now until the process ends. Call it once. */
export function showBusy(text: string, firstMs?: number): void {
  if (!showsProgress()) return;
  const isTerminal = process.stderr.isTTY === true;
  const times = isTerminal
    ? {firstMs: firstMs ?? TERMINAL_FIRST_MS, everyMs: 1_000}
    : {firstMs: firstMs ?? LOG_FIRST_MS, everyMs: LOG_EVERY_MS};
  const thread = new Worker(THREAD, {eval: true, execArgv: [], workerData: {shared, text, isTerminal, ...times}});
  thread.on('error', () => {}); // the command works without it
  thread.unref();
  const writeError = process.stderr.write.bind(process.stderr);
  const erase = (): void => {
    if (Atomics.exchange(shared, IS_DRAWN, 0) === 1) writeError('\r\u001b[K');
  };
  // All output goes through here, so that it never begins in the line of the thread.
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream) as (...given: unknown[]) => boolean;
    stream.write = (...given: unknown[]): boolean => {
      const resume = pauseBusy();
      try {
        erase();
        return write(...given);
      } finally {
        resume();
      }
    };
  }
  process.on('exit', () => {
    pauseBusy();
    erase();
  });
}

/** Shows nothing until the result is called. */
export function pauseBusy(): () => void {
  Atomics.add(shared, PAUSES, 1);
  return () => {
    Atomics.add(shared, OUTPUTS, 1);
    Atomics.sub(shared, PAUSES, 1);
  };
}
