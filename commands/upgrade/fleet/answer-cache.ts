// commands/upgrade/fleet/answer-cache.ts: simulates equal questions once, and keeps their results for later calls.
// Guarantee: a result is used only by the code that has made it, and a cache that is damaged or not writable costs only time.
import {createHash} from 'node:crypto';
import {mkdirSync, readFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import {basename, join} from 'node:path';
import {fingerprintOf} from '../../../base/host/fingerprint.ts';
import {writeWhole} from '../../../base/host/write-file.ts';
import {cacheFolder} from '../../../cluster/engines/binary/binary-cache.ts';
import type {Remember} from '../remember.ts';

const BUNDLE_NAME = 'etcdsim.cjs';

/** Undefined: etcdsim runs from its sources, which can change between two calls. */
export function folderOfAnswers(): string | undefined {
  const loaded = Object.keys(createRequire(import.meta.url).cache);
  const bundle = loaded.find((path) => basename(path) === BUNDLE_NAME);
  if (bundle === undefined) return undefined;
  const code = createHash('sha256').update(readFileSync(bundle)).digest('hex').slice(0, 16);
  return join(cacheFolder('..'), 'answers', code);
}

export class AnswerCache {
  /** The results that this call had to simulate, and those that an earlier one had left. */
  simulatedCount = 0;
  storedCount = 0;
  private readonly folder: string | undefined;
  /** As JSON, so that a result is the same whether it was simulated or read. */
  private readonly known = new Map<string, string>();

  constructor(folder: string | undefined) {
    this.folder = folder;
  }

  readonly remember: Remember = async (question, simulate) => {
    const key = fingerprintOf(question);
    const text = this.known.get(key) ?? this.read(key) ?? this.write(key, await simulate());
    this.known.set(key, text);
    return JSON.parse(text);
  };

  private read(key: string): string | undefined {
    if (this.folder === undefined) return undefined;
    try {
      const {checksum, result} = JSON.parse(readFileSync(join(this.folder, `${key}.json`), 'utf8'));
      if (checksum !== fingerprintOf([key, result])) return undefined;
      this.storedCount++;
      return JSON.stringify(result);
    } catch {
      return undefined;
    }
  }

  private write(key: string, result: unknown): string {
    this.simulatedCount++;
    const text = JSON.stringify(result);
    if (this.folder === undefined) return text;
    try {
      // A result can quote flags.
      mkdirSync(this.folder, {recursive: true, mode: 0o700});
      const checksum = fingerprintOf([key, JSON.parse(text)]);
      writeWhole(join(this.folder, `${key}.json`), `{"checksum":"${checksum}","result":${text}}`);
    } catch {
      // The next call simulates it again.
    }
    return text;
  }
}
