// sim/linux/executable/program-bytes.ts: the bytes of a program. Its hash, its table and the facts about its build are
// asked for one after the other, and reading tens of megabytes takes longer than most of those answers.
import {readFileSync, statSync} from 'node:fs';

/** A build and its baseline. */
const FILES_KEPT = 2;

const kept = new Map<string, Buffer>();

/** All callers get the same buffer, so none may change it. */
export function programBytes(path: string): Buffer {
  const {ino, size, mtimeMs, ctimeMs} = statSync(path);
  const key = `${ino} ${size} ${mtimeMs} ${ctimeMs} ${path}`;
  const bytes = kept.getOrInsertComputed(key, () => readFileSync(path));
  if (kept.size > FILES_KEPT) kept.delete(kept.keys().next().value ?? '');
  return bytes;
}
