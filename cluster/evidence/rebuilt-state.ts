// cluster/evidence/rebuilt-state.ts: compares what one process of a member has rebuilt, in the event in which it has: with its database, with the
// snapshot that was sent to it, and with what the member held earlier. A defect there needs no later step to show.
import {formatId} from '../../base/ids.ts';
import type {StateAgreement} from '../../checkers/kv/state-agreement.ts';
import type {Occasion} from '../../history/findings/rules/rebuilt.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import type {Backend} from '../../server-core/backend/backend.ts';
import {mvccBehaviours} from '../../server-core/mvcc/behaviours.ts';
import type {ConfState, Snapshot} from '../../server-core/raftpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {SNAPSHOT_CHANGES} from '../../server-core/release/ledger/snapshot.ts';
import {readConsistentIndex, readTerm} from '../../server-core/schema/meta.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import {walBehaviours} from '../../server-core/wal/behaviours.ts';
import {bucketsOf} from './copied-database.ts';
import {type Comparison, lastingParts, partsOnOtherDatabase, rebuiltParts} from './rebuilt-parts.ts';
import {ReplayedEntries} from './replayed-entries.ts';

type Metadata = Snapshot['metadata'];

/** Whose state is judged, and where the result goes. */
interface Judge {
  readonly member: string;
  readonly agreement: StateAgreement;
  readonly leftOut: Set<LeftOutName>;
  /** False: a known bug is a finding too. */
  readonly hasExemptions?: boolean;
}

/** What the replay of the log must bring back: the state of a process after its last entry. */
interface Reached {
  index: number;
  readonly release: string;
  /** Stands for the log: --force-new-cluster uses indexes again. */
  readonly agreement: StateAgreement;
  /** Undefined: its member list was not that of raft, as in a new member that has the list from its peers. */
  readonly things: readonly string[] | undefined;
}

/** Kept with a data directory, from one process to the next. */
export interface EarlierState {
  reached?: Reached | undefined;
}

interface RebuiltStateOptions extends Judge {
  readonly release: string;
  readonly earlier: EarlierState;
  /** Undefined: it still reads its files, or its release has no database. */
  readonly server: () => EtcdServer | undefined;
  /** False: its files are damaged, or of another cluster. Nothing is compared. */
  readonly isSound: () => boolean;
}

/** Reports each part that differs. */
export function judgeRebuilt(
  {member, agreement, leftOut, hasExemptions = true}: Judge,
  occasion: Occasion,
  all: readonly Comparison[],
): void {
  for (const {part, source = 'its database', hasKnownBug, ...things} of all) {
    const [ours, theirs] = [new Set(things.own), new Set(things.due)];
    const own = [...ours].filter((thing) => !theirs.has(thing));
    const due = [...theirs].filter((thing) => !ours.has(thing));
    if (own.length + due.length === 0) continue;
    if (hasKnownBug === true && hasExemptions) leftOut.add('rebuilt-state');
    else agreement.reportRebuilt({rule: 'rebuilt-state-differs', member, occasion, part, source, own, due});
  }
}

export class RebuiltState {
  private readonly options: RebuiltStateOptions;
  /** Snapshots that were sent to it, and not installed yet. */
  private offers: Metadata[] = [];
  private newestBackend: Backend | undefined;
  /** The consistent index that it has read from a database; the term with it can be one that 3.4 has left. */
  private loadedIndex = 0;
  private executedIndex = 0;
  /** Undefined: the database is not ahead of the applied index. */
  private replay: ReplayedEntries | undefined;
  /** Of the process before, until this one has come as far. */
  private awaited: Reached | undefined;
  /** What `earlier.reached` was made from. */
  private changeCount = -1;
  private confState: ConfState | undefined;

  constructor(options: RebuiltStateOptions) {
    this.options = options;
    const {reached} = options.earlier;
    if (reached?.release === options.release && reached.agreement === options.agreement) this.awaited = reached;
  }

  private get server(): EtcdServer | undefined {
    return this.options.isSound() ? this.options.server() : undefined;
  }

  started(isRestarted: boolean): void {
    const {server} = this;
    if (server !== undefined) this.compareRebuilt(server, 'start', isRestarted);
  }

  /** A leader has sent this snapshot. */
  offered(metadata: Metadata): void {
    this.offers.push(metadata);
  }

  installed(index: number): void {
    const sent = this.offers.find((offer) => offer.index === index);
    this.offers = this.offers.filter((offer) => offer.index > index);
    const {server} = this;
    if (server === undefined) return;
    this.compareRebuilt(server, 'snapshot', true);
    if (sent === undefined) return;
    const {appliedIndex, appliedTerm, diskSnapshotIndex, memorySnapshotIndex, confState} = server.progress;
    const say = (applied: number, term: number, snapshots: readonly number[], state: ConfState) => [
      `the applied index ${applied} of term ${term}`,
      ...snapshots.map((one) => `the snapshot index ${one}`),
      ...configurationOf(state),
    ];
    const own = say(appliedIndex, appliedTerm, [diskSnapshotIndex, memorySnapshotIndex], confState);
    const due = say(index, sent.term, [index], sent.confState);
    judgeRebuilt(this.options, 'snapshot', [{part: 'progress', own, due, source: 'the snapshot'}]);
  }

  private compareRebuilt(server: EtcdServer, occasion: Occasion, hasMembers: boolean): void {
    this.loadedIndex = server.consistentIndex.index;
    this.replay = this.loadedIndex > server.appliedIndex ? new ReplayedEntries(server) : undefined;
    judgeRebuilt(this.options, occasion, rebuiltParts(server, this.options.release, hasMembers));
    this.reportOtherDatabase(occasion, partsOnOtherDatabase(server));
  }

  private reportOtherDatabase(occasion: Occasion, parts: readonly string[]): void {
    const {member, agreement} = this.options;
    for (const part of parts) agreement.reportRebuilt({rule: 'replaced-database-in-use', member, occasion, part});
  }

  /** A request has taken effect in the open batch. */
  executed(index: number): void {
    this.executedIndex = index;
  }

  /** After an entry that the database may have already. */
  replayed(index: number): void {
    const {replay} = this;
    if (replay === undefined) return;
    if (index <= replay.index && this.options.isSound()) judgeRebuilt(this.options, 'old-entry', replay.compare(index));
    if (index >= replay.index) this.replay = undefined;
  }

  /** After each entry. It reads the member again only after a change of the cluster. */
  applied(index: number): void {
    this.replayed(index);
    const {earlier, release, agreement} = this.options;
    const {server} = this;
    if (server === undefined) return;
    if (this.awaited !== undefined) {
      if (index < this.awaited.index) return;
      if (index === this.awaited.index) this.compareReplayed(server, this.awaited);
      this.awaited = undefined;
    }
    const {cluster, progress} = server;
    if (earlier.reached && cluster.changeCount === this.changeCount && progress.confState === this.confState) {
      earlier.reached.index = index;
      return;
    }
    [this.changeCount, this.confState] = [cluster.changeCount, progress.confState];
    const ids = (areLearners: boolean) =>
      cluster.members().flatMap(({id, isLearner}) => (isLearner === areLearners ? [id] : []));
    const listed = configurationOf({voters: ids(false), learners: ids(true)});
    const isListed = listed.join() === configurationOf(progress.confState).join();
    earlier.reached = {index, release, agreement, things: isListed ? [...listed, ...versionOf(server)] : undefined};
  }

  private compareReplayed(server: EtcdServer, {index, things: due}: Reached): void {
    if (due === undefined) return;
    const {node} = server.raft;
    const {updateKeepsLearner, recoversRemovedMembers, startsFromBackend, promotesInV2Store} =
      server.cluster.behaviours;
    // Raft takes the configuration of a snapshot before the entries below it are all applied.
    const states = [server.progress.confState, ...(node.firstIndex <= index + 1 ? [node.config] : [])];
    const source = `its last process at index ${index}`;
    const hasKnownBug = !updateKeepsLearner || recoversRemovedMembers || (startsFromBackend && !promotesInV2Store);
    const all = states.map((state) => [...configurationOf(state), ...versionOf(server)]);
    judgeRebuilt(
      this.options,
      'replay',
      all.map((own) => ({part: 'raft members', own, due, source, hasKnownBug})),
    );
  }

  /** After a crash, the database must have what the newest snapshot stands for. etcd: EtcdServer.snapshot, KV().Commit(). */
  savesSnapshot({index, term}: Metadata): void {
    const {member, agreement, leftOut} = this.options;
    const {server} = this;
    if (server === undefined) return;
    const {batch} = server.applier.backend;
    const storedIndex = readConsistentIndex(batch);
    const hasKnownBug = this.losesIndex(server);
    if (storedIndex < index) {
      if (hasKnownBug && this.options.hasExemptions !== false) leftOut.add('rebuilt-state');
      else agreement.reportRebuilt({rule: 'snapshot-ahead-of-database', member, index, storedIndex});
    } else if (
      storedIndex === index &&
      index > this.loadedIndex &&
      server.cluster.behaviours.storesIndexBeforeCommits
    ) {
      const [own, due] = [[`term ${term} at index ${index}`], [`term ${readTerm(batch)} at index ${index}`]];
      judgeRebuilt(this.options, 'own-snapshot', [{part: 'term', own, due, hasKnownBug}]);
    }
  }

  /** Does the release store an older index than that of its data? */
  private losesIndex({behaviours, cluster}: EtcdServer): boolean {
    const {overwritesSnapshotIndex} = switchesOf(SNAPSHOT_CHANGES, this.options.release);
    const {indexOnlyGrows} = cluster.behaviours;
    return behaviours.losesIndexOfDenied || behaviours.losesIndexOfReads || indexOnlyGrows || overwritesSnapshotIndex;
  }

  /** Returns the observer of its defragmentations. One at the start of a member has no server yet, and is compared too. */
  openedDatabase(backend: Backend): Backend['onDefrag'] {
    this.newestBackend = backend;
    return () => {
      this.compareCommitted(backend);
      const before = bucketsOf(backend);
      return () => this.compareCopy(backend, before);
    };
  }

  /** The commit before the copy must store the index with the data. Up to 3.4, only some requests store it. */
  private compareCommitted(backend: Backend): void {
    const {server} = this;
    if (server?.applier.backend !== backend || !server.cluster.behaviours.storesIndexBeforeCommits) return;
    const storedIndex = readConsistentIndex(backend.batch);
    if (storedIndex >= this.executedIndex) return;
    const [own, due] = [[`the data of entry ${this.executedIndex}`], [`the consistent index ${storedIndex}`]];
    const hasKnownBug = server.cluster.behaviours.defragForgetsIndex || this.losesIndex(server);
    judgeRebuilt(this.options, 'before-defragmentation', [{part: 'consistent index', own, due, hasKnownBug}]);
  }

  private compareCopy(backend: Backend, due: readonly string[]): void {
    const {release, leftOut, isSound} = this.options;
    if (!isSound()) return;
    const {defragmentsDuringSnapshot} = mvccBehaviours(release);
    if (backend !== this.newestBackend) {
      if (defragmentsDuringSnapshot && this.options.hasExemptions !== false) leftOut.add('rebuilt-state');
      else this.reportOtherDatabase('defragmentation', ['file']);
      return;
    }
    const hasKnownBug = defragmentsDuringSnapshot || walBehaviours(release).reusesDefragmentationFile;
    const copy = {part: 'database', own: bucketsOf(backend), due, source: 'the old file', hasKnownBug};
    const {server} = this;
    judgeRebuilt(this.options, 'defragmentation', [copy]);
    if (server?.applier.backend !== backend) return;
    this.reportOtherDatabase('defragmentation', partsOnOtherDatabase(server));
    // If the copy is wrong, memory differs from it for that reason.
    if (copy.own.join() === due.join()) judgeRebuilt(this.options, 'defragmentation', lastingParts(server));
  }
}

type Ids = Iterable<ConfState['voters'][number]>;

const configurationOf = ({voters, learners}: {readonly voters: Ids; readonly learners: Ids}): string[] =>
  [
    ...Array.from(voters, (id) => `the voter ${formatId(id)} in raft`),
    ...Array.from(learners, (id) => `the learner ${formatId(id)} in raft`),
  ].sort();

const versionOf = ({cluster: {version}}: EtcdServer): string[] =>
  version === undefined ? [] : [`the cluster version ${version}`];
