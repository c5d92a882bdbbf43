// cluster/engines/real/private-site.ts: real members on copies of data directories, which contain the addresses of other
// machines. It is only for a network namespace in which those addresses are local (namespace.ts).
import type {StartSpec} from '../../port.ts';

export interface PrivateSite {
  /** It contains the data directories, under the names of their machines. */
  readonly folder: string;
  /** What our clients send with each call to this machine. */
  tokenFor(machine: string): string | undefined;
  /** How much longer than usual a member may take to start or stop, because its database is large. */
  readonly patienceUs: number;
  /** `local`: the URL that the machine would have elsewhere. */
  peerUrlOf(machine: string, local: string): string;
  /** They replace the flags of the start, and the URLs that the cluster would give. */
  flagsOf(machine: string, peerUrl: string, spec: StartSpec): Readonly<Record<string, string>>;
}
