// cluster/control/faults/replica-faults.ts: the user's Go programs as targets of the faults that members can have too.
import {must} from '../../../base/assert.ts';
import type {ClusterPort} from '../../port.ts';
import type {ReplicaTarget} from './fault-schema.ts';
import type {FaultedMembers} from './faulted-members.ts';

type Place = Pick<ClusterPort, 'machines'>;

export const hostsOf = ({machines}: Place): string[] => [...(machines?.clients.program?.replicas?.hosts ?? [])];

export const replicasAmong = (targets: readonly string[], port: Place): string[] =>
  hostsOf(port).filter((name) => targets.includes(name));

/** Undefined: there is none now. */
export const replicaFor = (target: ReplicaTarget, port: Place): string | undefined =>
  target.who === 'replica' ? hostsOf(port)[target.number - 1] : port.machines?.clients.rules.locks.holder?.name;

/** The members and these replicas, for one fault. */
export function withReplicas(members: FaultedMembers, replicas: readonly string[], port: Place): FaultedMembers {
  const activity = must(port.machines, 'only the simulation has programs').clients;
  const programs = must(activity.program?.replicas, 'a replica has a program');
  const isReplica = (name: string): boolean => replicas.includes(name);
  // A program that exits because of its disk is restarted like any other, or has failed.
  const nothing = (): void => undefined;
  return {
    names: [...new Set([...members.names, ...replicas])],
    takeDown: (name, how) => (isReplica(name) ? programs : members).takeDown(name, how),
    pause: (name) => (isReplica(name) ? activity : members).pause(name),
    keepDown: (name) => (isReplica(name) ? nothing : members.keepDown(name)),
    bringBack: (name) => (isReplica(name) ? nothing : members.bringBack(name)),
  };
}
