// reports/recover/words.ts: the sentences of `recover`, for its text and its page.
import {printable} from '../../base/printable.ts';
import {counted, grouped, listed} from '../format.ts';
import type {
  Changes,
  InputState,
  Loss,
  OutageState,
  PrefixChanges,
  RecoveryAnswer,
  TriedRecovery,
} from './recovery-answer.ts';
import {isOpen} from './side-words.ts';

const PREFIXES_SHOWN = 6;
const SKIPPED_SHOWN = 12;

const HEADLINES: Readonly<Record<RecoveryAnswer['verdict'], string>> = {
  'loses-nothing': 'NOTHING IS LOST.',
  'may-lose': 'WRITES MAY BE LOST.',
  loses: 'WRITES ARE LOST.',
  'none-found': 'NO RECOVERY WAS FOUND.',
};

export const chosenIn = ({recoveries, chosen}: RecoveryAnswer): TriedRecovery | undefined =>
  recoveries.find(({name}) => name === chosen);

/** A loss of writes comes first. */
export const leavesLearnerBroken = ({verdict, brokenLearners}: RecoveryAnswer): boolean =>
  verdict === 'loses-nothing' && brokenLearners !== undefined;

export function verdictText(answer: RecoveryAnswer): string {
  if (isOpen(answer)) return 'CHOOSE A SIDE.';
  if (leavesLearnerBroken(answer)) return 'A LEARNER NEEDS REPAIR.';
  return answer.isHealthy ? 'NOTHING TO REPAIR.' : HEADLINES[answer.verdict];
}

/** The sentence after the verdict. */
export function choiceText(answer: RecoveryAnswer): string | undefined {
  const chosen = chosenIn(answer);
  if (chosen === undefined) return undefined;
  if (answer.isHealthy) {
    const doubt = answer.verdict === 'loses-nothing' ? '' : ', but these inputs cannot prove that no write is lost';
    return `Each member works as it is${doubt}. If they run and do not serve, ask \`etcdsim diagnose\`.`;
  }
  const {rule, sides = []} = answer.divergence ?? {};
  const which =
    chosen === answer.recoveries[0] && rule !== 'chosen' ? 'The best recovery' : 'The recovery that you chose';
  const kept = sides.length > 1 ? sides.find(({isKept}) => isKept) : undefined;
  return `${which}${kept === undefined ? '' : ` keeps the data of ${kept.title}`}: ${chosen.title}.`;
}

export function stateText({
  release,
  isReleaseAssumed,
  members,
  leftOutCount = 0,
  committedIndex,
  lastIndex,
  alarms,
}: OutageState): string {
  const later =
    lastIndex > committedIndex ? `, and ${counted(lastIndex - committedIndex, 'more is', 'more are')} written` : '';
  const raised = alarms.length > 0 ? ` Active alarms: ${listed(alarms)}.` : '';
  const etcd = `etcd ${isReleaseAssumed ? release.replace(/\.\d+$/, '') : release}`;
  return `${etcd} with ${counted(members.length + leftOutCount, 'member')}. Entries up to ${grouped(committedIndex)} are committed${later}.${raised}`;
}

/** What has tried the recoveries. */
export function engineText({engine, release, isReleaseAssumed}: OutageState): string {
  if (engine === 'binary') return `Your binary of etcd ${release} has tried them on copies, with its default settings.`;
  const patch = isReleaseAssumed ? ' No input shows your exact release; --release names it.' : '';
  return `The model of etcd ${release} has tried them on copies.${patch} With --binary PATH, your own etcd decides.`;
}

export function startText({kind, use, start, isRunning}: InputState): string {
  if (use === 'unreadable') return 'cannot be read';
  if (kind === 'backup') return 'a backup';
  if (isRunning) return 'a member is running on it';
  if (start?.exit !== undefined) return `would exit with "${start.exit}"`;
  return start?.works === true ? 'would start' : 'would not work';
}

/** A complete log says nothing about a database that is wrong or missing. */
export const newestText = ({agrees, database, hasDiverged}: InputState): string =>
  agrees === false || hasDiverged === true || database === undefined ? 'has the newest log' : 'has the newest data';

export function dataText(input: InputState): string {
  const {use, database, readableKeyCount, log, committedIndex, isNewest, hasDiverged} = input;
  // Among sides, neither of these would say whose data is right.
  const standing =
    use === 'other-history' ? ['another cluster or history, not used'] : isNewest ? [newestText(input)] : [];
  const parts = [
    ...(log === undefined ? [] : [`committed up to entry ${grouped(committedIndex)}`]),
    ...(log !== undefined && log.lastIndex !== committedIndex
      ? [`WAL ${log.lastIndex < committedIndex ? 'can be read only ' : ''}up to ${grouped(log.lastIndex)}`]
      : []),
    ...(database === undefined
      ? []
      : [`database at entry ${grouped(database.index)}, revision ${grouped(database.revision)}`]),
    ...(readableKeyCount === undefined
      ? []
      : [`${counted(readableKeyCount, 'key')} can still be read in its database`]),
    ...(hasDiverged === true ? ['the members differ'] : standing),
  ];
  return parts.join('; ');
}

/** `3 revisions, 2 keys and 1 lease`. */
function amountText(changes: Changes & Partial<Loss>): string {
  const {
    revisionCount,
    keyCount,
    deletedKeyCount,
    leaseCount,
    users,
    roles,
    authChangeCount,
    unappliedCount = 0,
    v2KeyCount = 0,
  } = changes;
  const counts = [
    [revisionCount, 'revision'],
    [unappliedCount, 'request that cannot be replayed', 'requests that cannot be replayed'],
    [keyCount - deletedKeyCount, 'key'],
    [deletedKeyCount, 'deletion'],
    [leaseCount, 'lease'],
    [users.length, 'user'],
    [roles.length, 'role'],
    [users.length + roles.length > 0 ? 0 : authChangeCount, 'change of authentication', 'changes of authentication'],
    [v2KeyCount, 'key of the v2 API', 'keys of the v2 API'],
  ] as const;
  return listed(counts.flatMap(([count, noun, plural]) => (count > 0 ? [counted(count, noun, plural)] : [])));
}

function lossText(loss: Loss): string {
  const {keyCount, deletedKeyCount} = loss;
  const lost = amountText({...loss, keyCount: keyCount - deletedKeyCount, deletedKeyCount: 0});
  const revived = deletedKeyCount === 0 ? [] : [`brings back ${counted(deletedKeyCount, 'deleted key')}`];
  return [...(lost === '' ? [] : [`loses ${lost}`]), ...revived].join(', and ');
}

export function outcomeText({result, failure, loss, possibleLoss, doubts, database}: TriedRecovery): string {
  if (result === 'fails') return `fails: ${failure}`;
  const parts = [
    ...(loss === undefined ? [] : [lossText(loss)]),
    ...(possibleLoss === undefined ? [] : [`may lose ${amountText(possibleLoss)}${loss === undefined ? '' : ' more'}`]),
  ];
  const outcome = parts.join('; ') || (doubts.length > 0 ? 'no known loss' : 'loses nothing');
  const text = database === undefined ? outcome : `with ${database}: ${outcome}`;
  return result === 'not-tried' ? `not tried; ${text}` : text;
}

function prefixText({prefix, createdCount, changedCount, deletedCount}: PrefixChanges): string {
  const counts = {created: createdCount, changed: changedCount, deleted: deletedCount};
  const parts = Object.entries(counts).flatMap(([verb, count]) => (count > 0 ? [`${grouped(count)} ${verb}`] : []));
  return `${prefix}*: ${parts.join(', ')}`;
}

/** A sentence, and the items below it. */
export interface Detail {
  readonly text: string;
  readonly items: readonly string[];
}

function detailOf<T extends Changes>(changes: T | undefined, textOf: (changes: T) => string): Detail[] {
  if (changes === undefined) return [];
  const {prefixes, keyCount, users, roles} = changes;
  const shown = prefixes.slice(0, PREFIXES_SHOWN);
  const rest = shown.reduce((left, one) => left - one.createdCount - one.changedCount - one.deletedCount, keyCount);
  const items = [
    ...shown.map(prefixText),
    ...(rest > 0 ? [counted(rest, 'other key')] : []),
    ...(users.length > 0 ? [`users: ${listed(users)}`] : []),
    ...(roles.length > 0 ? [`roles: ${listed(roles)}`] : []),
  ];
  return [{text: `${textOf(changes)}.`, items}];
}

const REVISIONS = {
  raised: 'The steps raise the revision, so that Kubernetes and other clients with a cache notice the loss.',
  repeat:
    'Revisions may repeat with other data. Kubernetes and other clients with a cache would not notice, so restart them afterwards.',
};

export function detailsOf({loss, possibleLoss, uncommitted, doubts, revisions, notes}: TriedRecovery): Detail[] {
  const plain = (texts: readonly string[]): Detail[] => texts.map((text) => ({text, items: []}));
  const isProved = (loss ?? possibleLoss) === undefined && doubts.length === 0;
  return [
    ...plain(isProved ? ['The inputs show every write that a client can have seen succeed, and all are kept.'] : []),
    ...detailOf(loss, (all) => `It ${lossText(all)}`),
    ...detailOf(
      possibleLoss,
      (all) => `It drops the last writes, which a client may have seen succeed: ${amountText(all)}`,
    ),
    ...plain(doubts),
    ...detailOf(
      uncommitted,
      (all) => `It keeps the last writes in the WAL, which may have got no answer: ${amountText(all)}`,
    ),
    ...plain([...(revisions === undefined ? [] : [REVISIONS[revisions]]), ...notes]),
  ];
}

/** Each that may have data, and then the others together. */
export function skippedTexts({skipped}: OutageState): string[] {
  const plain = skipped.filter(({mayHaveData}) => !mayHaveData).map(({path}) => path);
  const rest =
    plain.length > SKIPPED_SHOWN ? [`${grouped(plain.length - SKIPPED_SHOWN)} more, which --json names`] : [];
  return [
    ...skipped.filter(({mayHaveData}) => mayHaveData).map(({path, reason}) => `NOT READ: ${path}: ${reason}.`),
    ...(plain.length === 0
      ? []
      : [`Skipped, without data of etcd: ${listed([...plain.slice(0, SKIPPED_SHOWN), ...rest])}.`]),
  ].map(printable);
}

export function rehearsalText({rehearsal}: RecoveryAnswer): string | undefined {
  if (rehearsal === undefined) return undefined;
  return rehearsal.works
    ? 'Real servers have executed the steps on copies, in a network namespace without a way out. They end with the expected keys.'
    : `The recovery has failed on real servers with copies of your data: ${rehearsal.failure}.`;
}
