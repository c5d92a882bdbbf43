// runs/baseline/experiments/comment.ts: a confirmed outcome as a comment of a review, and as what its record must not show.

import {firstDifference, kindOfField, type Mismatch} from '../../../cluster/evidence/specification/first-difference.ts';
import type {Move, Unexpected} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {crashIn, HANGS, isCrashText} from '../../../cluster/probes/experiments/outcome.ts';
import {RECOVERY} from '../../../cluster/probes/experiments/trial.ts';
import {masked} from '../../../history/findings/masked.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import {REFUSAL} from '../../../history/findings/severity.ts';
import {capitalized} from '../../../reports/baseline/differential-words.ts';
import {counted, listed} from '../../../reports/format.ts';
import {nameOfSetting} from '../../../scenarios/search/space/settings.ts';
import type {Caller} from './actions/action.ts';
import {experimentOf, hasFaults, heldMoveOf} from './draft.ts';
import type {Confirmed} from './judge.ts';
import {nearestOf, PROBLEM} from './novelty.ts';

const ACTIONS_NAMED = 4;

const parsed = (text: string | undefined): unknown => (text === undefined ? undefined : JSON.parse(text));
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/** Such a result has one for each member. */
const isByMember = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isObject(value) && Object.keys(value).length > 0 && Object.keys(value).every((name) => /^m\d+$/.test(name));

const wordsOf = (value: unknown): string => {
  const crash = crashIn(value);
  if (crash !== undefined) return `crashes with "${crash}"`;
  if (typeof value === 'string' && value.startsWith('exit code ')) return `ends with ${value}`;
  if (value === HANGS) return 'gets no response';
  if (isObject(value) && typeof value['error'] === 'string') return `fails with "${value['error']}"`;
  return 'succeeds';
};

/** As wordsOf(), for the name of a cause. */
function endOf(value: unknown): string {
  if (value === HANGS) return 'no response';
  return isObject(value) && typeof value['error'] === 'string' ? masked(value['error']) : (crashIn(value) ?? 'success');
}

/** Outcomes omit empty fields, so either side can lack one. */
function mismatchOf(got: unknown, expected: unknown): Mismatch | undefined {
  const other = (): Mismatch | undefined => {
    const found = firstDifference(expected, got);
    return found && {field: found.field, got: found.expected, expected: found.got};
  };
  return firstDifference(got, expected) ?? other();
}

/** The key of the pair or event in which the field is, which says more than its index. */
function keyAt(value: unknown, field: string): string | undefined {
  let key: unknown;
  let inner = value;
  for (const part of field.split(/[.[\]]+/)) {
    inner = isObject(inner) ? inner[part] : undefined;
    if (isObject(inner)) key = inner['key'] ?? (isObject(inner['kv']) ? inner['kv']['key'] : key);
  }
  return typeof key === 'string' ? key : undefined;
}

interface Clause {
  /** After `Then`. */
  readonly got: string;
  /** A clause about the nearest other outcome; absent: it says enough that there never is this one. */
  readonly expected?: string;
  readonly field: string;
  /** How the request has ended, if that is what differs. */
  readonly end?: string;
}

function clauseOf(name: string, got: unknown, expected: unknown): Clause {
  if (isByMember(got) || isByMember(expected)) {
    const ofMember = (value: unknown, member: string): unknown => (isByMember(value) ? value[member] : value);
    const members = Object.keys(isByMember(got) ? got : (expected as object));
    const member =
      members.find((one) => JSON.stringify(ofMember(got, one)) !== JSON.stringify(ofMember(expected, one))) ?? '';
    return clauseOf(`${name} on ${member}`, ofMember(got, member), ofMember(expected, member));
  }
  const subject = name.replace(/^stream \d+ of Watch\/Watch/, 'the stream of watches');
  if (wordsOf(got) !== wordsOf(expected))
    return {got: `${subject} ${wordsOf(got)}`, expected: `it ${wordsOf(expected)}`, field: 'result', end: endOf(got)};
  const {field = '', ...values} = mismatchOf(got, expected) ?? {};
  const {got: own = show(got), expected: other = show(expected)} = values as Partial<Mismatch>;
  const key = keyAt(got, field) ?? keyAt(expected, field);
  const place = key === undefined || own.includes('"key"') || other.includes('"key"') ? field : `${field} (key ${key})`;
  return {
    got: `in ${subject}, ${place} is ${own}`,
    expected: `it is ${other}`,
    field: kindOfField(field)
      .replace(/^watch \d+\.?/, 'events ')
      .trim(),
  };
}

function situationOf({draft, pair}: Pick<Confirmed, 'draft' | 'pair'>): string {
  const {site, hold, actions, moves, failedCall} = draft;
  const where = site.setting.length === 0 ? '' : `With ${nameOfSetting(site.setting)}: `;
  if (hold === undefined || pair === undefined) {
    const names = moves.filter((move) => move.do !== 'wait' || move.us >= 1_000_000).map(({name}) => name);
    const failed = failedCall === undefined ? '' : ` if ${failedCall.call} fails,`;
    const all =
      names.length > ACTIONS_NAMED ? [...new Set(actions.map(({name}) => name))].slice(0, ACTIONS_NAMED) : names;
    return `${where}${where === '' ? 'After' : 'after'} ${listed(all.length === 0 ? ['the start'] : all)},${failed}`;
  }
  const {first, second} = pair;
  const move = heldMoveOf(pair);
  const held = move.do === 'requests' ? move.name : `etcd's work for ${first.name}`;
  const member = site.memberCount > 1 ? ` on ${hold.member}` : '';
  const time = hold.hit > 1 ? `, at its ${hold.hit === 2 ? 'second' : 'third'} pass` : '';
  const during =
    second === undefined ? 'nothing else happens' : `${second === first ? 'another one' : second.name} happens`;
  return `${where}${where === '' ? 'While' : 'while'} ${held} is held at ${hold.line.replace(/.*\//, '')}${member}${time}, ${during}. Then`;
}

/** What a result is called in the name of a cause: the RPC of a single request, and otherwise the name of the move. */
function kindOfMove(name: string, moves: readonly Move[]): string {
  const move = moves.find((one) => one.name === name);
  const [call] = move?.do === 'requests' ? move.calls : [];
  return call !== undefined && 'rpc' in call ? call.rpc : name.replace(/^stream \d+ of /, '');
}

/** alice and bob have some rights, so only a check can say whether the baseline was right to refuse them. */
const WITHOUT_RIGHTS: readonly Caller[] = ['nobody', 'dave', 'forged'];
const INVALID_TOKEN = /invalid auth token/;

/** The name of a result for which the baseline has always refused a caller without a right to it, and the build has not. */
function liftedRefusalIn({draft: {actions}, result, others}: Omit<Confirmed, 'seed'>): string | undefined {
  const hasExpired = actions.some(({expiresTokens}) => expiresTokens === true);
  const unauthorised = actions.filter(({caller}) => caller !== undefined && WITHOUT_RIGHTS.includes(caller));
  const names = new Set(unauthorised.flatMap(({moves}) => moves.map(({name}) => name)));
  return Object.entries(result.outcome).find(([name, text]) => {
    const before = others.flatMap((outcome) => outcome[name] ?? []);
    const isRight = (old: string): boolean =>
      (names.has(name) && REFUSAL.test(old)) || (hasExpired && INVALID_TOKEN.test(old));
    return (
      before.length > 0 && before.every(isRight) && text !== JSON.stringify(HANGS) && !/"error"|interrupted/.test(text)
    );
  })?.[0];
}

export function unexpectedOf(confirmed: Omit<Confirmed, 'seed'>, hasBaseline: boolean): Unexpected {
  const {draft, result, others, baselineLineCount} = confirmed;
  // Whatever else differs, this is what a reviewer must see.
  const lifted = hasBaseline ? liftedRefusalIn(confirmed) : undefined;
  const novelty = lifted === undefined ? confirmed.novelty : {[lifted]: result.outcome[lifted] ?? ''};
  const names = Object.keys(novelty);
  const [problem] = result.problems.filter((one) => names.includes(`${PROBLEM}${signatureOf(one)}`));
  const clauses = names.flatMap((name): Clause[] => {
    if (problem !== undefined) return [{got: problem.message.replace(/\.$/, ''), field: ''}];
    if (name === lifted) {
      const [refusal] = REFUSAL.exec(others.flatMap((outcome) => outcome[name] ?? [])[0] ?? '') ?? [];
      return [{got: `${name} succeeds`, expected: `it fails with "${refusal}"`, field: ''}];
    }
    if (name === RECOVERY) return [{got: String((parsed(novelty[name]) as {error: string}).error), field: ''}];
    return [clauseOf(name, parsed(novelty[name]), parsed(nearestOf(result.outcome, others, name)?.[name]))];
  });
  const [{field = '', expected = undefined, end = ''} = {}] = clauses.slice(-1);
  const {past, moves, looks} = experimentOf(draft);
  const kind = `${kindOfMove(names.at(-1) ?? '', [...moves, ...looks, ...past])} ${field}`.trim();
  const nearest = expected === undefined || clauses.length > 1 ? '' : `; ${expected}`;
  const holds =
    baselineLineCount === 0
      ? ''
      : ` or with a hold at ${baselineLineCount === 1 ? 'its own line' : `any of its ${counted(baselineLineCount, 'line')}`}`;
  const orders =
    draft.hold === undefined
      ? ''
      : confirmed.pair?.second === undefined
        ? `, without a hold${holds}`
        : `, in either order${holds}`;
  const isQuiet = draft.hold === undefined && !hasFaults(draft);
  const hangsOrCrashes = Object.values(novelty).some((text) => text.includes(HANGS) || isCrashText(text));
  const otherwise = isQuiet && !hangsOrCrashes ? 'changed-outcome' : 'new-outcome';
  const held = draft.hold && result.stack?.[0]?.name;
  const detail = `${held === undefined ? '' : kind} ${end}`.trim();
  return {
    rule: hasBaseline ? (lifted === undefined ? otherwise : 'refusal-lifted') : 'outcome-of-no-order',
    results: problem === undefined ? {...novelty} : {},
    expectation: held ?? kind,
    ...(problem === undefined && detail !== '' && {detail}),
    what: capitalized(`${situationOf(confirmed)} ${clauses.map(({got}) => got).join(', and ')}.`),
    otherwise: hasBaseline
      ? `On the baseline that never happens${orders}${nearest}.`
      : problem === undefined
        ? `That happens in neither order${nearest}.`
        : '',
  };
}
