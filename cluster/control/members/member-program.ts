// cluster/control/members/member-program.ts: the border between the machines of a simulated cluster and the program that runs
// on them as etcd.
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import type {World} from '../../../sim/world.ts';
import type {ClusterPort, MemberEnd, StartSpec} from '../../port.ts';

/** The data directory on the disk of every simulated member. */
export const DATA_DIR = '/etcd';
/** Every member listens on these ports of its own machine, whatever its URLs are. */
/** Where a server that is no member can have a second listener for gRPC. */
export const SECOND_CLIENT_PORT = 2479;
export const PEER_PORT = 2380;
export const CLIENT_PORT = 2379;

/** What a program gets from the cluster in which it runs. */
export interface ProgramPlace
  extends Pick<ClusterPort, 'recorder' | 'watches' | 'historyOf' | 'files' | 'nowUs' | 'at' | 'urls'> {
  readonly sim: World;
  /** The present moment, for findings. */
  place(): {readonly atUs: number; readonly atEvent: number};
  /** The client URLs that a member advertises unless its flags name others. */
  clientUrls(member: string): readonly string[];
}

/** etcd and its offline tools, for all members of one cluster. */
export interface MemberProgram extends Pick<ClusterPort, 'versionOf' | 'restore' | 'migrate' | 'backup'> {
  /** A member was named for the first time, and has got this machine. */
  add(machine: Machine): void;
  /** Starts etcd on the member's machine, where no process may be running. */
  start(member: string, spec: StartSpec): void;
  /** SIGTERM. */
  terminate(member: string): void;
  /** Does etcd run there, and does it answer clients? */
  isServing(member: string): boolean;
  /** A process on the member's machine has ended. Returns why, or undefined if it was an offline tool. */
  ended(member: string, end: ProcessEnd): MemberEnd | undefined;
  /** The member's data directory was removed. */
  emptied(member: string): void;
}
