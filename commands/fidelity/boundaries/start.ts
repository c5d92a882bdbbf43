// commands/fidelity/boundaries/start.ts: what shows the changes of how members start.
import type {START_CHANGES} from '../../../server-core/release/ledger/start.ts';
import type {Probe, Probes} from './probe.ts';
import {DEFAULT_LOGGER, releaseOfProbe, upgraded} from './steps.ts';

/** Why a new member does not join whose peer URL is not in the member list. */
const otherUrl: Probe = {
  show: async ({cluster, client}) => {
    const m2 = cluster.member('m2');
    await client.memberAdd({peerUrls: ['http://127.0.0.1:1']});
    const initialCluster = [cluster.members[0], m2];
    const error = await m2.start({initialCluster, initialClusterState: 'existing'}).catch(String);
    return /(unmatched member|PeerURLs: no match).*/
      .exec(String(error))?.[0]
      .replace(/http:[^"\] ]*/g, 'URL')
      .replace(/\([0-9a-f]+,/, '(ID,');
  },
};

/** Advertises a URL without a host. */
const withoutHost: Probe = {
  show: async ({cluster}) => {
    const flags = {'advertise-client-urls': 'http://:2379'};
    return (await cluster.members[0].restart({flags}).catch(String)) ?? 'running';
  },
};

/** Starts with this --listen-peer-urls. No other program listens on 127.0.0.7. */
const listening = (urls: string): Probe => ({
  flags: DEFAULT_LOGGER,
  show: async ({cluster}) => {
    const flags = {'listen-peer-urls': urls};
    return (await cluster.members[0].restart({flags}).catch(String)) ?? 'running';
  },
});

export const START_PROBES: Probes<typeof START_CHANGES> = {
  needsOldDatabase: {case: 'data-of-2.3-without-database-5841'},
  needsOldIndex: {case: 'data-of-2.3-without-index-6309'},
  looksForOldDatabase: {case: 'only-v2-keys-since-2.3-9480'},
  rejectsHostInListenUrl: listening('http://ip6-localhost:2380'),
  namesDifferentUrls: otherUrl,
  ignoresForeignWalFiles: {
    show: async ({cluster}) => {
      const other = cluster.member('other');
      other.files.write('member/wal/lost+found', new Uint8Array(1));
      await other.start({initialCluster: [other], initialClusterState: 'new'});
      return 'running';
    },
  },
  needsPrivateDirectory: {
    flags: DEFAULT_LOGGER,
    show: async ({cluster}) => {
      const [member] = cluster.members;
      await member.stop();
      member.files.setPermissions(0o755);
      const error = await member.start().catch(String);
      return error?.replace(/"\/[^"]*"/, 'DIRECTORY') ?? 'running';
    },
  },
  rejectsUrlWithoutHost: withoutHost,
  namesUrlFormats: withoutHost,
  rejectsDoubleSetting: {
    show: async ({cluster}) => {
      const [member] = cluster.members;
      return (await member.restart({flags: {ETCD_NAME: member.name}}).catch(String)) ?? 'running';
    },
  },
  comparesMembersByUrl: otherUrl,
  waitsForHostNames: {notShown: 'real servers in real time would ask the name server of the computer'},
  comparesUrlText: otherUrl,
  comparesIpv6: {
    members: 3,
    // m4 never starts, so the cluster is not healthy when m5 is added.
    flags: {'strict-reconfig-check': false},
    show: async ({cluster, client}) => {
      await client.memberAdd({peerUrls: ['http://[::1]:1']});
      const m5 = cluster.member('m5');
      await client.memberAdd({peerUrls: [m5.peerUrl]});
      const initialCluster = [...cluster.members, {name: 'm4', peerUrl: 'http://[0:0::1]:1'}, m5];
      const error = await m5.start({initialCluster, initialClusterState: 'existing'}).catch(String);
      return /no match found for existing member|unmatched member/.exec(String(error))?.[0] ?? 'running';
    },
  },
  logsWithZap: {
    others: ['3.6.14'],
    flags: DEFAULT_LOGGER,
    show: async (context) => {
      // The last line of a member that is too old for its data.
      await upgraded(context, '3.6.14', releaseOfProbe(context));
    },
  },
  toleratesAuthPlaceholders: {notShown: 'only the v2 API leaves them; membership.test.ts has such a store'},
  skipsV2Check: {
    show: async ({cluster}) => {
      await cluster.members[0].restart({flags: {'v2-deprecation': 'write-only-skip-check'}});
      return 'running';
    },
  },
  limitsDiscoveryWait: {notShown: 'takes a quarter of an hour; v2-discovery.test.ts shows it'},
  hasV3Discovery: {notShown: 'needs another cluster; discovery.test.ts has one'},
  listensTwice: listening('http://127.0.0.7:2380,http://127.0.0.7:2380'),
};
