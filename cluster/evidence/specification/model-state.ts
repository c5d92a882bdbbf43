// cluster/evidence/specification/model-state.ts: the state machine of the model without a server around it: keys, leases, users,
// alarms and members. It executes the entries of a binary's log, in a world of its own, so the run does not notice it.

import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {FileData} from '../../../base/env/file-image.ts';
import {ProgramPanic} from '../../../base/env/program-panic.ts';
import {type ClusterId, NO_MEMBER} from '../../../base/ids.ts';
import {WireError} from '../../../base/wire.ts';
import {type Backend, openBackend} from '../../../server-core/backend/backend.ts';
import type {RaftRequestBody} from '../../../server-core/etcdserverpb/raft-request.ts';
import {type Event, type KeyValue, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import {decodeEntryRequest} from '../../../server-core/etcdserverpb/v2-request.ts';
import {createMembershipBuckets, readBackendMembers} from '../../../server-core/membership/backend-members.ts';
import {membershipBehaviours} from '../../../server-core/membership/behaviours.ts';
import {Cluster} from '../../../server-core/membership/cluster.ts';
import {
  applyClusterRequest,
  clusterRequestOf,
  clusterRequestOfV2,
} from '../../../server-core/membership/cluster-requests.ts';
import {contextOf} from '../../../server-core/membership/conf-change-check.ts';
import {decodeConfChangeContext, decodeMember} from '../../../server-core/membership/member.ts';
import {ServerEnded} from '../../../server-core/membership/process-end.ts';
import {saveV2Member} from '../../../server-core/membership/v2-members.ts';
import {mvccBehaviours} from '../../../server-core/mvcc/behaviours.ts';
import {confChangeOfEntry, isConfChangeV2} from '../../../server-core/raftpb/conf-change.ts';
import type {ConfChange, Entry} from '../../../server-core/raftpb/types.ts';
import {type Answer, isRpcError, ok} from '../../../server-core/rpctypes/error.ts';
import {Applier} from '../../../server-core/server/applier.ts';
import {serverBehaviours} from '../../../server-core/server/behaviours.ts';
import {qualifyServerConfig, type ServerConfig, type ServerConfigInput} from '../../../server-core/server/config.ts';
import {emptyV2Store, learnersMax} from '../../../server-core/server/raft-start.ts';
import {StateParts} from '../../../server-core/server/state-parts.ts';
import {watchBehaviours} from '../../../server-core/watch/behaviours.ts';
import {eventOf} from '../../../server-core/watch/history.ts';
import {World} from '../../../sim/world.ts';

/** Salts are not compared, so passwords get the cheapest hash. */
const BCRYPT_COST = 4;
const DATABASE = '/db';

/** The flags on which responses depend. */
export const SETTING_NAMES = [
  'tickMs',
  'electionTicks',
  'maxTxnOps',
  'maxLearners',
  'quotaBackendBytes',
  'maxRequestBytes',
  'strictReconfigCheck',
] as const;

export type ModelSettings = Pick<ServerConfigInput, (typeof SETTING_NAMES)[number]> & {readonly release: string};

/** What an entry asks for. A membership change has only what its client has chosen. */
export type Proposal =
  | RaftRequestBody
  | {readonly kind: 'member-add' | 'member-remove' | 'member-update' | 'member-promote'; readonly request: object};

export interface Executed {
  readonly proposal: Proposal;
  readonly answer: Answer<object>;
}

export class ModelState {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly parts: StateParts;
  readonly applier: Applier;
  readonly cluster: Cluster;
  /** Of all executed entries, with the previous pairs. */
  readonly events: Event[] = [];
  /** The compactions that took effect, with the indexes of their entries. */
  readonly compactions: {readonly index: number; readonly revision: number}[] = [];
  private changes: readonly KeyValue[] = [];

  constructor(env: Env, backend: Backend, settings: ModelSettings) {
    const {release} = settings;
    const {batch} = backend;
    const initialCluster = [{name: 'replay', peerUrls: ['http://replay:2380']}];
    const config = qualifyServerConfig({...settings, name: 'replay', initialCluster, bcryptCost: BCRYPT_COST});
    this.env = env;
    this.config = config;
    batch.createBucket('alarm');
    createMembershipBuckets(batch);
    this.parts = new StateParts(
      {
        env,
        config,
        backend: () => backend,
        store: () => this.applier.store,
        // Only tokens wait for an index or contain one, and they are not compared.
        *untilApplied() {},
        applyingIndex: () => 1,
        storesCheckpoints: () => false,
      },
      backend,
    );
    this.applier = new Applier({
      env,
      backend,
      behaviours: serverBehaviours(release),
      mvcc: mvccBehaviours(release),
      compactionBatchLimit: 0,
      compactionSleepUs: 0,
      // The size of a file is not replicated, so only the log raises an alarm.
      quotaBytes: -1,
      log: undefined,
      auth: this.parts.authPort,
      leases: this.parts.leasePort,
      watches: {
        changed: (_revision, changes) => {
          this.changes = [...changes];
        },
        restored: () => undefined,
      },
    });
    this.parts.lessor.setStore(this.applier.store);
    this.finishCompaction(0);
    this.cluster = clusterIn(env, backend, config);
  }

  /** Undefined: no client of the v3 API waits for such an entry. */
  apply(entry: Entry): Executed | undefined {
    const {type, data, index} = entry;
    if (type !== 'EntryNormal') {
      const change = confChangeOfEntry(entry);
      return change === undefined || isConfChangeV2(change) ? undefined : this.changeMembers(change);
    }
    if (data === undefined || data.length === 0) return undefined;
    const logged = decodeEntryRequest(data, {takesV2: true, index});
    const asked = logged.kind === 'v2' ? clusterRequestOfV2(logged.request) : clusterRequestOf(logged.request.body);
    if (asked !== undefined) applyClusterRequest(this.cluster, asked, true);
    if (asked !== undefined || logged.kind === 'v2') return undefined;
    const {body} = logged.request;
    // The model has simple tokens, which must differ, also if the members sign theirs.
    const own = body.kind === 'authenticate' ? {...body, request: {...body.request, simpleToken: `t${index}`}} : body;
    const answer = this.applier.apply({...logged.request, body: own}, true);
    if (answer === undefined) throw new ServerEnded('not implemented');
    for (const change of this.changes) this.events.push(this.withPrevKv(eventOf(change)));
    this.changes = [];
    this.finishCompaction(index);
    return {proposal: body, answer};
  }

  private withPrevKv(event: Event): Event {
    const {key, createRevision, modRevision} = event.kv;
    if (createRevision === modRevision && watchBehaviours(this.config.release).creationHasNoPrevKv) return event;
    const before = this.applier.store.inspect(rangeRequest(key, {revision: modRevision - 1}));
    return isRpcError(before) ? event : {...event, prevKv: before.kvs[0]};
  }

  private finishCompaction(index: number): void {
    const {store} = this.applier;
    while (store.hasCompaction) store.compactionStep(Number.MAX_SAFE_INTEGER);
    if (store.compactRevision !== this.compactions.at(-1)?.revision)
      this.compactions.push({index, revision: store.compactRevision});
  }

  private changeMembers(change: ConfChange): Executed {
    const {cluster} = this;
    const {type, nodeId: id} = change;
    const error = cluster.confChangeError(change, true);
    const executed = (proposal: Proposal, execute: () => void): Executed => {
      if (error === undefined) execute();
      return {proposal, answer: error ?? ok({members: cluster.members(), member: cluster.member(id)})};
    };
    if (type === 'ConfChangeRemoveNode')
      return executed({kind: 'member-remove', request: {id}}, () => cluster.removeMember(id));
    if (type === 'ConfChangeUpdateNode') {
      const member = decodeMember(contextOf(change));
      const request = {id, peerUrls: member.peerUrls};
      return executed({kind: 'member-update', request}, () => cluster.updateRaftAttributes(id, member));
    }
    const {member, isPromote} = decodeConfChangeContext(contextOf(change));
    if (isPromote) return executed({kind: 'member-promote', request: {id}}, () => cluster.promoteMember(id));
    return executed({kind: 'member-add', request: member}, () => cluster.addMember(member));
  }
}

/** With the members that the database has. */
function clusterIn(env: Env, {batch}: Backend, config: ServerConfig): Cluster {
  const {release} = config;
  const behaviours = membershipBehaviours(release);
  const v2Store = emptyV2Store(env, behaviours, release);
  const members = [...readBackendMembers(batch).members.values()];
  const ids = {id: NO_MEMBER as string as ClusterId, localId: NO_MEMBER};
  // Whether a member may run in this cluster is not the question here.
  const limits = {learnersMax: learnersMax(config), admitsNextMinor: true};
  const cluster = new Cluster({...ids, ...limits, release, behaviours, batch, v2Store});
  cluster.setInitial(members);
  if (v2Store !== undefined) for (const member of members) saveV2Member(v2Store, member);
  return cluster;
}

/**
 * Lets `use` work with a model that is empty, or begins with this database. Undefined: it has met a request that the
 * model cannot read or execute, which a build between releases can have.
 */
export function withModel<T>(
  settings: ModelSettings,
  database: FileData | undefined,
  use: (state: ModelState) => T,
): T | undefined {
  const world = new World({seed: 1});
  const machine = world.addMachine('replay');
  if (database !== undefined) machine.disk.importFile(DATABASE, database);
  let result: T | undefined;
  let failure: unknown;
  world.onProcessEnd((_machine, _process, end) => {
    if (end.how === 'panic') failure = end.error;
  });
  machine.start('replay', function* (env): Fiber<void> {
    result = use(new ModelState(env, yield* openBackend(env, DATABASE), settings));
  });
  while (machine.process !== undefined && world.step());
  const isUnknown = failure instanceof WireError || failure instanceof ProgramPanic || failure instanceof ServerEnded;
  if (failure === undefined || isUnknown) return result;
  throw failure;
}
