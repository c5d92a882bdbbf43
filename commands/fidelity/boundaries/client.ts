// commands/fidelity/boundaries/client.ts: what shows the changes of clientv3. The client and the members have the same release.
import type {ClientOptions} from '../../../library/api/cluster.ts';
import type {CLIENT_CHANGES} from '../../../server-core/release/ledger/client.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {SIGNED, withUsers} from './users.ts';

const ROOT = {name: 'root', password: 'pw'};

/** A client of the release that is tested. */
const clientOf = ({cluster}: ProbeContext, options: ClientOptions = {}) =>
  cluster.client({release: cluster.members[0].release, timeout: '2s', ...options});

export const CLIENT_PROBES: Probes<typeof CLIENT_CHANGES> = {
  streamsFetchToken: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      const client = clientOf(context, ROOT);
      await client.put('a', '1');
      await call('Auth/AuthDisable', {}, root);
      await call('Auth/AuthEnable');
      return (await client.watch('a', {startRevision: 1}).next()).value?.kv.value;
    },
  },
  cancelsWatchAtOnce: {
    show: async (context) => {
      const client = clientOf(context);
      await client.put('a', '1');
      const watches = ['a', 'a'].map((key) => client.watch(key, {startRevision: 1}));
      for (const watch of watches) await watch.next();
      watches[0]?.cancel();
      await context.cluster.sleep('100ms');
      const {body} = await context.cluster.members[0].http('/metrics');
      return /^etcd_debugging_mvcc_watcher_total .*/m.exec(body)?.[0];
    },
  },
  refreshesOldToken: {
    ...SIGNED,
    show: async (context) => {
      const {call, root} = await withUsers(context);
      const client = clientOf(context, ROOT);
      await client.put('a', '1');
      await call('Auth/RoleAdd', {name: 'later'}, root);
      return (await client.put('a', '2')).header.revision;
    },
  },
  dropsTokenBeforeRefresh: {notShown: 'no response shows which token came with a login'},
  syncSkipsLearners: {notShown: 'Sync is not part of cases; server-core/client/client.test.ts calls it'},
  pausesBeforeWatchResume: {notShown: 'changes the time of an attempt by less than 100 ms'},
  repeatsWatchOnBadToken: {
    show: async (context) => {
      const {call, root} = await withUsers(context);
      const client = clientOf(context, ROOT);
      await client.put('a', '1');
      await client.watch('a', {startRevision: 1}).next();
      await call('Auth/AuthDisable', {}, root);
      await call('Auth/AuthEnable');
      return (await client.watch('a', {startRevision: 1}).next()).value?.kv.value;
    },
  },
  resumeRepeatsEvents: {
    flags: {'experimental-watch-progress-notify-interval': '1s'},
    show: async (context) => {
      const {cluster} = context;
      const client = clientOf(context);
      const watch = client.watch('a', {progressNotify: true});
      await cluster.sleep('100ms');
      await client.put('a', '1');
      const events = [await watch.next()];
      await cluster.sleep('3s');
      await cluster.fault({kind: 'reset-connections', on: cluster.members[0]});
      await cluster.sleep('1s');
      await client.put('a', '2');
      events.push(await watch.next());
      return events.map(({value}) => value?.kv.value);
    },
  },
  triesAfterLearner: {
    show: async (context) => {
      const {cluster} = context;
      const learner = await cluster.addMember('m2', {learner: true});
      const client = clientOf(context, {members: [learner, cluster.members[0]]});
      for (let i = 0; i < 4; i++) await client.put('a', `${i}`);
      return (await client.get('a')).count;
    },
  },
  needsAuthAtStart: {
    show: async (context) => {
      const client = clientOf(context, ROOT);
      await client.put('a', '1');
      await withUsers(context);
      return (await client.put('a', '2')).header.revision;
    },
  },
  listsMembersLinearizably: {notShown: 'only Sync sends this request'},
  mutexConfirmsItsKey: {
    show: async (context) => {
      const client = clientOf(context);
      const owner = await client.lock('lock');
      const other = clientOf(context);
      const waiting = other.lock('lock').then(
        () => 'locked',
        (error: unknown) => String(error),
      );
      await context.cluster.sleep('100ms');
      const {leases} = await client.leaseLeases();
      for (const {id} of leases.slice(-1)) await client.leaseRevoke({id});
      await owner.unlock();
      return waiting;
    },
  },
  forgetsTokenWhenAuthIsOff: {notShown: 'the members ignore the old token from the same release on'},
  refusesSecondUnlock: {
    show: async (context) => {
      const lock = await clientOf(context).lock('lock');
      await lock.unlock();
      return lock.unlock().then(
        () => 'ok',
        (error: unknown) => String(error),
      );
    },
  },
};
