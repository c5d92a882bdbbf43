// commands/upgrade/on-binaries/tls-listeners.ts: the etcdctl of each member's release reads a key through the listener
// that has the user's TLS.
import {assert} from '../../../base/assert.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {ToolCommand} from '../../../cluster/engines/binary/tool-commands.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {goDebugOf} from '../../../deployment/on-binaries/member-settings.ts';
import type {TlsFiles} from '../../../deployment/on-binaries/tls-files.ts';
import {TLS_PORT, tlsErrorIn, type UserDeployment} from '../../../deployment/on-binaries/user-deployment.ts';
import {UpgradeFailed} from '../../../deployment/steps/failure.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import {isV2Only} from '../../../server-core/release/released.ts';

/** Members can share a host, so this port leads to the one that is being asked. */
const ASKED_PORT = 22_379;
/** etcdctl gives up long before. */
const ENDS_WITHIN_US = 60 * SECOND_US;

/** Returns the number of members that have answered. Throws UpgradeFailed, or InputError if there is no etcdctl. */
export async function checkTlsListeners(cluster: Cluster, deployment: UserDeployment, tls: TlsFiles): Promise<number> {
  const {port, time} = cluster;
  assert(port instanceof SimulatedCluster && port.binaries !== undefined, 'binaries on the virtual clock');
  let count = 0;
  for (const {name: member, release, isServing} of cluster.members) {
    const machine = deployment.tlsListeners.get(member);
    if (machine === undefined || !isServing || isV2Only(release)) continue;
    const addresses = machine.hosts.client.map((host) => `${host}:${ASKED_PORT}`);
    for (const address of addresses) port.network.alias(address, `${member}:${TLS_PORT}`);
    const files = Object.entries(tls.ofClient(machine.flags));
    const args = [
      `--endpoints=${addresses.map((address) => `https://${address}`).join()}`,
      ...files.map(([option]) => `--${option}=/${option}`),
      // Nobody can verify the certificate of --auto-tls.
      `--insecure-skip-tls-verify=${!('cert-file' in machine.flags)}`,
      // Some releases log the reason only with this.
      '--debug',
      ...['get', 'health', '--consistency=s', '--keys-only'],
    ];
    const command: ToolCommand = {name: '--binary: the check of TLS', release, tools: ['etcdctl'], api: '3', args};
    const ended = port.binaries.tools.asClient(command, {
      files: new Map(files.map(([option, bytes]) => [`/${option}`, bytes])),
      variables: {GODEBUG: goDebugOf(machine.config)},
    });
    await time.until(() => ended.ready(), ENDS_WITHIN_US);
    for (const address of addresses) port.network.alias(address, undefined);
    const {result, output} = ended.ready() ? ended.take() : {result: 'it does not end', output: ''};
    if (result instanceof Error) throw result;
    // An error of the server, such as a missing login, has come through TLS as well.
    if (result !== undefined && !result.includes('etcdserver: '))
      throw new UpgradeFailed(finding('tls-listener-fails', {member, release, error: tlsErrorIn(output) ?? result}));
    count++;
  }
  return count;
}
