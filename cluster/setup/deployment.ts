// cluster/setup/deployment.ts: lets binaries on the virtual clock start as the members of a real deployment do, each
// with its own settings and files.
import type {FileImage} from '../../base/env/file-image.ts';
import type {HostNames} from '../../sim/host-names.ts';

/** What a process is started with. */
export interface Launch {
  readonly args: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** By absolute path. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

export interface MemberStart {
  readonly machine: string;
  readonly peerUrl: string;
  readonly release: string;
  /** The command line that it would get without a deployment. */
  readonly flags: Readonly<Record<string, string>>;
  readonly names: HostNames;
}

export interface Deployment {
  readonly hasPeerTls: boolean;
  /** What our clients send to the member with this database, in each call that has no other token. */
  readonly tokenFor: ((database: FileImage | undefined) => string) | undefined;
  launchOf(start: MemberStart): Launch;
  /** Receives what the members print. */
  printed(machine: string, text: string): void;
}
