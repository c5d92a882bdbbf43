// commands/recover/candidates.ts: every recovery that the inputs allow, with the data that it should end with.
import {basename} from 'node:path';
import {must} from '../../base/assert.ts';
import type {Input} from '../../deployment/examination/inputs/inputs.ts';
import {isSound, quorumOf} from '../../deployment/examination/stored/acknowledged.ts';
import type {Contents} from '../../deployment/examination/stored/contents.ts';
import {compareLogs, type MemberLog} from '../../deployment/examination/stored/member-log.ts';
import {hasMoved, hasOwnLog, listedIn, type Machine, stateIn} from '../../deployment/examination/stored/members.ts';
import {listed as inWords} from '../../reports/format.ts';
import type {Method} from '../../reports/recover/recovery-answer.ts';
import {hasTrailer} from '../../server-core/datadir/db-file.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';
import {commitRecordOf, repairsOf} from './repairs.ts';
import type {Cleaning, Forced, ListedPeer, RecoveryStep, Repair, Source} from './steps.ts';

export interface Candidate {
  readonly name: string;
  readonly method: Method;
  readonly title: string;
  /** The last entry that it keeps, and the data there. */
  readonly keptIndex: number;
  readonly contents: Contents;
  /** The members get new ids, and only the database is kept. */
  readonly isNewCluster: boolean;
  /** It stops only the members that it replaces. */
  readonly keepsServing: boolean;
  /** `bump`: by how much a new cluster raises the revision. */
  steps(bump: number): RecoveryStep[];
}

/** A forced start, and the data after it. */
type ForcedData = Pick<Candidate, 'keptIndex' | 'contents'> & {readonly machine: Machine; readonly source: Forced};

/** If the first database does not fit a log, another one may. */
const REPAIRS_MAX = 3;

const namesOf = (machines: readonly {readonly name: string}[]): string[] => machines.map(({name}) => name);
const inputOf = ({input}: Machine): Input => must(input, 'the machine has a directory');
const logOf = ({input}: Machine): MemberLog => must(input?.log, 'the machine has a WAL');
const cleaningOf = ({alarms}: Contents): Cleaning => ({freesSpace: alarms.has('nospace'), disarms: alarms.size > 0});
const when = <const T>(condition: boolean, one: T): T[] => (condition ? [one] : []);

function repairTexts(member: string, repair: Repair | undefined): string[] {
  if (repair === undefined) return [];
  if (repair.database !== undefined) return [`replay the WAL of ${member} on the database of ${repair.database}`];
  const how = repair.aside.includes('db') ? 'on an empty database' : 'without its newer .snap files';
  return [`replay the WAL of ${member} ${how}`];
}

const movedTexts = (machines: readonly Machine[]): string[] =>
  machines.filter(hasMoved).map(({name}) => `give ${name} its new address`);
const joinTexts = (joining: readonly Machine[]): string[] =>
  when(joining.length > 0, `add ${inWords(namesOf(joining))} again`);
const cleaningTexts = ({disarms, freesSpace}: Cleaning): string[] =>
  when(disarms, freesSpace ? 'compact, defragment and disarm' : 'disarm');
const updatesOf = (machines: readonly Machine[]): RecoveryStep[] =>
  machines.filter(hasMoved).map((one) => ({kind: 'update-member', member: one.name, id: logOf(one).memberId}));

export class Candidates {
  private readonly outage: Outage;
  private readonly reference: Reference;

  constructor(outage: Outage, reference: Reference) {
    this.outage = outage;
    this.reference = reference;
  }

  all(): Candidate[] {
    const {machines, history} = this.outage;
    if (machines.length === 0) return [];
    const forced = machines.flatMap((machine) => this.forced(machine) ?? []);
    const all = [
      ...this.inPlace(),
      ...forced.map((one) => this.restoredFrom(one)),
      ...this.forcedInPlace(forced),
      ...history.flatMap((input) => this.restored(input) ?? []),
    ];
    return all.map((one, at) => {
      const earlier = all.slice(0, at).filter(({name}) => name === one.name).length;
      return earlier === 0 ? one : {...one, name: `${one.name}-${earlier + 1}`};
    });
  }

  /** With data that a recovery may keep. */
  private starts({input}: Machine): boolean {
    return (
      input !== undefined && this.outage.starts.get(input)?.acceptsWrites === true && this.reference.mayKeep(input)
    );
  }

  private worksAsItIs(machine: Machine): boolean {
    return this.starts(machine) && this.reference.agrees(inputOf(machine)) !== false;
  }

  /** What a member has at that entry without a repair, which differs from the reference if its database is wrong. */
  private contentsOf({input}: Machine, index: number): Contents {
    const base =
      input !== undefined && this.reference.agrees(input) === false ? this.reference.baseOf(input) : undefined;
    return (base && this.reference.replayed(base, index)) ?? this.reference.at(index);
  }

  private repairsOf(input: Input, lastIndex: number): Repair[] {
    return repairsOf(input, this.reference, lastIndex, this.outage.release);
  }

  private inPlace(): Candidate[] {
    const {machines, log} = this.outage;
    const withLog = machines.filter(hasOwnLog);
    const working = withLog.filter((machine) => this.worksAsItIs(machine));
    const sound = working.filter((machine) => isSound(logOf(machine), log));
    const broken = withLog
      .filter((machine) => !working.includes(machine))
      .map((machine) => [machine, this.repairsOf(inputOf(machine), logOf(machine).lastIndex)] as const)
      .filter(([, repairs]) => repairs.length > 0);
    const count = Math.min(REPAIRS_MAX, Math.max(0, ...broken.map(([, repairs]) => repairs.length)));
    const repairsAt = (at: number): Map<Machine, Repair> =>
      new Map(
        broken.map(([machine, repairs]) => [machine, must(repairs[at] ?? repairs[0], 'the machine has a repair')]),
      );
    const ways = [new Map<Machine, Repair>(), ...Array.from({length: count}, (_, at) => repairsAt(at))];
    // If no repair fits, a few wrong keys can be the smallest loss.
    const wrong = withLog.filter((machine) => this.starts(machine) && !working.includes(machine));
    return [
      // A member whose log is cut can start only after the leader has stopped. Replacing it needs no outage.
      ...when(sound.length < working.length, this.withKept(sound, new Map())),
      ...ways.map((repairs) => this.withKept([...working, ...repairs.keys()], repairs)),
      this.withKept(wrong, new Map()),
    ].flatMap((one) => one ?? []);
  }

  /** The first quorum needs the vote of the newest log, so no older one can win the election and replace its entries. */
  private withKept(all: readonly Machine[], repairs: ReadonlyMap<Machine, Repair>): Candidate | undefined {
    const {machines, listed, log, acknowledged} = this.outage;
    const voters = listed.filter(({isLearner}) => !isLearner);
    const kept = machines.filter((machine) => all.includes(machine));
    const reachable = kept.filter((machine) => voters.length === 1 || !hasMoved(machine));
    const newestFirst = reachable.toSorted((a, b) => compareLogs(logOf(b), logOf(a)));
    const quorum = newestFirst.slice(0, quorumOf(voters.length));
    if (quorum.length < quorumOf(voters.length)) return undefined;
    const newest = must(quorum[0], 'a quorum has a member');
    const keptIndex = log.sharedWith(logOf(newest));
    const contents = repairs.has(newest) ? this.reference.at(keptIndex) : this.contentsOf(newest, keptIndex);
    const cleaning = cleaningOf(contents);
    const first = kept.filter(
      (one) => quorum.includes(one) || (reachable.includes(one) && compareLogs(logOf(one), logOf(newest)) === 0),
    );
    const [rest, joining] = [kept.filter((one) => !first.includes(one)), machines.filter((one) => !kept.includes(one))];
    const staying = listed.filter(
      (one) => (one.isLearner && !one.isUnstarted) || kept.some((own) => own.listed === one),
    );
    const leaving = listed.filter((one) => !staying.includes(one));
    const peers = staying.map((one) => kept.find((own) => own.listed === one) ?? one);
    // A running leader would expect the entries that a member has acknowledged and lost.
    const keepsServing = repairs.size === 0 && kept.every((one) => isSound(logOf(one), log));
    // Members that already run can have elected a leader without the entries that no quorum has had.
    const sure = Math.min(keptIndex, Math.max(acknowledged.lastIndex, log.committedIndex));
    const {revision} = repairs.has(newest) ? this.reference.at(sure) : this.contentsOf(newest, sure);
    // A forced member answers the others that they are removed, and they exit at their start.
    const hasRemovedKept = ({foreign}: Machine): boolean =>
      foreign?.log?.clusterId === logOf(newest).clusterId &&
      listedIn(stateIn(foreign)).every(({id}) => id !== logOf(newest).memberId);
    const stoppedFirst = joining.filter(hasRemovedKept);
    const stoppedLater = joining.filter((one) => !stoppedFirst.includes(one));
    const steps: RecoveryStep[] = [
      ...when(!keepsServing, {kind: 'stop-and-copy'}),
      ...when(keepsServing && stoppedFirst.length > 0, {kind: 'stop', members: namesOf(stoppedFirst)}),
      ...[...repairs].map(([{name: member}, repair]) => ({kind: 'repair', member, repair}) as const),
      {kind: 'start', members: namesOf(first)},
      ...updatesOf(kept),
      ...when(rest.length > 0, {kind: 'start', members: namesOf(rest)}),
      ...when(keepsServing && stoppedLater.length > 0, {kind: 'stop', members: namesOf(stoppedLater)}),
      ...leaving.map(({name, id}) => ({kind: 'remove-member', name, id}) as const),
      ...this.completion({peers, voterCount: kept.length, joining, cleaning, revision}),
    ];
    const removed = leaving.filter((one) => !machines.some((machine) => machine.listed === one));
    const parts = [
      ...[...repairs].flatMap(([{name}, repair]) => repairTexts(name, repair)),
      `start ${inWords(namesOf(kept))}${keepsServing ? ` if ${kept.length === 1 ? 'it is' : 'they are'} down` : ''}`,
      ...movedTexts(kept),
      ...when(removed.length > 0, `remove ${inWords(namesOf(removed))}`),
      ...cleaningTexts(cleaning),
      ...joinTexts(joining),
    ];
    const method = repairs.size > 0 ? 'replay' : joining.length > 0 ? 'replace' : 'start';
    const title = parts.join('; ');
    return {name: method, method, title, keptIndex, contents, isNewCluster: false, keepsServing, steps: () => steps};
  }

  /** The cluster takes writes before the first member joins, because a machine that is to join may never come. */
  private completion(state: {
    readonly peers: readonly ListedPeer[];
    readonly voterCount: number;
    readonly joining: readonly Machine[];
    readonly cleaning: Cleaning;
    readonly revision: number;
  }): RecoveryStep[] {
    const {peers, voterCount, joining, cleaning, revision} = state;
    const [clean, check] = [{kind: 'clean', cleaning} as const, {kind: 'check', revision} as const];
    const hasLearners = isSince(this.outage.release, '3.4.0');
    return [
      ...when(cleaning.disarms, clean),
      ...when(joining.length > 0, check),
      ...joining.map(({name: member}, at) => {
        const others = [...peers, ...joining.slice(0, at)].map(({name, peerUrls}) => ({name, peerUrls}));
        return {kind: 'join', member, others, asLearner: hasLearners && voterCount + at === 1} as const;
      }),
      // A member that joins can get the whole log, and be as full as the others were.
      ...when(joining.length > 0 && cleaning.freesSpace, clean),
      check,
    ];
  }

  /** A forced start cuts the log at its commit index, and old releases break if the database is beyond it (#14009). */
  private forced(machine: Machine): ForcedData | undefined {
    const {input, name: member} = machine;
    if (input?.log === undefined) return undefined;
    const {log, acknowledged, vendor} = this.outage;
    const committed = Math.min(input.log.committedIndex, input.log.lastIndex);
    const applied = input.survey.db?.content.consistentIndex ?? 0;
    const end = Math.min(log.sharedWith(input.log), acknowledged.lastIndex);
    const gains = applied > committed || log.changeCount(committed, end) + log.v2KeyCount(committed, end) > 0;
    const commit = vendor === undefined && end > committed && gains ? commitRecordOf(input, end) : undefined;
    const keptIndex = commit === undefined ? committed : end;
    const [repair] = this.worksAsItIs(machine) ? [] : this.repairsOf(input, keptIndex);
    if (repair === undefined && (!this.starts(machine) || applied > keptIndex)) return undefined;
    const contents = repair === undefined ? this.contentsOf(machine, keptIndex) : this.reference.at(keptIndex);
    return {machine, source: {kind: 'force', member, repair, commit}, keptIndex, contents};
  }

  /** Only of the member with the newest data, because another one would keep less in the same way. */
  private forcedInPlace(all: readonly ForcedData[]): Candidate[] {
    const isRight = ({machine, source}: ForcedData): number =>
      Number(source.repair !== undefined || this.worksAsItIs(machine));
    const [best] = all
      .filter(({machine}) => hasOwnLog(machine))
      .sort(
        (a, b) =>
          b.keptIndex - a.keptIndex ||
          isRight(b) - isRight(a) ||
          Number(a.source.repair !== undefined) - Number(b.source.repair !== undefined),
      );
    if (best === undefined || this.outage.listed.length === 1) return [];
    const {machine, source, keptIndex, contents} = best;
    const joining = this.outage.machines.filter((one) => one !== machine);
    const cleaning = cleaningOf(contents);
    const steps: RecoveryStep[] = [
      {kind: 'stop-and-copy'},
      {kind: 'force-in-place', source},
      {kind: 'start', members: [machine.name]},
      ...updatesOf([machine]),
      ...this.completion({peers: [machine], voterCount: 1, joining, cleaning, revision: contents.revision}),
    ];
    const parts = [
      ...repairTexts(machine.name, source.repair),
      `force ${machine.name} to be a cluster of one`,
      ...movedTexts([machine]),
      ...cleaningTexts(cleaning),
      ...joinTexts(joining),
    ];
    const described = {name: `force-${machine.name}-in-place`, method: 'force', title: parts.join('; ')} as const;
    return [{...described, keptIndex, contents, isNewCluster: false, keepsServing: false, steps: () => steps}];
  }

  private restoredFrom({machine: {name}, source, keptIndex, contents}: ForcedData): Candidate {
    const parts = [...repairTexts(name, source.repair), `force a new cluster on a copy of ${name}`];
    const described = {name: `force-${name}`, method: 'force', title: `${parts.join('; ')}; restore it`} as const;
    return this.newCluster(described, source, keptIndex, contents);
  }

  private restored(input: Input): Candidate | undefined {
    const {path, kind, file} = input;
    const base = this.reference.baseOf(input);
    const contents = base && this.reference.replayed(base, base.index);
    if (base === undefined || contents === undefined || !this.reference.mayKeep(input)) return undefined;
    const own =
      this.outage.machines.find((machine) => machine.input === input)?.name ??
      (kind === 'backup' ? basename(path) : path);
    const title = `restore ${kind === 'backup' ? path : `the database of ${path}`}`;
    const source = {kind: 'file', path, skipsHashCheck: !hasTrailer(file?.length ?? 0)} as const;
    return this.newCluster({name: `restore-${own}`, method: 'restore', title}, source, base.index, contents);
  }

  /** A machine of which nothing was given may be gone, so the new cluster must not need it for its quorum. */
  private founders(): readonly Machine[] {
    const {machines, site, vendor} = this.outage;
    const known = machines.filter(({input, foreign, config}) => (input ?? foreign ?? config) !== undefined);
    return known.length === 0 || site.manager.kind === 'stateful-set' || vendor !== undefined ? machines : known;
  }

  /** Alarms end on the temporary member, so the new cluster begins without them. */
  private newCluster(
    described: Pick<Candidate, 'name' | 'method' | 'title'>,
    source: Source,
    keptIndex: number,
    contents: Contents,
  ): Candidate {
    const {machines, log} = this.outage;
    const founders = this.founders();
    const joining = machines.filter((one) => !founders.includes(one));
    const cleaning = cleaningOf(contents);
    const file = source.kind === 'file' && !cleaning.disarms ? source : undefined;
    // With another token, the ids differ from those of the old cluster, also if that was restored.
    const token = `recovered-${log.committedIndex}-${contents.revision}`;
    const steps = (bump: number): RecoveryStep[] => [
      {kind: 'stop-and-copy'},
      ...when(file === undefined, {kind: 'run-alone', source, cleaning}),
      {kind: 'restore', members: namesOf(founders), file, token, bump},
      {kind: 'start', members: namesOf(founders)},
      ...this.completion({
        ...{peers: founders, voterCount: founders.length, joining, revision: contents.revision},
        cleaning: {disarms: false, freesSpace: false},
      }),
    ];
    const title = [`${described.title} on ${inWords(namesOf(founders))}`, ...joinTexts(joining)].join('; ');
    return {...described, title, keptIndex, contents, isNewCluster: true, keepsServing: false, steps};
  }
}
