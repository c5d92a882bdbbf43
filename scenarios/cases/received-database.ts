// scenarios/cases/received-database.ts: a member that ended after it had stored a received database, and before it put it in place.
import type {Context, Member} from 'etcdsim';

const SNAP = 'member/snap';

/** Leaves the files of the first member like that. It is down; its flags must have a snapshot-count of at most 10. */
export async function leaveReceivedDatabase({cluster, client}: Pick<Context, 'cluster' | 'client'>): Promise<Member> {
  const [m1] = cluster.members;
  await client.put('a', '');
  await m1.stop();
  const database = () => m1.files.read(`${SNAP}/db`) ?? new Uint8Array();
  const old = database();
  await m1.start();
  for (let i = 0; i < 30; i++) await client.put('a', `${i}`);
  const {raftIndex} = await client.status();
  await m1.stop();
  const newest = m1.files
    .list()
    .filter((path) => path.endsWith('.snap'))
    .at(-1);
  // After 3.7, only the WAL says at which of the last entries the snapshot is. etcd takes the file with that index.
  const recent = Array.from({length: 12}, (_, back) => (raftIndex - back).toString(16).padStart(16, '0'));
  for (const index of newest === undefined ? recent : [newest.slice(-21, -5)])
    m1.files.write(`${SNAP}/${index}.snap.db`, database());
  m1.files.write(`${SNAP}/db`, old);
  return m1;
}
