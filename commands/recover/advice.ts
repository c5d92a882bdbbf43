// commands/recover/advice.ts: what the operator should know besides the loss: what is missing, what was deleted, and why nothing works.
import {describeBytes} from '../../base/byte-string.ts';
import {databaseOf, type Input} from '../../deployment/examination/inputs/inputs.ts';
import type {ClusterState} from '../../deployment/examination/states/state.ts';
import {acknowledgedIn} from '../../deployment/examination/stored/acknowledged.ts';
import {type ListedMember, lacksInput} from '../../deployment/examination/stored/members.ts';
import {word} from '../../deployment/plan/lines.ts';
import {counted, grouped, listed} from '../../reports/format.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {type Deletion, largeDeletionsIn} from './deletions.ts';
import type {Outage} from './outage.ts';
import {readCommand} from './plan/put-back.ts';
import type {Recovery} from './recoveries.ts';
import type {Reference} from './reference.ts';

const isMany = (things: readonly unknown[]): boolean => things.length > 1;

export function missingAdvice({machines}: Outage): string[] {
  const names = machines.filter(lacksInput).map(({name}) => name);
  if (names.length === 0) return [];
  const giving = `If a directory with the WAL of ${listed(names, 'or')} still exists, give it too.`;
  if (machines.length === 1) return [giving];
  if (names.length === machines.length) return [`${giving} Name the machines that are gone for good with --without.`];
  const whose = isMany(names) ? 'their machines are' : 'its machine is';
  return [`${giving} If ${whose} gone for good, add --without ${word(names.join())}.`];
}

export const learnerAdvice = ({id, name}: ListedMember): string =>
  `The learner ${name} has lost its data, and exits at each start. Run \`etcdctl member remove ${id}\`, and add it again on an empty directory.`;

/** The proof can rest on a log that is behind, which an old copy would look like. */
export function behindAdvice({history, old, log, listed: members, machines, acknowledged}: Outage): string[] {
  const isBehind = (input: Input): boolean => log.changeCount(log.sharedEnd(input), log.committedIndex) > 0;
  const behind = machines.filter(({input}) => input !== undefined && !old.has(input) && isBehind(input));
  const others = history.filter((input) => !old.has(input) && !isBehind(input));
  if (behind.length === 0 || acknowledged.unknown.length > 0) return [];
  if (acknowledgedIn(others, log, [members]).unknown.length === 0) return [];
  const names = listed(behind.map(({name}) => name));
  return [
    `${names} ${isMany(behind) ? 'are' : 'is'} behind. If a disk was put back from a snapshot, later writes may be lost.`,
  ];
}

/** Other parts of the answer tell these states, or the recovery ends them. */
const TOLD: readonly ClusterState['kind'][] = [
  'diverged',
  'alarm',
  'learner',
  'unstarted',
  'removed',
  'unfinished-compaction',
  'stale-term',
];

export const statesLeft = ({states, wrongBinary}: Outage): ClusterState[] =>
  states.filter(({kind}) => !TOLD.includes(kind) && (kind !== 'wrong-release' || wrongBinary === undefined));

export function binaryAdvice({wrongBinary, release}: Outage): string[] {
  if (wrongBinary === undefined) return [];
  return [
    `etcd ${wrongBinary.release} exits on this data, and etcd ${minorOf(release)} starts on it. So change the binary first.`,
  ];
}

/** Those in the newest database that the recovery keeps. */
export function deletionsOf({history}: Outage, reference: Reference, {shown}: Recovery): Deletion[] {
  const indexOf = ({survey}: Input): number => survey.db?.content.consistentIndex ?? 0;
  const [newest] = history
    .filter(
      (input) =>
        input.survey.db !== undefined && reference.agrees(input) !== false && indexOf(input) <= shown.keptIndex,
    )
    .sort((a, b) => indexOf(b) - indexOf(a));
  const database = newest && databaseOf(newest);
  return database === undefined ? [] : largeDeletionsIn(database);
}

/** `endsHistory`: the steps compact. */
export function deletionAdvice(deletion: Deletion, endsHistory: boolean): string {
  const {revision, keyCount, prefix, isReadable} = deletion;
  const where = prefix === '' ? '' : ` below ${describeBytes(prefix)}`;
  const what = `${counted(keyCount, 'key')}${where} were deleted at revision ${grouped(revision)}.`;
  if (!isReadable) return `${what} A compaction has removed their values, so only an older backup has them.`;
  const until = endsHistory
    ? 'These steps compact the history, so afterwards only a copy has them. On a member with that copy, this reads them'
    : 'If that was a mistake, do not compact. Until a compaction, this reads them';
  return `${what} ${until}: \`${readCommand(deletion)}\``;
}

function whyNoReplay({log}: Input, release: string): string {
  if (log === undefined) return 'it has no WAL that can be read';
  if (!log.isUsable) return 'its WAL is damaged too';
  if (log.isRestored) return 'its WAL begins with a restore, and lacks the keys from before';
  if (log.firstIndex > 1) return `its WAL begins only at entry ${grouped(log.firstIndex)}`;
  return release !== '' && switchesOf(MEMBERSHIP_CHANGES, release).dropsV2Store
    ? `etcd ${minorOf(release)} replays its WAL only on a database of entry ${grouped(log.snapshotIndex)} or later`
    : 'a replay of its WAL fails';
}

/** Lost requests that a WAL still has can be sent again by hand. */
export function unreplayedAdvice({history, log, release}: Outage, {shown}: Recovery): string[] {
  const [first, last] = [shown.keptIndex + 1, log.committedIndex];
  const holder = history.find((input) => (input.log?.firstIndex ?? Infinity) <= first && log.sharedEnd(input) >= last);
  if (holder === undefined || log.changeCount(shown.keptIndex, last) === 0) return [];
  const lost = `lost entries ${grouped(first)} to ${grouped(last)}`;
  // A newer .snap file proves that entries were committed, but does not contain them.
  const readableCount = [...log.between(shown.keptIndex, last)].length;
  if (readableCount === 0) return [`The ${lost} are in no input.`];
  const what = `The WAL of ${holder.path} still has ${readableCount <= last - first ? `${grouped(readableCount)} of ` : ''}the ${lost}`;
  return [
    `${what}, but cannot be replayed: ${whyNoReplay(holder, release)}. \`etcdsim data-dir inspect --full\` prints their requests from the unpacked directory.`,
  ];
}

/** `failedCount`: of the recoveries that were tried. */
export function whyNone(
  {inputs, readable, release}: Pick<Outage, 'inputs' | 'readable' | 'release'>,
  failedCount: number,
): string[] {
  const ofInputs = inputs
    .filter(({survey, files, file}) => survey.db === undefined && (files.size > 0 || file !== undefined))
    .map((input) => {
      const part = readable.get(input);
      const state = part === undefined ? 'has no database' : 'has a damaged database';
      const replay = input.kind === 'backup' ? '' : ` It cannot be rebuilt: ${whyNoReplay(input, release)}.`;
      const keys = part === undefined ? '' : ` ${counted(part.keyCount, 'key')} can still be read in it.`;
      return `${input.path} ${state}.${keys}${replay}`;
    });
  return [
    ...ofInputs,
    ...(failedCount > 0 ? ['Each recovery that the inputs allow has failed; the list below says why.'] : []),
  ];
}
