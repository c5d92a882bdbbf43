// commands/debug/debug-worker.ts: the process that replays a record for Delve. A stopped run blocks it, and a restart kills it.
// It reads its job and then Delve's port from standard input, and writes its reports to descriptor 3, each as a line of JSON.
import {readSync, writeSync} from 'node:fs';
import {readText} from '../../base/host/files.ts';
import {hostLackIn} from '../../base/host/host-lack.ts';
import {InputError} from '../../base/input-error.ts';
import {playRecord} from '../../explain/repeat/repeat-record.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {withDebugger} from '../../sim/linux/debugger/attach.ts';
import {DebugSession} from '../../sim/linux/debugger/debug-session.ts';
import type {ReplayJob, ReplayReport} from './replay.ts';
import {endLine, timeLine} from './wording.ts';

const REPORTS = 3;

function readLine(): string {
  const byte = Buffer.alloc(1);
  const bytes: number[] = [];
  while (readSync(0, byte) === 1 && byte.toString() !== '\n') bytes.push(byte.readUInt8());
  return Buffer.from(bytes).toString();
}

function report(one: ReplayReport): void {
  writeSync(REPORTS, `${JSON.stringify(one)}\n`);
}

function replay({file, path, place, command}: ReplayJob): ReplayReport {
  const session = new DebugSession(place, {
    reached: (process, nowUs) => {
      report({kind: 'stopped', process, nowUs});
      return Number(readLine());
    },
    // These lines must come before those of Delve, so they do not take the way through the parent.
    stopped: (process, nowUs) => console.log(timeLine(process, nowUs)),
    ended: (process, next) => console.log(endLine(process, next, command)),
  });
  const record = decodeRunRecord(readText(file), path);
  const {digest} = withDebugger(session.attach, () => playRecord(record, path));
  session.finish();
  return session.hasReachedStop ? {kind: 'ended', digest} : {kind: 'missed', lifetimes: session.lifetimes};
}

// `| head` has closed the pipe, which is no reason to leave Delve without its process.
process.stdout.on('error', () => undefined);
try {
  report(replay(JSON.parse(readLine()) as ReplayJob));
} catch (thrown) {
  const error = hostLackIn(thrown) ?? thrown;
  const {message, stack} = error instanceof Error ? error : new Error(String(error));
  report({kind: 'failed', isOfInput: error instanceof InputError, message, stack});
}
