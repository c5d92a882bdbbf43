// cluster/evidence/specification/specification.ts: the model as the specification of binaries. It collects what the members of one
// raft log show during a run. At the end, the model of their release executes the committed entries, and every response,
// watch event and stored state is compared with the result.

import {must} from '../../../base/assert.ts';
import type {ByteString} from '../../../base/byte-string.ts';
import type {FileData} from '../../../base/env/file-image.ts';
import {canChange, rpcNameOf, serviceOf} from '../../../base/rpcs.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {isDifference} from '../../../history/findings/independent.ts';
import type {DatabaseMoment} from '../../../history/findings/rules/model.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {withoutBugs, withoutOpenBugs} from '../../../server-core/release/ledger/ledger.ts';
import {VERSION_CHANGES} from '../../../server-core/release/ledger/version.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {settingsOfMember} from '../../setup/member-settings.ts';
import type {CommittedLog} from '../committed-log.ts';
import {compareEvents, creationOf, watchesOn} from './compare-events.ts';
import {OTHER_REVISION, ResponseComparison} from './compare-responses.ts';
import {kindOfField} from './first-difference.ts';
import {type ModelSettings, type ModelState, SETTING_NAMES, withModel} from './model-state.ts';
import type {Progress, SeenCall, SeenProcess} from './seen-calls.ts';
import {type StoredPart, type StoredState, storedDifferences, storedState} from './stored-state.ts';

/** A state that has gone wrong shows in many later responses. */
const DIFFERENCES_MAX = 10;
/**
 * Reading takes time in proportion to the size, and a compaction can commit thousands of times. So commits of a process
 * are left out while it is over this allowance, of which it can save up one second.
 */
const READ_BYTES_PER_SECOND = 2 * 1024 * 1024;
const NO_PROGRESS: Progress = {index: 0, revision: 0};

const isAboutMembers = (method: string): boolean =>
  serviceOf(rpcNameOf(method)) === 'Cluster' || canChange(method, 'leader');

interface SeenDatabase {
  readonly process: SeenProcess;
  readonly atUs: number;
  /** The time of the next commit, if commits are read. */
  untilUs?: number;
  readonly moment: DatabaseMoment;
  readonly stored: StoredState;
}

const firstOfEach = (all: readonly Finding[], keyOf: (one: Finding) => string): Finding[] =>
  [...Map.groupBy(all, keyOf).values()].flatMap((same) => same.slice(0, 1));

const isAmong = ({rule, member, atUs}: Finding, others: readonly Finding[]): boolean =>
  others.some((other) => other.rule === rule && other.member === member && other.atUs === atUs);

/** Up to 3.4, only the keys are stored together with the consistent index. */
const hasExactIndex = (release: string): boolean => switchesOf(VERSION_CHANGES, release).storesIndexBeforeCommits;

function settingsOf(release: string, flags: Readonly<Record<string, string>>): ModelSettings {
  const all = settingsOfMember(release, flags);
  return {release, ...Object.fromEntries(SETTING_NAMES.flatMap((name) => (name in all ? [[name, all[name]]] : [])))};
}

export class Specification {
  /** The user of each token that a member has given out. */
  readonly owners = new Map<string, ByteString>();
  private readonly log: CommittedLog;
  private readonly processes: SeenProcess[] = [];
  private readonly running = new Map<string, SeenProcess>();
  private readonly databases: SeenDatabase[] = [];
  /** What was read at the last commit of each process, and when its allowance permits the next read. */
  private readonly lastCommits = new Map<SeenProcess, {readonly stored: StoredState; readonly nextUs: number}>();
  /** The data with which the first member began, such as a restored snapshot. */
  private initial: {readonly file: FileData; readonly index: number | undefined} | undefined;

  constructor(log: CommittedLog) {
    this.log = log;
  }

  /** A process starts. `database`: a copy of its file, if it has one. */
  started(
    member: string,
    {release, flags}: {readonly release: string; readonly flags: Readonly<Record<string, string>>},
    database: () => FileData | undefined,
  ): SeenProcess {
    const file = this.processes.length === 0 ? database() : undefined;
    if (file !== undefined)
      this.initial = {file, index: hasExactIndex(release) ? storedState(file)?.consistentIndex : undefined};
    const slowest = (): Progress =>
      [...this.running.values()].reduce(
        (least, {progress}) => ({
          index: Math.min(least.index, progress.index),
          revision: Math.min(least.revision, progress.revision),
        }),
        process.progress,
      );
    const settings = settingsOf(release, flags);
    const process: SeenProcess = {
      ...{member, settings, slowest, log: this.log},
      ...{progress: NO_PROGRESS, calls: [], watchStreams: []},
    };
    this.processes.push(process);
    this.running.set(member, process);
    return process;
  }

  ended(member: string): void {
    this.running.delete(member);
  }

  /** The database as this process has left it, or has it now. */
  stored(process: SeenProcess, file: FileData, atUs: number, moment: DatabaseMoment): StoredState | undefined {
    const stored = storedState(file);
    if (stored !== undefined && stored.consistentIndex > 0) this.databases.push({process, atUs, moment, stored});
    return stored;
  }

  /** The process has committed a transaction. Of the revisions, only those that are new since its last one are kept. */
  committed(process: SeenProcess, database: () => FileData | undefined, atUs: number): void {
    const replaced = this.databases.findLast((one) => one.process === process);
    if (replaced !== undefined) replaced.untilUs ??= atUs;
    const last = this.lastCommits.get(process);
    if (last !== undefined && atUs < last.nextUs) return;
    const file = database();
    const stored = file && storedState(file, last?.stored);
    if (stored === undefined || stored.consistentIndex === 0) return;
    const costUs = (stored.sizeBytes / READ_BYTES_PER_SECOND) * SECOND_US;
    this.lastCommits.set(process, {stored, nextUs: Math.max(last?.nextUs ?? -SECOND_US, atUs - SECOND_US) + costUs});
    this.databases.push({process, atUs, moment: 'commit', stored});
  }

  /** A database keeps the members as an earlier release has stored them, so no single release explains them. */
  get comparesMembers(): boolean {
    return new Set(this.processes.map(({settings}) => settings.release)).size <= 1;
  }

  /**
   * The first difference of each kind in the order of time, and then the first violation of each rule among them.
   * Undefined: the model cannot follow this log.
   */
  differences(): Finding[] | undefined {
    const all = this.comparedWith();
    if (all === undefined) return undefined;
    const distinct = firstOfEach(
      this.withoutFixes(all.filter(isDifference)),
      (one) => `${signatureOf(one)} ${one.reason}`,
    );
    // One reason can be accepted, so its many requests must not push another one out.
    const differences = distinct.filter(
      ({reason}, at) => at < DIFFERENCES_MAX || distinct.findIndex((one) => one.reason === reason) === at,
    );
    return [...differences, ...this.confirmed(all.filter((one) => !isDifference(one)))];
  }

  /** The model has the open bugs of etcd. A build may have the right behaviour in their place. */
  private withoutFixes(differences: readonly Finding[]): readonly Finding[] {
    const others = differences.length === 0 ? undefined : this.comparedWith(withoutOpenBugs);
    return others === undefined ? differences : differences.filter((one) => isAmong(one, others));
  }

  /** The model has the known bugs of its release. A build that has fixed one of them, or has a later change, is right. */
  private confirmed(violations: readonly Finding[]): Finding[] {
    const others = violations.length === 0 ? [] : (this.comparedWith(() => withoutBugs(newestOf())) ?? []);
    const repeated = violations.filter((one) => isAmong(one, others));
    return firstOfEach(repeated, ({rule}) => rule);
  }

  /** In the order of time. `modelOf`: the model for the members of a release. */
  private comparedWith(modelOf = (release: string): string => release): Finding[] | undefined {
    const {initial, processes, log} = this;
    const firstIndex = initial === undefined ? 0 : initial.index;
    if (processes.length === 0) return [];
    if (firstIndex === undefined || !log.hasAllAfter(firstIndex)) return undefined;
    const groups = Map.groupBy(processes, ({settings}) => JSON.stringify(settings));
    const results = [...groups.values()].map((group) => {
      const {settings} = must(group[0], 'a group has a process');
      return withModel({...settings, release: modelOf(settings.release)}, initial?.file, (state) => ({
        found: this.compare(state, firstIndex, group),
        end: `${state.applier.store.stateDigest()} ${state.parts.auth.revision}`,
      }));
    });
    // If releases execute the log differently, a member has a mixture of their states.
    if (results.some((result) => result === undefined || result.end !== results[0]?.end)) return undefined;
    const all = results.flatMap((result) => result?.found ?? []).sort((a, b) => (a.atUs ?? 0) - (b.atUs ?? 0));
    // Once the revisions differ, nearly every response does, and one defect would look like many.
    const apart = all.find(({expectation}) => expectation === OTHER_REVISION);
    if (apart === undefined) return all;
    const isOfSameCall = (one: Finding): boolean => !isDifference(one) && one.atUs === apart.atUs;
    const last = all.indexOf(apart);
    return all.filter((one, at) => at <= last || (at === last + 1 && isOfSameCall(one)));
  }

  private compare(state: ModelState, firstIndex: number, group: readonly SeenProcess[]): Finding[] {
    const watches = group.flatMap(({member, watchStreams}) =>
      watchStreams.flatMap(watchesOn).map((watch) => [member, watch] as const),
    );
    const {comparesMembers} = this;
    const counts = ({method}: SeenCall): boolean => comparesMembers || !isAboutMembers(method);
    const responses = new ResponseComparison(state, this.owners, [
      ...group.flatMap(({member, calls}) => calls.filter(counts).map((call) => [member, call] as const)),
      ...watches.flatMap(([member, watch]) => creationOf(watch).map((call) => [member, call] as const)),
    ]);
    const own = this.databases.filter(({process}) => group.includes(process));
    const databases = Map.groupBy(own, ({stored}) => stored.consistentIndex);
    const firstRevision = state.applier.store.currentRevision;
    const lastIndex = Math.max(firstIndex, this.log.commit);
    const found: Finding[] = [];
    for (let index = firstIndex; index <= lastIndex; index++) {
      const entry = index === firstIndex ? undefined : this.log.entryAt(index);
      responses.reached(index, entry && state.apply(entry));
      for (const database of databases.get(index) ?? []) found.push(...this.compareDatabase(database, state));
    }
    const ofEvents = watches.flatMap(([member, watch]) =>
      compareEvents(member, watch, state, {firstRevision, lastIndex}),
    );
    return [...found, ...responses.differences, ...ofEvents];
  }

  private compareDatabase(
    {process: {member}, atUs, untilUs, moment, stored}: SeenDatabase,
    state: ModelState,
  ): Finding[] {
    const {release} = state.config;
    const isExact = this.processes.every(({settings}) => hasExactIndex(settings.release));
    const counts = (part: StoredPart): boolean => isExact && (this.comparesMembers || part !== 'members');
    const compacted = Math.max(Number(stored.parts.compactRevision), state.applier.store.compactRevision);
    const appliedIndex = stored.consistentIndex;
    return storedDifferences(stored, state, isExact ? 0 : compacted, counts).map(({field, got, expected}) => {
      const expectation = `database ${kindOfField(field)}`;
      return finding('stored-state-differs', {
        member,
        release,
        expectation,
        part: field,
        got,
        expected,
        appliedIndex,
        moment,
        atUs,
        untilUs,
      });
    });
  }
}
