// base/host/folder-lock.ts: keeps a second campaign out of an output folder. A lock does not outlast its process, also not after kill -9.
// Each process first writes a file of its own and then reads those of the others, so two that start together never both continue.
import {randomInt, randomUUID} from 'node:crypto';
import {readdirSync, readFileSync, readlinkSync, rmSync, statSync, utimesSync} from 'node:fs';
import {hostname} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../input-error.ts';
import {processExists} from './process-exists.ts';
import {writeWhole} from './write-file.ts';

const LOCK_FILE = /^\.lock-[0-9a-f-]+$/;
/** The processes of another machine or container are not visible here. So each holder touches its file this often. */
const TOUCH_MS = 1_000;
const QUIET_MS = 10_000;
const ATTEMPTS = 3;

interface Holder {
  readonly host: string;
  /** Where `pid` has its meaning. */
  readonly place: string;
  readonly pid: number;
  /** Distinguishes it from a later process with the same id; absent without /proc. */
  readonly started: string | undefined;
}

/** Returns the function that releases the lock. Throws InputError if another process has it, and what the file system throws. */
export async function lockFolder(out: string, quietMs = QUIET_MS): Promise<() => void> {
  const own = join(out, `.lock-${randomUUID()}`);
  const self: Holder = {
    host: hostname(),
    place: placeHere(),
    pid: process.pid,
    started: statusOf(process.pid)?.started,
  };
  const timer = setInterval(() => orUndefined(() => utimesSync(own, new Date(), new Date())), TOUCH_MS).unref();
  const release = (): void => {
    clearInterval(timer);
    orUndefined(() => rmSync(own));
  };
  for (let attempt = 1; ; attempt++) {
    writeWhole(own, JSON.stringify(self));
    const other = await otherHolder(out, own, quietMs);
    if (other === undefined) return release;
    rmSync(own, {force: true});
    if (attempt === ATTEMPTS) {
      release();
      throw new InputError(
        `--out ${out}: another campaign is running there (process ${other.pid} on ${other.host}); wait for it, or use another folder`,
      );
    }
    await sleepMs(randomInt(20, 200));
  }
}

/** The same for a folder that others hold only for moments. Undefined: it was not free within that time. */
export async function awaitFolder(folder: string, patienceMs: number): Promise<(() => void) | undefined> {
  for (const untilMs = performance.now() + patienceMs; performance.now() < untilMs; await sleepMs(randomInt(20, 200))) {
    try {
      return await lockFolder(folder);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
    }
  }
  return undefined;
}

/** Removes the files of dead processes. */
async function otherHolder(out: string, own: string, quietMs: number): Promise<Holder | undefined> {
  for (const name of readdirSync(out).filter((one) => LOCK_FILE.test(one))) {
    const path = join(out, name);
    if (path === own) continue;
    const holder = orUndefined(() => JSON.parse(readFileSync(path, 'utf8')) as Holder | null) ?? undefined;
    if (holder !== undefined && (holder.place === placeHere() ? isAlive(holder) : await isTouched(path, quietMs)))
      return holder;
    rmSync(path, {force: true});
  }
  return undefined;
}

function isAlive({pid, started}: Holder): boolean {
  if (started !== undefined) {
    const status = statusOf(pid);
    // A killed process stays in the table until its parent has read its exit code.
    return status?.started === started && status.state !== 'Z';
  }
  return processExists(pid);
}

/** Waits for a change, because the clock of the other machine can differ. */
async function isTouched(path: string, quietMs: number): Promise<boolean> {
  const touchedAt = () => statSync(path, {throwIfNoEntry: false})?.mtimeMs;
  const before = touchedAt();
  for (const untilMs = performance.now() + quietMs; performance.now() < untilMs; await sleepMs(100))
    if (touchedAt() !== before) return touchedAt() !== undefined;
  return false;
}

const placeHere = (): string =>
  [
    hostname(),
    orUndefined(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()),
    orUndefined(() => readlinkSync('/proc/self/ns/pid')),
  ].join(' ');

/** Fields 3 and 22 of proc_pid_stat(5). The name before them can contain anything. */
function statusOf(pid: number): {readonly state: string | undefined; readonly started: string | undefined} | undefined {
  const text = orUndefined(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  const fields = text?.slice(text.lastIndexOf(')') + 2).split(' ');
  return fields && {state: fields[0], started: fields[19]};
}

function orUndefined<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch {
    return undefined;
  }
}
