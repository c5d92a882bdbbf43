// commands/fidelity/boundaries/flags.ts: what shows the changes of flags.
import type {FLAG_CHANGES} from '../../../server-core/release/ledger/flags.ts';
import type {Probe, Probes} from './probe.ts';

/** What a member says that starts once more, with these flags. */
const restarted = (flags: Readonly<Record<string, string>>): Probe => ({
  show: async ({cluster}) => {
    await cluster.members[0].restart({flags});
    return 'started';
  },
});

export const FLAG_PROBES: Probes<typeof FLAG_CHANGES> = {
  separatesHttp: restarted({'listen-client-http-urls': 'http://127.0.0.1:2382'}),
  enablesStrictReconfig: {
    show: async ({cluster}) => {
      const client = cluster.client({timeout: '3s'});
      for (const port of [1, 2]) await client.memberAdd({peerUrls: [`http://127.0.0.1:${port}`]});
    },
  },
  enablesPreVote: {
    members: 3,
    show: async ({cluster, raw}) => {
      const calls = await raw();
      const term = async (): Promise<number> => {
        const status = await calls.call('Maintenance/Status');
        return typeof status === 'string' ? 0 : Number(status['raftTerm']);
      };
      const before = await term();
      const [follower] = await cluster.followers();
      await cluster.fault({kind: 'partition', on: follower ?? 'follower', for: '5s'});
      await cluster.sleep('8s');
      return (await term()) > before;
    },
  },
  retentionIsDuration: restarted({'auto-compaction-retention': '30m'}),
  retentionCountsRevisions: {case: 'revision-compactor-9339'},
  exitsAtCheckpointWarning: {case: 'checkpoints-with-default-logger'},
  rejectsNegativeRetention: {
    notShown: 'the flag is not simulated where it is accepted; qualify-flags.test.ts tests it',
  },
  requiresCompactionMode: {notShown: 'before, an empty mode is not simulated: it disables automatic compaction'},
};
