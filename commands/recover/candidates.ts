// commands/recover/candidates.ts: every recovery that the inputs allow, with the data that it should end with.
import {basename} from 'node:path';
import {listed as inWords} from '../../reports/format.ts';
import type {Method} from '../../reports/recover/recovery-answer.ts';
import {hasTrailer} from '../../server-core/datadir/db-file.ts';
import {isTrusted, quorumOf} from './acknowledged.ts';
import type {Contents} from './contents.ts';
import type {Input} from './inputs.ts';
import {compareLogs, type MemberLog} from './member-log.ts';
import {hasMoved, hasOwnLog, type Machine} from './members.ts';
import type {Outage} from './outage.ts';
import type {Reference} from './reference.ts';
import {repairsOf} from './repairs.ts';
import type {Cleaning, RecoveryStep, Repair, Source} from './steps.ts';

export interface Candidate {
  readonly name: string;
  readonly method: Method;
  readonly title: string;
  /** The last entry that it keeps, and the data there. */
  readonly keptIndex: number;
  readonly contents: Contents;
  /** The members get new ids, and only the database is kept. */
  readonly isNewCluster: boolean;
  /** `bump`: by how much a new cluster raises the revision. */
  steps(bump: number): RecoveryStep[];
}

/** If the first database does not fit a log, another one may. */
const REPAIRS_MAX = 3;

const namesOf = (machines: readonly {readonly name: string}[]): string[] => machines.map(({name}) => name);
const logOf = ({input}: Machine): MemberLog => input?.log as MemberLog;
const cleaningOf = ({alarms}: Contents): Cleaning => ({freesSpace: alarms.has('nospace'), disarms: alarms.size > 0});

function repairText(member: string, {aside, database}: Repair): string {
  if (database !== undefined) return `replay the log of ${member} on the database of ${database}`;
  return aside.includes('db')
    ? `replay the log of ${member} on an empty database`
    : `replay the log of ${member} without its newer .snap files`;
}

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
    const all = [
      ...this.inPlace(),
      ...machines.flatMap((machine) => this.forced(machine)),
      ...history.flatMap((input) => this.restored(input) ?? []),
    ];
    return all.map((one, at) => {
      const earlier = all.slice(0, at).filter(({name}) => name === one.name).length;
      return earlier === 0 ? one : {...one, name: `${one.name}-${earlier + 1}`};
    });
  }

  private starts({input}: Machine): boolean {
    return input !== undefined && this.outage.starts.get(input)?.acceptsWrites === true;
  }

  private worksAsItIs(machine: Machine): boolean {
    return this.starts(machine) && this.reference.agrees(machine.input as Input) !== false;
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
    const withLog = this.outage.machines.filter(hasOwnLog);
    const working = withLog.filter((machine) => this.worksAsItIs(machine));
    const broken = withLog
      .filter((machine) => !working.includes(machine))
      .map((machine) => [machine, this.repairsOf(machine.input as Input, logOf(machine).lastIndex)] as const)
      .filter(([, repairs]) => repairs.length > 0);
    const count = Math.min(REPAIRS_MAX, Math.max(0, ...broken.map(([, repairs]) => repairs.length)));
    const repairsAt = (at: number): Map<Machine, Repair> =>
      new Map(broken.map(([machine, repairs]) => [machine, (repairs[at] ?? repairs[0]) as Repair]));
    const ways = [new Map<Machine, Repair>(), ...Array.from({length: count}, (_, at) => repairsAt(at))];
    // If no repair fits, a few wrong keys can be the smallest loss.
    const wrong = withLog.filter((machine) => this.starts(machine) && !working.includes(machine));
    return [
      ...ways.flatMap((repairs) => this.withKept([...working, ...repairs.keys()], repairs) ?? []),
      ...[this.withKept(wrong, new Map()) ?? []].flat(),
    ];
  }

  /** The first quorum needs the vote of the newest log, so no older one can win the election and replace its entries. */
  private withKept(all: readonly Machine[], repairs: ReadonlyMap<Machine, Repair>): Candidate | undefined {
    const {machines, listed, log} = this.outage;
    const voters = listed.filter(({isLearner}) => !isLearner);
    const kept = machines.filter((machine) => all.includes(machine));
    const reachable = kept.filter((machine) => voters.length === 1 || !hasMoved(machine));
    const newestFirst = reachable.toSorted((a, b) => compareLogs(logOf(b), logOf(a)));
    const first = newestFirst.slice(0, quorumOf(voters.length));
    if (first.length < quorumOf(voters.length)) return undefined;
    const newest = first[0] as Machine;
    const keptIndex = log.sharedWith(logOf(newest));
    const contents = repairs.has(newest) ? this.reference.at(keptIndex) : this.contentsOf(newest, keptIndex);
    const cleaning = cleaningOf(contents);
    const [rest, joining] = [kept.filter((one) => !first.includes(one)), machines.filter((one) => !kept.includes(one))];
    const staying = listed.filter(
      (one) => (one.isLearner && !one.isUnstarted) || kept.some((own) => own.listed === one),
    );
    const peers = staying.map((one) => kept.find((own) => own.listed === one) ?? one);
    // A running leader would expect entries that a member has acknowledged and lost, and a corrupt one could send its database.
    // A full member may need a higher quota, and so a restart.
    const mayServe =
      repairs.size === 0 &&
      !cleaning.disarms &&
      this.reference.basis === undefined &&
      kept.every((one) => isTrusted(logOf(one), log));
    const steps: RecoveryStep[] = [
      {kind: 'stop-and-copy', unlessHealthy: mayServe ? namesOf(reachable) : []},
      ...[...repairs].map(([{name: member}, repair]) => ({kind: 'repair', member, repair}) as const),
      {kind: 'start', members: namesOf(kept.filter((one) => first.includes(one)))},
      ...kept
        .filter(hasMoved)
        .map((one) => ({kind: 'update-member', member: one.name, id: logOf(one).memberId}) as const),
      ...(rest.length > 0 ? [{kind: 'start', members: namesOf(rest)} as const] : []),
      ...listed
        .filter((one) => !staying.includes(one))
        .map(({name, id}) => ({kind: 'remove-member', name, id}) as const),
      ...joining.map(({name: member}, at) => {
        const others = [...peers, ...joining.slice(0, at)].map(({name, peerUrls}) => ({name, peerUrls}));
        return {kind: 'join', member, others} as const;
      }),
      // A member that joins can get the whole log, and be as full as the others were.
      ...(cleaning.disarms ? [{kind: 'clean', cleaning} as const] : []),
      {kind: 'check', revision: contents.revision},
    ];
    const parts = [
      ...[...repairs].map(([{name}, repair]) => repairText(name, repair)),
      `start ${inWords(namesOf(kept))}`,
      ...kept.filter(hasMoved).map(({name}) => `give ${name} its new address`),
      ...(joining.length > 0 ? [`add ${inWords(namesOf(joining))} again`] : []),
      ...(cleaning.disarms ? [cleaning.freesSpace ? 'compact, defragment and disarm' : 'disarm'] : []),
    ];
    const method = repairs.size > 0 ? 'replay' : joining.length > 0 ? 'replace' : 'start';
    return {
      name: method,
      method,
      title: parts.join('; '),
      keptIndex,
      contents,
      isNewCluster: false,
      steps: () => steps,
    };
  }

  /** A forced start cuts the log at its commit index, and old releases break if the database is beyond it (#14009). */
  private forced(machine: Machine): Candidate[] {
    const {input, name: member} = machine;
    if (input?.log === undefined) return [];
    const keptIndex = Math.min(input.log.committedIndex, input.log.lastIndex);
    const isAhead = (input.survey.db?.content.consistentIndex ?? 0) > keptIndex;
    const repairs = this.worksAsItIs(machine) ? [] : this.repairsOf(input, keptIndex);
    const ways = [...repairs, ...(this.starts(machine) && !isAhead ? [undefined] : [])];
    return ways.slice(0, 1).map((repair) => {
      const title = [
        ...(repair === undefined ? [] : [repairText(member, repair)]),
        `force a new cluster on a copy of ${member}`,
      ];
      const described = {
        name: `force-${member}`,
        method: 'force',
        title: `${title.join('; ')}; restore all from it`,
      } as const;
      const contents = repair === undefined ? this.contentsOf(machine, keptIndex) : this.reference.at(keptIndex);
      return this.newCluster(described, {kind: 'force', member, repair}, keptIndex, contents);
    });
  }

  private restored(input: Input): Candidate | undefined {
    const {path, kind, file} = input;
    const base = this.reference.baseOf(input);
    const contents = base && this.reference.replayed(base, base.index);
    if (base === undefined || contents === undefined) return undefined;
    const own =
      this.outage.machines.find((machine) => machine.input === input)?.name ??
      (kind === 'backup' ? basename(path) : path);
    const title = `restore ${kind === 'backup' ? path : `the database of ${path}`}`;
    const source = {kind: 'file', path, skipsHashCheck: !hasTrailer(file?.length ?? 0)} as const;
    return this.newCluster({name: `restore-${own}`, method: 'restore', title}, source, base.index, contents);
  }

  /** Alarms end on the temporary member, because some products do not keep a member up that rejects writes. */
  private newCluster(
    described: Pick<Candidate, 'name' | 'method' | 'title'>,
    source: Source,
    keptIndex: number,
    contents: Contents,
  ): Candidate {
    const {machines, log} = this.outage;
    const cleaning = cleaningOf(contents);
    const file = source.kind === 'file' && !cleaning.disarms ? source : undefined;
    // With another token, the ids differ from those of the old cluster, also if that was restored.
    const token = `recovered-${log.committedIndex}-${contents.revision}`;
    const steps = (bump: number): RecoveryStep[] => [
      {kind: 'stop-and-copy', unlessHealthy: []},
      ...(file === undefined ? [{kind: 'run-alone', source, cleaning} as const] : []),
      {kind: 'restore', file, token, bump},
      {kind: 'start', members: namesOf(machines)},
      {kind: 'check', revision: contents.revision},
    ];
    return {...described, keptIndex, contents, isNewCluster: true, steps};
  }
}
