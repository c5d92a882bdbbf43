// cluster/evidence/replayed-entries.ts: an entry at or below the consistent index changes nothing that the database holds. It is compared after each such
// entry: later ones restore the state, but until then peers and a crash meet the earlier one. etcd: ShouldApplyV3.
import {formatId} from '../../base/ids.ts';
import type {StateParts} from '../../checkers/kv/state-agreement.ts';
import {readBackendMembers, readBackendVersion, readDowngrade} from '../../server-core/membership/backend-members.ts';
import type {Member} from '../../server-core/membership/member.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import type {Comparison} from './rebuilt-parts.ts';
import {ReplicatedParts} from './replicated-parts.ts';

const VOTER = 'the voter ';

/** Things in words, each with its part of the state. */
type Things = ReadonlyMap<string, string>;

/** What one process has read from a database that is ahead of its applied index. */
export class ReplayedEntries {
  /** The consistent index. */
  readonly index: number;
  private readonly server: EtcdServer;
  private readonly replicated = new ReplicatedParts();
  private readonly due: Things;
  private parts: StateParts;
  private revision: number;

  constructor(server: EtcdServer) {
    this.server = server;
    this.index = server.consistentIndex.index;
    this.parts = this.replicated.read(server, false);
    this.revision = server.applier.store.currentRevision;
    this.due = this.things();
  }

  /** After an entry; nothing if no part has been touched. */
  compare(index: number): Comparison[] {
    const {server, due} = this;
    const parts = this.replicated.read(server, false);
    const revision = server.applier.store.currentRevision;
    if (parts === this.parts && revision === this.revision) return [];
    [this.parts, this.revision] = [parts, revision];
    // 3.6 repeats a promotion that a database of 3.5 has lost (#19557).
    const own: Things = new Map([...this.things()].filter(([thing]) => !thing.startsWith(VOTER) || due.has(thing)));
    const [, part] = [...own, ...due].find(([thing]) => own.has(thing) !== due.has(thing)) ?? [];
    if (part === undefined) return [];
    return [{part, own: [...own.keys()], due: [...due.keys()], source: `its state before the old entry ${index}`}];
  }

  /** Up to 3.5 the list in memory comes from the v2 store, which the log rebuilds; up to 3.4 the database gets each change of it. */
  private things(): Things {
    const {cluster, applier} = this.server;
    const {replayWritesBackend, startsFromBackend, hasDowngrades} = cluster.behaviours;
    const things = new Map<string, string>();
    const add = (part: string, some: readonly string[]): void => {
      for (const thing of some) things.set(thing, part);
    };
    for (const [name, {value}] of Object.entries(this.parts)) add(name, [`the ${name} ${value}`]);
    add('revisions', [`the revision ${this.revision}`]);
    if (startsFromBackend) add('members', listInWords(cluster.members(), cluster.removedIds(), 'memory'));
    if (replayWritesBackend) return things;
    const {batch} = applier.backend;
    const {members, removed} = readBackendMembers(batch);
    const job = hasDowngrades ? readDowngrade(batch) : undefined;
    add('members', [
      ...listInWords([...members.values()], [...removed], 'the database'),
      ...Array.from(members.values(), ({id, name, clientUrls}) =>
        [`the name "${name}" of ${formatId(id)}`, ...clientUrls, 'in the database'].join(' '),
      ),
    ]);
    add('cluster version', [`the cluster version ${readBackendVersion(batch) ?? 'none'} in the database`]);
    if (job?.enabled === true) add('downgrade job', [`the downgrade to ${job.targetVersion} in the database`]);
    return things;
  }
}

const listInWords = (members: readonly Member[], removed: readonly Member['id'][], place: string): string[] => [
  ...members.flatMap(({id, peerUrls, isLearner}) => [
    `the member ${formatId(id)} at ${peerUrls.join(' ')} in ${place}`,
    ...(isLearner ? [] : [`${VOTER}${formatId(id)} in ${place}`]),
  ]),
  ...removed.map((id) => `the removed member ${formatId(id)} in ${place}`),
];
