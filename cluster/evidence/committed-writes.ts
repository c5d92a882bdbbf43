// cluster/evidence/committed-writes.ts: which entries of a binary's log changed its store. A log also has the requests
// that etcd rejected, and nothing outside says which. So the model's state machine executes them, in a world of its own.
// The result counts only if it ends in the state that a member has shown, so an error of the model is never a finding.
import {WireError} from '../../base/wire.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber} from '../../env/fiber.ts';
import {ProgramPanic} from '../../env/program-panic.ts';
import type {KvStep} from '../../history/operation.ts';
import type {StoreState} from '../../history/run-record.ts';
import {type Backend, openBackend} from '../../server-core/backend/backend.ts';
import {decodeEntryRequest} from '../../server-core/etcdserverpb/v2-request.ts';
import {mvccBehaviours} from '../../server-core/mvcc/behaviours.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import {Applier} from '../../server-core/server/applier.ts';
import {serverBehaviours} from '../../server-core/server/behaviours.ts';
import {qualifyServerConfig} from '../../server-core/server/config.ts';
import {StateParts} from '../../server-core/server/state-parts.ts';
import {World} from '../../sim/world.ts';
import {AppliedLog} from './applied-log.ts';
import {stateOf} from './final-state.ts';

/** Passwords decide nothing here, so they get the cheapest hash. */
const BCRYPT_COST = 4;

/** The write requests that lead from an empty store to `final`, in order. Undefined: these entries do not. */
export function writesUpTo(final: StoreState, entries: readonly Entry[], release: string): KvStep[] | undefined {
  const world = new World({seed: 1});
  const machine = world.addMachine('replay');
  let writes: KvStep[] | undefined;
  let failure: unknown;
  world.onProcessEnd((_machine, _process, end) => {
    if (end.how === 'panic') failure = end.error;
  });
  machine.start('replay', function* (env): Fiber<void> {
    writes = replay(applierOn(env, yield* openBackend(env, '/db'), release), final, entries, release);
  });
  while (machine.process !== undefined && world.step());
  // A build can have requests that the model cannot read or execute.
  if (failure === undefined || failure instanceof WireError || failure instanceof ProgramPanic) return writes;
  throw failure;
}

function replay(applier: Applier, final: StoreState, entries: readonly Entry[], release: string): KvStep[] | undefined {
  const {store} = applier;
  const log = new AppliedLog();
  for (const entry of entries) {
    if (store.currentRevision >= final.revision) break;
    const {type, data, index} = entry;
    if (type === 'EntryNormal' && data !== undefined && data.length > 0) {
      const logged = decodeEntryRequest(data, {takesV2: true, index});
      if (logged.kind !== 'v2' && logged.request.body.kind !== 'authenticate') applier.apply(logged.request, true);
    }
    log.add(entry, store, 0, release);
  }
  const {revision, kvs} = stateOf(store);
  return revision === final.revision && JSON.stringify(kvs) === JSON.stringify(final.kvs) ? log.writes() : undefined;
}

/** Keys, leases, users and alarms, without a server around them. Only the log raises an alarm, so it needs no quota. */
function applierOn(env: Env, backend: Backend, release: string): Applier {
  backend.batch.createBucket('alarm');
  const initialCluster = [{name: 'replay', peerUrls: ['http://replay:2380']}];
  const parts: StateParts = new StateParts(
    {
      env,
      config: qualifyServerConfig({name: 'replay', release, initialCluster, bcryptCost: BCRYPT_COST}),
      backend: () => backend,
      store: () => applier.store,
      // Only tokens wait for an index or contain one, and nobody logs in.
      *untilApplied() {},
      applyingIndex: () => 0,
      storesCheckpoints: () => false,
    },
    backend,
  );
  const applier: Applier = new Applier({
    env,
    backend,
    behaviours: serverBehaviours(release),
    mvcc: mvccBehaviours(release),
    compactionBatchLimit: 0,
    compactionSleepUs: 0,
    quotaBytes: -1,
    log: undefined,
    auth: parts.authPort,
    leases: parts.leasePort,
    watches: parts.watchPort,
  });
  parts.lessor.setStore(applier.store);
  return applier;
}
