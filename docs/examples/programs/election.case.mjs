// Three replicas of candidate/main.go elect a leader, which is then cut off from etcd.
import {defineCase} from 'etcdsim';

const COMMAND = ['candidate/candidate', ...(process.env.FIXED ? ['-ask'] : [])];

export default defineCase('at most one replica acts as the leader', {members: 1}, async ({cluster}) => {
  const replicas = ['a', 'b', 'c'].map((name) => cluster.exec(COMMAND, {name}));
  const leaders = async () => {
    const answers = await Promise.all(replicas.map((replica) => replica.http(8080, '/leader')));
    return replicas.filter((_, index) => answers[index].body === 'true');
  };
  await cluster.eventually(async () => (await leaders()).length === 1);
  const [first] = await leaders();
  cluster.always('there is at most one leader', async () => (await leaders()).length <= 1);
  cluster.sometimes('another replica takes over', async () => (await leaders()).some((one) => one !== first));
  await cluster.fault({kind: 'partition', on: 'lock-holder', for: '8s'});
  await cluster.sleep('10s');
});
