// kube-apiserver and a Go controller on the virtual clock. The response to one of the API server's writes is lost.
import {defineCase} from 'etcdsim';

/** The API server makes this key for its own certificate, so the example needs no secret. */
const KEY = '/certs/apiserver.key';

const API_SERVER = [
  'kube-apiserver',
  '--etcd-servers=http://m1:2379,http://m2:2379,http://m3:2379',
  '--advertise-address=192.0.2.1',
  '--endpoint-reconciler-type=none',
  '--cert-dir=/certs',
  '--token-auth-file=tokens.csv',
  '--service-account-issuer=https://apiserver:6443',
  `--service-account-key-file=${KEY}`,
  `--service-account-signing-key-file=${KEY}`,
  '--service-cluster-ip-range=10.0.0.0/24',
];

export default defineCase('each order gets one ConfigMap', {}, async ({cluster, random}) => {
  cluster.exec(API_SERVER, {name: 'apiserver', files: ['tokens.csv']});
  const controller = cluster.exec(['controller/controller', ...(process.env.FIXED ? ['-fixed'] : [])]);
  await cluster.eventually(() => controller.output.includes('ready'));
  await cluster.sleep(`${random.between(0, 1_000)}ms`);
  await cluster.fault({kind: 'lose-response', at: 'write'});
  await controller.exited();
});
