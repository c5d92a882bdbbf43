// commands/recover/execute.ts: executes the steps of a recovery (steps.ts) on the cluster of a case, so on every engine.
// In the end, it restarts each member.
import {must, unreachable} from '../../base/assert.ts';
import {concatBytes} from '../../base/byte-string.ts';
import {bytesOf, type FileData, imageOf} from '../../base/env/file-image.ts';
import {toMemberId} from '../../base/ids.ts';
import {DATA_DIR} from '../../cluster/control/members/member-program.ts';
import type {RestoreSpec} from '../../cluster/port.ts';
import {DATABASE} from '../../deployment/examination/inputs/inputs.ts';
import {type Contents, contentsIn, readBuckets} from '../../deployment/examination/stored/contents.ts';
import {PROBE_KEY} from '../../deployment/plan/shell/checks.ts';
import {Clients} from '../../deployment/steps/clients.ts';
import {untilServed} from '../../deployment/steps/start-order.ts';
import type {Client} from '../../library/api/client.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';
import {ERR_COMPACTED} from '../../server-core/rpctypes/errors.ts';
import type {Cleaning, Forced, RecoveryStep, Repair, Source} from './steps.ts';

/** A check of the steps has failed. */
export class RecoveryFailed extends Error {}

export interface Script {
  readonly release: string;
  readonly steps: readonly RecoveryStep[];
  /** Of the machines m1, m2 and so on. The cluster has one more, for the temporary member. */
  readonly names: readonly string[];
  /** By the path of an input: its database, or the backup with its checksum. */
  database(path: string, withChecksum: boolean): FileData;
  /** A copy of the files of a machine. */
  files(member: string): ReadonlyMap<string, FileData>;
}

export interface Recovered {
  readonly contents: Contents;
  /** After a defragmentation, if there was one. */
  readonly databaseBytes?: number | undefined;
}

const SLOW = '10m';
/** Up to 3.5, raft seeds its election timeouts with the time. Members that start in one virtual instant would split every vote. */
const START_GAP = '37ms';

export class RecoveryExecutor {
  private readonly cluster: Cluster;
  private readonly script: Script;
  private readonly clients: Clients;
  private readonly machines: readonly Member[];
  private readonly alone: Member;
  private snapshot: number | undefined;
  private databaseBytes: number | undefined;
  private contents: Contents | undefined;

  constructor(cluster: Cluster, script: Script) {
    this.cluster = cluster;
    this.script = script;
    this.clients = new Clients(cluster, 'plain');
    this.machines = cluster.members.slice(0, -1);
    this.alone = must(cluster.members.at(-1), 'there is a machine for the temporary member');
  }

  /** `onStep` is called before each. Throws what has gone wrong. */
  async run(onStep: (step: RecoveryStep) => void): Promise<Recovered> {
    this.cluster.setMembers([]);
    try {
      for (const step of this.script.steps) {
        onStep(step);
        await this.execute(step);
      }
      await this.checkRestarts();
      return {contents: must(this.contents, 'the cluster has a member'), databaseBytes: this.databaseBytes};
    } finally {
      for (const member of [...this.machines, this.alone]) if (member.isRunning) await member.kill();
    }
  }

  private member(name: string): Member {
    return must(this.machines[this.script.names.indexOf(name)], 'a step names a machine');
  }

  private async execute(step: RecoveryStep): Promise<void> {
    const {cluster} = this;
    switch (step.kind) {
      case 'stop-and-copy':
      case 'stop':
        return;
      case 'repair':
        return this.repair(this.member(step.member), step.repair);
      case 'start':
        return this.start(step.members.map((name) => this.member(name)));
      case 'update-member': {
        const request = {id: toMemberId(step.id), peerUrls: [this.member(step.member).peerUrl]};
        return void (await cluster.eventually(() => this.clients.of().memberUpdate(request)));
      }
      case 'remove-member':
        return this.remove(toMemberId(step.id));
      case 'clean':
        return this.clean(step.cleaning);
      case 'join': {
        const member = this.member(step.member);
        await member.wipe();
        await cluster.addMember(member.name, {flags: {name: step.member}, learner: step.asLearner});
        return step.asLearner ? member.promote() : undefined;
      }
      case 'force-in-place': {
        const member = this.member(step.source.member);
        await this.force(member, step.source);
        return member.stop();
      }
      case 'run-alone':
        return this.runAlone(step.source, step.cleaning);
      case 'restore': {
        const {file, bump, token} = step;
        const snapshot = file === undefined ? must(this.snapshot, 'a member has run alone') : this.added(file.path);
        const options = {
          token,
          bumpRevision: bump,
          markCompacted: bump > 0,
          skipsHashCheck: file?.skipsHashCheck === true,
        };
        return this.restore(
          step.members.map((name) => this.member(name)),
          snapshot,
          options,
        );
      }
      case 'check':
        return this.check(step.revision);
      default:
        return unreachable(step);
    }
  }

  private repair({name}: Member, {aside, database}: Repair): void {
    const {files} = this.cluster.port;
    for (const file of aside) files.remove(name, `member/snap/${file}`);
    if (database !== undefined) files.write(name, DATABASE, this.script.database(database, false));
  }

  private async start(members: readonly Member[], options: {readonly forceNewCluster?: boolean} = {}): Promise<void> {
    for (const member of members) {
      this.cluster.join(member.name);
      member.launch(options);
      await this.cluster.sleep(START_GAP);
    }
    await untilServed(this.cluster, members);
  }

  private async remove(id: string): Promise<void> {
    const client = this.clients.of();
    await this.cluster.eventually(async () => {
      const {members} = await client.memberList({linearizable: true});
      if (members.some((member) => member.id === id)) await client.memberRemove({id});
    });
  }

  /** A member with the CORRUPT alarm rejects a compaction, and one that is still full raises NOSPACE again at the next write. */
  private async clean({freesSpace}: Cleaning): Promise<void> {
    const {cluster, clients} = this;
    await clients.disarmAlarms();
    if (!freesSpace) return;
    const client = clients.of().with({timeout: SLOW});
    const {revision} = (await cluster.eventually(() => client.status())).header;
    await cluster.eventually(() => client.compact({revision, physical: true}).catch(unlessCompacted));
    for (const member of cluster.members) {
      const own = clients.of(member).with({timeout: SLOW});
      await cluster.eventually(() => own.defragment());
      this.databaseBytes = (await cluster.eventually(() => own.status())).dbSize;
    }
    await clients.disarmAlarms();
  }

  private added(path: string): number {
    return this.cluster.driver.addSnapshot(bytesOf(this.script.database(path, true)));
  }

  private async restore(
    members: readonly Member[],
    snapshot: number,
    options: Omit<RestoreSpec, 'release' | 'initialCluster'>,
  ): Promise<void> {
    const {cluster, script} = this;
    const initialCluster = members.map(({name, peerUrl}) => ({name, peerUrl}));
    const spec = {release: script.release, initialCluster, ...options};
    for (const member of members) {
      await member.wipe();
      await cluster.driver.perform({do: 'restore', member: member.name, snapshot, spec});
    }
    cluster.newLineage();
  }

  private force(member: Member, {repair, commit}: Forced): Promise<void> {
    const {files} = this.cluster.port;
    if (repair !== undefined) this.repair(member, repair);
    if (commit !== undefined) {
      const path = `member/wal/${commit.segment}`;
      const records = imageOf(this.fileOf(member, path)).read(0, commit.offset);
      files.write(member.name, path, concatBytes([records, Buffer.from(commit.hex, 'hex')]));
    }
    return this.start([member], {forceNewCluster: true});
  }

  private async runAlone(source: Source, cleaning: Cleaning): Promise<void> {
    const {cluster, alone} = this;
    if (source.kind === 'file') {
      const options = {bumpRevision: 0, markCompacted: false, skipsHashCheck: source.skipsHashCheck};
      await this.restore([alone], this.added(source.path), options);
      await this.start([alone]);
    } else {
      for (const [path, data] of this.script.files(source.member)) cluster.port.files.write(alone.name, path, data);
      await this.force(alone, source);
    }
    if (cleaning.disarms) await this.clean(cleaning);
    this.snapshot = (await alone.snapshot()).id;
    await alone.kill();
    await alone.wipe();
    cluster.setMembers([]);
  }

  private async check(revisionMin: number): Promise<void> {
    const {cluster, clients} = this;
    const machines = cluster.members;
    const client = clients.of();
    const {revision} = (await cluster.eventually(() => client.put(PROBE_KEY, 'ok'))).header;
    if (revision <= revisionMin) throw new RecoveryFailed(`the revision is ${revision - 1}, and not ${revisionMin}`);
    const hashOf = async (own: Client): Promise<number> =>
      (await cluster.eventually(() => own.hashKV({revision}))).hash;
    const hashes = new Set<number>();
    for (const member of machines) hashes.add(await hashOf(clients.of(member).with({timeout: SLOW})));
    if (hashes.size > 1) throw new RecoveryFailed('the members have different hashes');
    await cluster.eventually(() => client.delete(PROBE_KEY));
    const {alarms} = await cluster.eventually(() => client.alarm({action: 'get'}));
    if (alarms.length > 0) throw new RecoveryFailed(`the alarm ${alarms[0]?.alarm.toUpperCase()} is active`);
    const {members} = await cluster.eventually(() => client.memberList({linearizable: true}));
    const voterCount = members.filter(({isLearner}) => !isLearner).length;
    if (voterCount !== machines.length)
      throw new RecoveryFailed(`the cluster has ${voterCount} of ${machines.length} members`);
  }

  /** Only the copies are restarted, because that can take the quorum from the user's cluster. */
  private async checkRestarts(): Promise<void> {
    const {cluster} = this;
    for (const member of this.machines) {
      // It must have applied the deletion of the probe.
      await cluster.eventually(() => this.clients.of(member).get(PROBE_KEY));
      await member.stop();
      this.contents ??= readBuckets(DATABASE, this.fileOf(member, DATABASE), contentsIn);
      await this.start([member]);
    }
    await this.check(0);
  }

  private fileOf({name}: Member, path: string): FileData {
    const {machines, files} = this.cluster.port;
    const file = machines?.machine(name).disk.image(`${DATA_DIR}/${path}`) ?? files.read(name, path);
    return must(file, 'the member has that file', {path});
  }
}

function unlessCompacted(error: unknown): void {
  if (!(error instanceof Error && error.message.includes(ERR_COMPACTED.message))) throw error;
}
