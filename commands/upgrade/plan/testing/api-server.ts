// commands/upgrade/plan/testing/api-server.ts: a real kube-apiserver on a real etcd, both on loopback. It runs no pods.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {createInterface} from 'node:readline';
import {reservePorts} from '../../../../cluster/engines/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../../../cluster/engines/real/start-etcd.ts';

const EXAMPLE = new URL('../../../../docs/examples/kubernetes/api-server.mjs', import.meta.url);

/** The server of the example ends with its process, so it gets a process of its own. */
const SCRIPT = `
  process.stdin.resume().on('end', () => process.exit());
  const {startApiServer} = await import(${JSON.stringify(EXAMPLE)});
  console.log(JSON.stringify((await startApiServer()).kubectlOptions));
`;

export interface ApiServer {
  readonly kubectlOptions: readonly string[];
  readonly stop: () => Promise<void>;
}

/** `programs`: the folder with kube-apiserver. `folder`: for the data of etcd. */
export async function startApiServer(programs: string, etcdPath: string, folder: string): Promise<ApiServer> {
  const {ports, release} = await reservePorts(2);
  const member = {name: 'store', clientUrl: `http://127.0.0.1:${ports[0]}`, peerUrl: `http://127.0.0.1:${ports[1]}`};
  const etcd = startEtcd(etcdPath, plainFlags(member, [member], folder));
  const server = spawn(process.execPath, ['--input-type=module', '-e', SCRIPT], {
    env: {PATH: programs, ETCDCTL_ENDPOINTS: member.clientUrl},
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = Promise.all([once(etcd, 'exit'), once(server, 'exit')]);
  const stop = async (): Promise<void> => {
    server.kill();
    etcd.kill('SIGKILL');
    await ended;
    release();
  };
  for await (const line of createInterface({input: server.stdout}))
    if (line.startsWith('[')) return {kubectlOptions: JSON.parse(line), stop};
  await stop();
  throw new Error('kube-apiserver did not start');
}
