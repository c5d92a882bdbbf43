// commands/fidelity/boundaries/corruption.ts: what shows the changes of the checks that compare the data of members.
import type {CORRUPTION_CHANGES} from '../../../server-core/release/ledger/corruption.ts';
import type {ProbeContext, Probes} from './probe.ts';
import {upgraded} from './steps.ts';

/** Members of a restored cluster, of which the last one has another value at the same revision. */
async function withDifferentData(context: ProbeContext, ...names: readonly string[]): Promise<void> {
  const {cluster, client} = context;
  const other = await upgraded(context);
  await client.put('a', '1');
  await other.client.put('a', '2');
  const [same, different] = [await cluster.members[0].snapshot(), await other.snapshot()];
  const last = names.at(-1);
  await cluster.restore(Object.fromEntries(names.map((name) => [name, name === last ? different : same])), {
    members: names,
  });
}

/** Which members the alarms name. */
async function alarmed({cluster, raw}: ProbeContext): Promise<string[]> {
  await cluster.sleep('5s');
  const reply = await (await raw()).call('Maintenance/Alarm');
  const {alarms} = reply as {alarms: {memberId: string}[]};
  return alarms.map(({memberId}) => (/^0*$/.test(memberId) ? 'member 0' : 'a member'));
}

export const CORRUPTION_PROBES: Probes<typeof CORRUPTION_CHANGES> = {
  checksCorruption: {
    show: async ({cluster}) => {
      await cluster.members[0].restart({flags: {'experimental-corrupt-check-time': '1s'}});
      return 'running';
    },
  },
  requestsHashByHttp: {
    show: async ({raw}) => (await (await raw()).http('/members/hashkv', {port: 'peer'})).status,
  },
  alarmLosesMember: {
    flags: {'experimental-corrupt-check-time': '1s'},
    show: async (context) => {
      await withDifferentData(context, 'm4', 'm5');
      return alarmed(context);
    },
  },
  checksCompactions: {
    show: async ({cluster}) => {
      await cluster.members[0].restart({flags: {'experimental-compact-hash-check-enabled': true}});
      return 'running';
    },
  },
  alarmNamesNoMember: {
    flags: {'experimental-corrupt-check-time': '1s'},
    show: async (context) => {
      await withDifferentData(context, 'm4', 'm5');
      return alarmed(context);
    },
  },
  checksClusterOfHash: {notShown: 'the request needs a header'},
  alarmNamesMinority: {
    flags: {'experimental-compact-hash-check-enabled': true, 'experimental-compact-hash-check-time': '1s'},
    show: async (context) => {
      await withDifferentData(context, 'm4', 'm5', 'm6');
      const client = context.cluster.client();
      const {header} = await client.put('b', '1');
      await client.compact({revision: Number(header.revision)});
      return alarmed(context);
    },
  },
  servesNoGrpcToPeers: {notShown: 'clients do not call the peer port'},
  returnsHashRevision: {notShown: 'the request needs a body'},
  keepsCheckInterval: {notShown: 'the difference is the duration of one check'},
};
