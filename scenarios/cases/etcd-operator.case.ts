import {defineCase} from 'etcdsim';
import {type EtcdCluster, isAsWanted, operatorOf} from './etcd-operator.ts';

/** The next minor. */
const NEXT: Readonly<Record<string, string>> = {'3.4': '3.5', '3.5': '3.6', '3.6': '3.7'};

export default defineCase(
  'an operator creates, scales and upgrades a cluster and replaces a lost member, and is killed many times',
  // A learner cannot be promoted in a cluster of two (#11633), and members that were learners do not start with 3.6 (#19557).
  {members: 1, appliesTo: '3.4-', brokenIn: '3.4.0-3.4.3, 3.5.1-3.5.19'},
  async ({cluster, random}) => {
    const {release} = cluster.members[0];
    const wanted: EtcdCluster = {size: 3, release};
    const operator = cluster.program('operator', operatorOf(wanted));
    const reached = () =>
      cluster.eventually(
        async () => {
          if (random.below(20) === 0) operator.restart();
          return isAsWanted(cluster, wanted);
        },
        {within: '90s'},
      );
    await reached();
    cluster.traffic();
    cluster.chaos({kinds: ['pause', 'partition', 'bad-link', 'reset-connections'], every: '5s'});

    const lost = cluster.member('m2');
    await lost.kill();
    await lost.wipe();
    await reached();
    wanted.release = NEXT[release.replace(/\.\d+$/, '')] ?? release;
    await reached();
    for (wanted.size of [5, 1, 3]) await reached();
  },
);
