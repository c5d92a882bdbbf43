// cli/known-bugs/known-bugs-verify.ts: `etcdsim known-bugs verify`: `etcdsim bisect` for the cases of known bugs. --write writes docs/track-record.md.

import {writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {ROOT} from '../../base/host/package-root.ts';
import {InputError} from '../../base/input-error.ts';
import type {BisectResult} from '../../runs/bisect/bisect-cases.ts';
import {trackRecordPage} from '../../runs/bisect/track-record.ts';
import {caseOf, casesOf} from '../../runs/shipped-cases.ts';
import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {bisectCases, exitCodeOfBisect} from '../case/case-command.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../exit-code.ts';

/** Options as typed by the user. */
export interface KnownBugsVerifyGiven {
  readonly all?: boolean;
  readonly releases?: string;
  readonly edges?: boolean;
  readonly jobs?: string;
  readonly json?: boolean;
  readonly write?: boolean;
}

/** Runs the command: 0 if every case fails in exactly the releases with the bug, and through an act of that bug; else 1. */
export async function knownBugsVerifyCommand(texts: readonly string[], given: KnownBugsVerifyGiven): Promise<number> {
  const {all = false, write = false, releases} = given;
  if (texts.length === 0 && !all)
    throw new InputError('known-bugs verify: no bug given: pass ids (see `etcdsim known-bugs`) or --all');
  if (texts.length > 0 && all) throw new InputError('known-bugs verify: pass either ids or --all, not both');
  if (write && (!all || releases !== undefined || given.edges === true))
    throw new InputError(
      '--write needs --all without --releases or --edges: the track record lists all known bugs and releases',
    );
  const shown = [...KNOWN_BUGS].filter(([, bug]) => bug.case !== undefined).map(([id]) => id);
  const ids = all ? shown : texts;
  const results = await bisectCases(ids.flatMap(casesOf), given, actingBugsOf);
  if (write) {
    const path = fileURLToPath(new URL('docs/track-record.md', ROOT));
    writeFileSync(path, trackRecordPage(results));
  }
  const missing = missingActs(results);
  for (const id of missing)
    console.error(`etcdsim: the case of ${id} fails, but not because the buggy code was executed`);
  const code = exitCodeOfBisect(results);
  return code === EXIT_OK && missing.length > 0 ? EXIT_VIOLATION : code;
}

/** The bugs that have this case, and report their acts. */
const actingBugsOf = (path: string): string[] =>
  Object.keys(ACT_RULES).filter((id) => KNOWN_BUGS.get(id)?.case !== undefined && caseOf(id) === path);

/** The bugs whose case has failed in some releases, and in none of them through an act of that bug. */
export function missingActs(results: readonly BisectResult[]): string[] {
  return [...new Set(results.map(({path}) => path))].flatMap((path) => {
    const rows = results.filter((one) => one.path === path).flatMap((one) => one.rows);
    const failed = rows.filter(({outcome}) => outcome.verdict === 'violation');
    return actingBugsOf(path).filter((id) => failed.length > 0 && !failed.some(({acted}) => acted?.includes(id)));
  });
}
