// cli/known-bugs-verify.ts: `etcdsim known-bugs verify`: `etcdsim bisect` for the cases of known bugs. --write writes docs/track-record.md.
import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {InputError} from '../base/input-error.ts';
import {casesOf} from '../campaign/shipped-cases.ts';
import {trackRecordPage} from '../campaign/track-record.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {bisectCases, exitCodeOfBisect} from './case-command.ts';
import {verifyWithSeeds} from './compat/verify-seeds.ts';
import {parseSeeds} from './values.ts';

/** Options as typed by the user. */
export interface KnownBugsVerifyGiven {
  readonly all?: boolean;
  readonly releases?: string;
  readonly jobs?: string;
  readonly seeds?: string;
  readonly json?: boolean;
  readonly write?: boolean;
}

/** Runs the command: 0 if every case fails in exactly the releases with the bug, else 1. */
export async function knownBugsVerifyCommand(texts: readonly string[], given: KnownBugsVerifyGiven): Promise<number> {
  const {all = false, write = false, releases} = given;
  if (texts.length === 0 && !all)
    throw new InputError('known-bugs verify: no bug given: pass ids (see `etcdsim known-bugs`) or --all');
  if (texts.length > 0 && all) throw new InputError('known-bugs verify: pass either ids or --all, not both');
  if (write && (!all || releases !== undefined))
    throw new InputError('--write needs --all without --releases: the track record lists all known bugs and releases');
  const shown = [...KNOWN_BUGS].filter(([, bug]) => bug.case !== undefined).map(([id]) => id);
  const ids = all ? shown : texts;
  const seeds = given.seeds === undefined ? undefined : parseSeeds(given.seeds);
  // The track record has every release, each with the seed of its case.
  if (seeds !== undefined && write)
    console.error('etcdsim: --write runs each case with its own seed; --seeds is not used');
  else if (seeds !== undefined) return exitCodeOfBisect(await verifyWithSeeds(ids, seeds, given));
  const results = await bisectCases(ids.flatMap(casesOf), given);
  if (write) {
    const path = fileURLToPath(new URL('../docs/track-record.md', import.meta.url));
    writeFileSync(path, trackRecordPage(results));
  }
  return exitCodeOfBisect(results);
}
