// cluster/clients/intermediary/command-line.ts: how each intermediary is started.
import type {IntermediaryName, Through} from '../../../history/through.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import {argumentsOf} from '../../engines/binary/real-flags.ts';
import type {GuestCommand} from '../../port.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';

const OWN_FLAGS: Readonly<Record<IntermediaryName, Readonly<Record<string, string>>>> = {
  clientv3: {},
  // The proxy checks its own health at this address. That of 3.6.18 exits if nothing answers there.
  'grpc-proxy': {'advertise-client-url': `127.0.0.1:${CLIENT_PORT}`},
  // By default, a member that has once refused a connection gets none for a minute, which is longer than most runs.
  gateway: {'retry-delay': '200ms'},
};

/** Without pings, grpc-proxy keeps its watches on a member that has lost power until TCP gives up. */
const PINGS = {'dial-keepalive-time': '10s', 'dial-keepalive-timeout': '2s'};
const FIRST_WITH_PINGS = '3.5.13';

const REDIAL_NS = 30_000_000;
/** As in the driver: by default, gRPC waits a second or more before it dials again, and would miss most of a short run. */
const QUICK_REDIAL = {'backoff.DefaultConfig.BaseDelay': REDIAL_NS, 'backoff.DefaultExponential.BaseDelay': REDIAL_NS};

export function commandOf(
  {program, flags}: Through,
  members: readonly string[],
  release: string,
): Pick<GuestCommand, 'program' | 'args' | 'integers'> {
  const args = argumentsOf({
    endpoints: members.map(clientAddress).join(),
    'listen-addr': `0.0.0.0:${CLIENT_PORT}`,
    ...OWN_FLAGS[program],
    ...(program === 'grpc-proxy' && isSince(release, FIRST_WITH_PINGS) && PINGS),
    ...flags,
  });
  return program === 'clientv3'
    ? {program: 'driver', args}
    : {program: 'etcd', args: [program, 'start', ...args], integers: QUICK_REDIAL};
}
