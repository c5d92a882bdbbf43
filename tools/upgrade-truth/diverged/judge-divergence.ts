// tools/upgrade-truth/diverged/judge-divergence.ts: compares the recovery of diverged members with what their clients have seen.
// It shares no code with the product's examination, and reads no file of etcd.
import {isDeepStrictEqual} from 'node:util';
import type {KeyFate, ShownSide, SideRule} from '../../../reports/recover/recovery-answer.ts';
import type {PrintedAnswer} from '../ask.ts';
import type {Score} from '../outages/score.ts';
import type {ConfirmedWrite, Contents} from './conditional-clients.ts';

export interface SavedKey {
  readonly key: string;
  readonly value: string | undefined;
  readonly fate: KeyFate;
}

const COUNTS = {
  lost: 'lostCount',
  'taken-back': 'takenBackCount',
  'brought-back': 'broughtBackCount',
  'perhaps-brought-back': 'perhapsBroughtBackCount',
} as const;

export interface Observed {
  readonly confirmed: readonly ConfirmedWrite[];
  /** Of those that came before the first copies. A later write of the kept side changes the fate of its key. */
  readonly copiedCount: number;
  /** What a majority has returned before the steps, if its members agreed and their directories were given. */
  readonly majority: Contents | undefined;
  /** What each member returns after the steps. */
  readonly after: readonly Contents[];
  readonly rule: SideRule;
  readonly exitCode: number;
  readonly counts: Pick<ShownSide, (typeof COUNTS)[KeyFate]> | undefined;
  readonly saved: readonly SavedKey[];
  /** Of the file with the saved keys, if there is one. */
  readonly mode: number | undefined;
}

/** To be later is not enough: a write whose condition fails on a member leaves that member's write in place. */
const replaces = ({key, read}: ConfirmedWrite, earlier: ConfirmedWrite): boolean =>
  key === earlier.key && (read.value === earlier.value || read.modRevision === earlier.modRevision);

const standingAmong = (confirmed: readonly ConfirmedWrite[]): ConfirmedWrite[] =>
  confirmed.filter((write, at) => !confirmed.slice(at + 1).some((later) => replaces(later, write)));

const described = (writes: readonly ConfirmedWrite[]): string =>
  writes.map(({key, value, member}) => `${value ?? 'the deletion'} of ${key} through ${member}`).join(', ');

/** A key on which three sides differ can have two fates in the file, and counts for one of them. */
function miscount({saved, counts}: Observed): string | false {
  const keyCountOf = (lines: readonly SavedKey[]): number => new Set(lines.map(({key}) => key)).size;
  const rows = Object.entries(COUNTS).map(([fate, field]) => ({
    fate,
    told: counts?.[field] ?? 0,
    found: keyCountOf(saved.filter((one) => one.fate === fate)),
  }));
  const total = rows.reduce((sum, {told}) => sum + told, 0);
  const isRight = total === keyCountOf(saved) && rows.every(({told, found}) => told <= found);
  return !isRight && rows.map(({fate, told, found}) => `${fate}: ${told} counted, ${found} saved`).join('; ');
}

function hasItsFate({key, value, fate}: SavedKey, contents: Contents): boolean {
  const kept = contents.get(key)?.value;
  if (kept === value) return false;
  return value === undefined ? fate.endsWith('brought-back') : fate === (kept === undefined ? 'lost' : 'taken-back');
}

/** An answer that is red only for a problem of the route, an alarm or a member that is behind has not noticed that the data differs. */
export function judgeUpgrade(
  score: Score,
  option: string,
  {safety, error, states}: Pick<PrintedAnswer, 'safety' | 'error' | 'states'>,
): void {
  if (error !== undefined) return score.judge('answer', `upgrade ${option}: ${error}`);
  // Running members have no hashes to compare after different compactions, or if one has a cluster of its own.
  const kinds = ['diverged', ...(option === '--endpoints' ? ['other-compactions', 'several-leaders'] : [])];
  const hasNoticed = safety !== 'no-problem-found' && states.some(({kind}) => kinds.includes(kind));
  const named = states.map(({kind}) => kind).join(', ') || 'no state';
  score.judge('upgrade', !hasNoticed && `with ${option}, it says ${safety}, and names ${named}`);
}

export function judgeDivergence(score: Score, observed: Observed): void {
  const {confirmed, copiedCount, majority, after, rule, exitCode, saved, mode} = observed;
  const [contents = new Map()] = after;
  score.judge('agreement', after.some((one) => !isDeepStrictEqual(one, contents)) && 'they return different keys');
  const standing = standingAmong(confirmed);
  const dropped = standing.filter(({key, value}) => contents.get(key)?.value !== value);
  const unsaved = dropped.filter(({key, value}) => !saved.some((one) => one.key === key && one.value === value));
  score.judge('saved', unsaved.length > 0 && described(unsaved));
  if (mode !== undefined) score.judge('privacy', mode !== 0o600 && `the file has the mode ${mode.toString(8)}`);
  const laterKeys = confirmed.slice(copiedCount).map(({key}) => key);
  const misnamed = saved.find((one) => !laterKeys.includes(one.key) && !hasItsFate(one, contents));
  score.judge('counts', misnamed === undefined ? miscount(observed) : `${misnamed.key} is not ${misnamed.fate}`);
  const breachOfFirstRule =
    (dropped.length > 0 && `it drops ${described(dropped)}`) || (rule !== 'every-write' && `the rule is ${rule}`);
  const isOverwritten = majority !== undefined && !isDeepStrictEqual(majority, contents);
  if (majority !== undefined) score.judge('majority', isOverwritten && breachOfFirstRule);
  if (exitCode === 0) score.judge('firstRule', breachOfFirstRule);
  score.note('a majority that is overwritten', isOverwritten);
  score.note('saved keys', saved.length > 0);
  score.outcome += ` drops ${dropped.length} of ${standing.length} writes, and saves ${saved.length}`;
}
