// cluster/intermediary/command-line.ts: how each intermediary is started.
import type {IntermediaryName, Through} from '../../history/through.ts';
import {argumentsOf} from '../binary/real-flags.ts';
import {clientAddress} from '../etcdctl/commands.ts';
import {CLIENT_PORT} from '../members/member-program.ts';
import type {GuestCommand} from '../port.ts';

const OWN_FLAGS: Readonly<Record<IntermediaryName, Readonly<Record<string, string>>>> = {
  clientv3: {},
  'grpc-proxy': {},
  // By default, a member that has once refused a connection gets none for a minute, which is longer than most runs.
  gateway: {'retry-delay': '200ms'},
};

export function commandOf(
  {program, flags}: Through,
  members: readonly string[],
): Pick<GuestCommand, 'program' | 'args'> {
  const args = argumentsOf({
    endpoints: members.map(clientAddress).join(),
    'listen-addr': `0.0.0.0:${CLIENT_PORT}`,
    ...OWN_FLAGS[program],
    ...flags,
  });
  return program === 'clientv3' ? {program: 'driver', args} : {program: 'etcd', args: [program, 'start', ...args]};
}
