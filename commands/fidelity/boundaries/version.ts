// commands/fidelity/boundaries/version.ts: what shows the changes of the cluster version and of the version of the database.
import type {VERSION_CHANGES} from '../../../server-core/release/ledger/version.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {clusterVersionOf, releaseOfProbe, upgraded} from './steps.ts';

/** A downgrade to the previous minor is enabled on the only member. */
async function enableDowngrade({cluster, raw}: ProbeContext): Promise<void> {
  const [m1] = cluster.members;
  await cluster.healthy();
  // The job needs a known version of the database, which follows within seconds.
  await cluster.sleep('10s');
  const [major, minor] = m1.release.split('.').map(Number);
  await (await raw()).call('Maintenance/Downgrade', {action: 'enable', version: `${major}.${(minor ?? 0) - 1}.0`});
  await cluster.sleep('10s');
}

export const VERSION_PROBES: Probes<typeof VERSION_CHANGES> = {
  startsAtVersion30: {
    show: async ({cluster}) => {
      const [a, b, c] = ['a', 'b', 'c'].map((name) => cluster.member(name));
      if (a === undefined || b === undefined || c === undefined) return undefined;
      for (const member of [a, b]) member.launch({initialCluster: [a, b, c], initialClusterState: 'new'});
      await cluster.sleep('10s');
      return clusterVersionOf(a);
    },
  },
  takesNewerStorage: {
    others: ['3.5.33'],
    show: async (context) => {
      const member = await upgraded(context, '3.5.33');
      await member.restart({release: releaseOfProbe(context), flags: {'next-cluster-version-compatible': true}});
      return member.isServing;
    },
  },
  namesInvalidDowngrade: {
    others: ['3.5.33'],
    show: async (context) => {
      await upgraded(context, '3.5.33', releaseOfProbe(context));
    },
  },
  joinsNextVersion: {case: 'join-3.5-cluster-17665'},
  lowersNextVersion: {case: 'downgrade-from-3.5-17818'},
  hasDowngrades: {
    show: async ({raw}) => {
      const reply = await (await raw()).call('Maintenance/Downgrade', {action: 'validate', version: '3.4.0'});
      return typeof reply === 'string' ? reply : reply['version'];
    },
  },
  storesIndexBeforeCommits: {notShown: 'the entries that are applied again have no visible effect'},
  storesIndexBeforeData: {case: 'index-before-data-13766'},
  indexOnlyGrows: {
    others: ['3.4.23'],
    show: async (context) => {
      const {cluster} = context;
      const [m1] = cluster.members;
      for (let i = 0; i < 4; i++) await m1.restart();
      const release = releaseOfProbe(context);
      const client = await cluster.restore(await m1.snapshot(), {members: ['m4'], release: '3.4.23'});
      const m4 = cluster.member('m4');
      await m4.restart({release});
      for (let i = 0; i < 5; i++) await client.put('a', `${i}`);
      const before = (await client.get('a')).kvs[0]?.version;
      await m4.restart();
      return [before, (await client.get('a')).kvs[0]?.version];
    },
  },
  defragForgetsIndex: {case: 'defragment-then-crash-14685'},
  keepsStorageVersion: {
    show: async ({cluster}) => {
      await cluster.sleep('10s');
      const {body} = await cluster.members[0].http('/version');
      return (JSON.parse(body) as {storage?: string}).storage;
    },
  },
  lowersVersionByJob: {
    show: async (context) => {
      const [m1] = context.cluster.members;
      await context.cluster.healthy();
      const before = await clusterVersionOf(m1);
      await enableDowngrade(context);
      return (await clusterVersionOf(m1)) === before ? 'unchanged' : 'lower';
    },
  },
  snapshotsWhenLowered: {
    show: async (context) => {
      await enableDowngrade(context);
      const [m1] = context.cluster.members;
      await m1.stop();
      return m1.files.list().filter((path) => path.endsWith('.snap')).length;
    },
  },
  needsConfStateToDetect: {
    others: ['3.4.23', '3.5.33'],
    flags: {'snapshot-count': 10},
    show: async (context) => {
      const member = await upgraded(context, '3.4.23');
      // Membership changes before a snapshot are not applied again.
      for (let i = 0; i < 30; i++) await member.client.put('a', `${i}`);
      for (const release of ['3.5.33', releaseOfProbe(context)]) {
        await member.restart({release});
        await context.cluster.sleep('10s');
      }
      return (JSON.parse((await member.http('/version')).body) as {storage?: string}).storage;
    },
  },
  proposesV3Requests: {
    others: ['3.7.1'],
    show: async ({cluster}) => {
      const [m1] = cluster.members;
      await m1.restart({release: '3.7.1'});
      return m1.isServing;
    },
  },
  rejectsV2Keys: {case: 'v2-keys-in-3.6-12913'},
  exitsAtV2Keys: {
    others: ['3.4.23', '3.5.33'],
    show: async (context) => {
      const member = await upgraded(context, '3.4.23');
      await member.http('/health');
      await member.restart({release: '3.5.33'});
      await context.cluster.eventually(async () => (await clusterVersionOf(member)) === '3.5.0');
      await member.restart({release: releaseOfProbe(context)});
      return member.isServing;
    },
  },
  readsNoV2Requests: {
    others: ['3.5.37', '3.6.18'],
    show: async (context) => (await upgraded(context, '3.5.37', '3.6.18', releaseOfProbe(context))).isServing,
  },
  skipsV2Reads: {
    others: ['3.4.23'],
    show: async (context) => {
      const member = await upgraded(context, '3.4.23');
      await member.http('/health');
      await member.restart({release: releaseOfProbe(context)});
      return member.isServing;
    },
  },
  downgradeReadsSnapFile: {notShown: 'needs a log from which old segments were deleted: more than 320 MB'},
};
