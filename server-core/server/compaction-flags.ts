// server-core/server/compaction-flags.ts: reads the flags of automatic compaction. It throws as qualify-flags.ts does.
import {FlagRefusal} from '../release/flag-refusal.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {FLAG_CHANGES} from '../release/ledger/flags.ts';
import type {AutoCompaction} from './compactor.ts';
import type {GivenFlag} from './flag-values.ts';
import {inexact, parseDuration, readInteger} from './flag-values.ts';

const HOUR_US = 3_600_000_000;

/** --auto-compaction-mode and -retention. etcd: parseCompactionRetention; up to 3.2 a number of hours. */
export function autoCompactionOf(release: string, texts: ReadonlyMap<string, string>): AutoCompaction | undefined {
  const {requiresCompactionMode, retentionIsDuration} = switchesOf(FLAG_CHANGES, release);
  const mode = texts.get('auto-compaction-mode') ?? 'periodic';
  const text = texts.get('auto-compaction-retention') ?? '0';
  const retention: GivenFlag = {name: 'auto-compaction-retention', text};
  if (mode === '' && requiresCompactionMode) throw new FlagRefusal('undefined auto-compaction-mode');
  if (mode === '') throw inexact({name: 'auto-compaction-mode', text: mode}, 'no mode at all is not simulated');
  if (mode !== 'periodic' && mode !== 'revision') throw new FlagRefusal(`unknown auto-compaction-mode "${mode}"`);
  const amount = retentionIsDuration ? retentionOf(release, mode, retention) : hoursOf(retention);
  if (amount < 0) throw inexact(retention, 'a retention below zero is not simulated');
  if (!Number.isSafeInteger(amount)) throw inexact(retention, 'the retention is simulated in whole microseconds');
  return amount > 0 ? {mode, retention: amount} : undefined;
}

/** Up to 3.2 the flag is an int. */
const hoursOf = (retention: GivenFlag): number => readInteger(retention, 'int') * HOUR_US;

/** Revisions or microseconds. 3.3.0 and 3.3.1 take a bare number for hours in both modes. */
function retentionOf(release: string, mode: AutoCompaction['mode'], given: GivenFlag): number {
  const {text} = given;
  const {retentionCountsRevisions, rejectsNegativeRetention} = switchesOf(FLAG_CHANGES, release);
  if (/^-\d+$/.test(text) && !rejectsNegativeRetention) {
    throw inexact(given, 'a retention below zero is not simulated');
  }
  const countsRevisions = mode === 'revision' && retentionCountsRevisions;
  if (/^\+?\d+$/.test(text)) return countsRevisions ? Number(text) : Number(text) * scaleOf(mode) * HOUR_US;
  const parsed = parseDuration(text);
  const what = retentionCountsRevisions ? 'CompactionRetention' : 'AutoCompactionRetention';
  if (parsed.kind === 'refused') throw new FlagRefusal(`error parsing ${what}: ${parsed.message}`);
  return mode === 'revision' ? parsed.ns : parsed.ns / 1_000;
}

/** A duration in the mode that counts revisions counts its nanoseconds. */
const scaleOf = (mode: AutoCompaction['mode']): number => (mode === 'revision' ? 1_000 : 1);
