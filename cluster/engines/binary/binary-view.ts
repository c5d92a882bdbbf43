// cluster/engines/binary/binary-view.ts: what is known about binaries on the virtual clock. In addition to what their API shows,
// it reads raft's messages from the network, and WALs and databases from the disks. Looking changes no event of the run.

import {must} from '../../../base/assert.ts';
import type {Promised} from '../../../base/env/sync.ts';
import type {StateAgreement} from '../../../checkers/kv/state-agreement.ts';
import {persistedFromSteps} from '../../../checkers/watch/persisted-writes.ts';
import {operationCounts} from '../../../history/call-log.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {DatabaseMoment} from '../../../history/findings/rules/model.ts';
import type {KvStep} from '../../../history/operation.ts';
import {snapFolder, walFolder} from '../../../server-core/datadir/offline-log.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import {DATA_DIR, PEER_PORT, type ProgramPlace} from '../../control/members/member-program.ts';
import {OutsideView, type OutsideViewOptions, type SeenCluster} from '../../control/members/outside-view.ts';
import {AwaitedStates} from '../../evidence/awaited-states.ts';
import {CommittedLog} from '../../evidence/committed-log.ts';
import {onDatabaseMoments} from '../../evidence/database-moments.ts';
import {promisesDurability} from '../../evidence/durable-log.ts';
import type {FinalState} from '../../evidence/final-state.ts';
import {type PendingWatches, pendingWatches} from '../../evidence/late-watches.ts';
import {LogLineages} from '../../evidence/log-lineages.ts';
import {tapPeers} from '../../evidence/peer-tap.ts';
import type {RaftMessages} from '../../evidence/raft-messages.ts';
import {allWrites, writeRequestsIn, writesUpTo} from '../../evidence/specification/committed-writes.ts';
import type {RunView} from '../../evidence/specification/run-view.ts';
import {type SeenProcess, tapCalls} from '../../evidence/specification/seen-calls.ts';
import {Specification} from '../../evidence/specification/specification.ts';
import {storedState} from '../../evidence/specification/stored-state.ts';
import type {StepRecording} from '../../evidence/step-recording.ts';
import {storedKeys} from '../../evidence/stored-keys.ts';
import type {LogRecord} from '../../evidence/wal-tail.ts';
import {type WatchedLineage, WatchedProcess} from '../../evidence/watched-process.ts';
import type {EndOfRun, StartSpec} from '../../port.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';

const DATABASE = `${snapFolder(DATA_DIR)}/db`;

/** The order of so many writes without a response can still be found from the history alone. */
const UNKNOWN_MAX = 60;

interface Lineage extends WatchedLineage {
  readonly agreement: StateAgreement;
  readonly specification: Specification;
  /** The data directories that have had this log. */
  readonly data: Set<Data>;
}

/** One data directory, over all processes that use it. */
interface Data {
  /** Raft's invariants follow a member by this name; emptying its disk makes it another member. */
  readonly identity: string;
  readonly disk: SimDisk;
  /** After a restore, the files of the other machines still belong to the old log. */
  lineage: Lineage;
  release: string;
  /** The latest one, which may have ended. */
  process?: WatchedProcess;
  /** What clients have seen of that process. */
  seen?: SeenProcess;
  /** Stops reading the database while that process runs. */
  stopLooking?: () => void;
  /** Something has changed its database, and etcd cannot notice that. */
  isDamaged?: boolean;
}

export class BinaryView extends OutsideView {
  override readonly states = new AwaitedStates();
  private readonly place: SeenCluster & ProgramPlace;
  private readonly lineages: LogLineages;
  private readonly watched: Lineage[] = [];
  private readonly data = new Map<string, Data>();
  private readonly dataCounts = new Map<string, number>();
  private readonly processes = new Map<string, WatchedProcess>();
  /** False: nobody looks at the members, because they are being served, or began with large data. */
  private readonly isObserved: boolean;
  private readonly steps: StepRecording | undefined;
  private readonly runView: RunView | undefined;
  private readonly readsEverySync: boolean;
  private areMessagesHidden = false;

  constructor(
    cluster: SeenCluster & ProgramPlace,
    options: OutsideViewOptions & {
      readonly isObserved: boolean;
      readonly raftMessages: RaftMessages;
      readonly steps?: StepRecording | undefined;
      readonly runView?: RunView | undefined;
      readonly readsEverySync?: boolean | undefined;
    },
  ) {
    super(cluster, options);
    this.steps = options.steps;
    this.runView = options.runView;
    this.runView?.attach(cluster.sim, () => this.viewDatabases());
    this.readsEverySync = options.readsEverySync === true;
    this.place = cluster;
    this.isObserved = options.isObserved;
    this.lineages = new LogLineages(() => cluster.place());
    this.watchLineage();
    if (!this.isObserved) return;
    tapPeers(cluster.sim.network, PEER_PORT, {
      isMember: (host) => this.processes.has(host),
      sent: (member, message, side) => {
        options.raftMessages.sent(side, message);
        this.processes.get(member)?.sent(message);
        this.recordLogs(member);
        return this.steps?.sentBy(member, message, cluster.nowUs);
      },
      hidden: () => {
        this.areMessagesHidden = true;
        cluster.recorder.leftOut.add('raft-messages');
        for (const process of this.processes.values()) process.hidden();
      },
    });
  }

  private get lineage(): Lineage {
    return must(this.watched.at(-1), 'there is always one');
  }

  protected override writtenIndex(): number | undefined {
    const {isLost, committed} = this.lineage;
    return this.isObserved && !isLost ? committed.writtenIndex : undefined;
  }

  private watchLineage(): void {
    const committed = new CommittedLog();
    const specification = new Specification(committed);
    this.watched.push({...this.lineages.current, committed, specification, data: new Set(), isLost: false});
  }

  override startLineage(isSame = false): void {
    super.startLineage();
    if (isSame) for (const [member, {lineage}] of this.data) if (lineage === this.lineage) this.emptied(member);
    this.lineages.start(isSame);
    this.watchLineage();
  }

  /** The files of the machine belong to another member from now on. Terms and votes of the old one do not bind it. */
  emptied(member: string): void {
    this.data.get(member)?.stopLooking?.();
    this.data.delete(member);
  }

  override excuseData(member: string): void {
    const data = this.data.get(member);
    if (data !== undefined) data.isDamaged = true;
  }

  override starting(member: string, spec: StartSpec): void {
    super.starting(member, spec);
    if (!this.isObserved) return;
    const data = this.data.get(member) ?? this.newData(member, spec.release);
    this.keepDatabase(data, 'start');
    if (spec.forceNewCluster) data.lineage = this.lineage;
    const {identity, disk, lineage} = data;
    data.release = spec.release;
    data.process = new WatchedProcess({
      identity,
      lineage,
      disk,
      walDirectory: walFolder(DATA_DIR),
      isSynced: promisesDurability(spec.flags),
      forcesNewCluster: spec.forceNewCluster,
      ledIndexBefore: spec.forceNewCluster ? 0 : (data.process?.ledIndex ?? 0),
      reached: (state) => this.states.reached(state, member),
      onWrite: this.steps && ((records) => this.recordLogs(member, records)),
    });
    lineage.data.add(data);
    data.seen = lineage.specification.started(member, spec, () => disk.peek(DATABASE));
    this.processes.set(member, data.process);
    if (this.areMessagesHidden) data.process.hidden();
    this.compareKeys(data);
    const machine = this.place.sim.machine(member);
    data.stopLooking = onDatabaseMoments(
      machine,
      snapFolder(DATA_DIR),
      (moment) => this.keepDatabase(data, moment),
      this.readsEverySync,
    );
    this.recordStart(member, data.process, disk);
    this.states.reached('started', member);
  }

  private recordStart(member: string, {logEnd: {lastIndex}}: WatchedProcess, disk: SimDisk): void {
    if (this.steps === undefined) return;
    const file = disk.image(DATABASE);
    const consistentIndex = (file && storedKeys(file))?.consistentIndex ?? 0;
    this.steps.outside.starts.push({atUs: this.place.nowUs(), member, lastIndex, consistentIndex});
    this.recordLogs(member);
  }

  /** Of all members: syncs are not seen, and a rule can break at each write or message of one. */
  private recordLogs(writer: string, records: readonly LogRecord[] = []): void {
    if (this.steps === undefined) return;
    const {outside} = this.steps;
    const atUs = this.place.nowUs();
    for (const record of records) if (record.kind === 'entry') outside.wrote({atUs, member: writer}, record.entry);
    for (const [member, {logEnd}] of this.processes) outside.hasLog({atUs, member}, logEnd);
  }

  private newData(member: string, release: string): Data {
    const count = (this.dataCounts.get(member) ?? 0) + 1;
    const identity = count === 1 ? member : `${member}#${count}`;
    const data = {identity, disk: this.place.sim.machine(member).disk, lineage: this.lineage, release};
    this.dataCounts.set(member, count);
    this.data.set(member, data);
    return data;
  }

  override ended(member: string): void {
    this.processes.get(member)?.ended();
    this.processes.delete(member);
    this.data.get(member)?.stopLooking?.();
    this.data.get(member)?.lineage.specification.ended(member);
    super.ended(member);
  }

  private compareKeys({identity, disk, lineage, process, isDamaged}: Data): void {
    if (isDamaged === true || disk.hasLied || process?.isForeign === true) return;
    const file = disk.image(DATABASE);
    const stored = file && storedKeys(file);
    if (stored === undefined || stored.consistentIndex === 0) return;
    lineage.agreement.observe(identity, stored.consistentIndex, stored.summary);
  }

  private keepDatabase({disk, lineage, process, seen}: Data, moment: DatabaseMoment): void {
    if (seen === undefined || process?.isForeign === true) return;
    const atUs = this.place.nowUs();
    if (moment === 'commit') return lineage.specification.committed(seen, () => disk.image(DATABASE), atUs);
    const file = disk.image(DATABASE);
    const state = file && lineage.specification.stored(seen, file, atUs, moment);
    if (state !== undefined) this.runView?.stored.push({member: seen.member, atUs, state});
  }

  private viewDatabases(): void {
    for (const [member, {disk}] of this.data) {
      const file = disk.image(DATABASE);
      const state = file && storedState(file);
      if (state !== undefined) this.runView?.stored.push({member, atUs: this.place.nowUs(), state});
    }
  }

  /** For a new connection of a client to the member. */
  tapOf(member: string): PayloadTap | undefined {
    const {lineage, seen} = this.data.get(member) ?? {};
    const ofModel = lineage && seen && tapCalls(seen, lineage.specification.owners, this.place.nowUs);
    return this.runView?.tap(member, this.place.nowUs, ofModel) ?? ofModel;
  }

  /** Where the members have behaved differently from the model. Only one log without damage can be its input. */
  differences(): Finding[] {
    const {leftOut} = this.place.recorder;
    if (!this.isObserved) leftOut.add('model');
    return this.watched.flatMap(({isLost, invariants, specification, data}) => {
      const isDamaged = [...data].some((one) => one.isDamaged || one.disk.hasLied || one.process?.isForeign);
      const isSound = !isLost && !isDamaged && invariants.findings.length + invariants.forgetful.size === 0;
      const found = isSound ? specification.differences() : undefined;
      if (found === undefined) leftOut.add('model');
      else if (!specification.comparesMembers) leftOut.add('model-members');
      return found ?? [];
    });
  }

  /** The run goes on, so that the history can show what clients have lost. Later findings only follow from the first. */
  override get observed(): readonly Finding[] {
    const {findings} = this.lineages;
    const first = Math.min(...findings.map(({atEvent = 0}) => atEvent));
    return findings.filter(({atEvent = 0}) => atEvent === first);
  }

  /** If the logs cannot be followed, every disk that has lied may have lost something. */
  override get forgetful(): ReadonlySet<string> {
    const {invariants, isLost} = this.lineage;
    const lying = [...this.data].flatMap(([member, {disk}]) => (isLost && disk.hasLied ? [member] : []));
    return new Set([...invariants.forgetful, ...lying]);
  }

  override endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {leftOut} = this.place.recorder;
    for (const {isLost, cluster, committed} of this.watched) {
      if (isLost || cluster.id === undefined) leftOut.add('raft');
      else if (!committed.isWhole) leftOut.add('commit-majority');
    }
    for (const data of this.data.values()) {
      this.compareKeys(data);
      this.keepDatabase(data, 'end');
    }
    return super.endOfRun(isIdle);
  }

  /**
   * When a client or a proxy fails, or a crowd gives up, the outcomes of many writes are unknown, and finding their order
   * can take longer than the whole run. The log of an idle leader has them in order.
   */
  override pendingWatches(): PendingWatches | undefined {
    const {committed, isLost} = this.lineage;
    const {recorder, watches} = this.place;
    const {process, release = ''} = this.data.get(this.leader() ?? '') ?? {};
    const isHard =
      recorder.through !== undefined || operationCounts(recorder.operations).operationUnknownCount > UNKNOWN_MAX;
    if (!isHard || this.watched.length > 1 || isLost || process === undefined) return super.pendingWatches();
    const known = [...committed.entries];
    const writes = allWrites([...known, ...process.entriesAfter(known.length)], release);
    return writes === undefined ? super.pendingWatches() : pendingWatches(watches, 0, persistedFromSteps(writes, {}));
  }

  protected override committedIn(generation: number): readonly KvStep[] | undefined {
    const {committed} = must(this.watched[generation], 'each generation has a lineage');
    return this.isObserved ? writeRequestsIn(committed.seenEntries) : undefined;
  }

  /** The last commit may not have been seen, so the end of each member's own log is tried. */
  protected override writesBefore(finalStates: readonly FinalState[]): readonly KvStep[] | undefined {
    const {committed, isLost} = this.lineage;
    if (this.watched.length > 1 || isLost) return undefined;
    // A copy, because reading the end of a log can show further commits.
    const known = [...committed.entries];
    const newest = Math.max(...finalStates.map(({revision}) => revision));
    for (const final of finalStates.filter(({revision}) => revision === newest)) {
      const data = this.data.get(final.member);
      const rest = data?.process?.entriesAfter(known.length) ?? [];
      const writes = data && writesUpTo(final, [...known, ...rest], data.release);
      if (writes !== undefined) return writes;
    }
    return undefined;
  }
}
