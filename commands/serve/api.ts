// commands/serve/api.ts: the published types of serve(): a simulated cluster on real ports.
/// <reference lib="esnext.disposable" />
import type {CaseOptions, ClusterOptions, Finding, Verdict} from '../../library/api/case.ts';
import type {Cluster} from '../../library/api/cluster.ts';

/** Where real clients reach the members. */
export interface ListenOptions {
  /** The client port of m1; its peer port is the next one, then follow those of m2, and so on. Default, and 0: free ports. */
  readonly port?: number;
  /** The address to listen on. Default: 127.0.0.1. All who reach another address can use the cluster. */
  readonly host?: string;
}

/** The flags of etcd also name TLS files and listeners. */
export interface ServeOptions
  extends Omit<ClusterOptions, 'etcd'>,
    Pick<CaseOptions, 'accept'>,
    Pick<CaseOptions, 'binary'>,
    ListenOptions {
  /** The first state: a file of `etcdctl snapshot save`. */
  readonly snapshot?: string;
  /** The first state: the data directory of each member. They are only read. */
  readonly dataDirs?: readonly string[];
  /** A deliberate defect of all members, for example 'stale-read'. */
  readonly plant?: string;
  /** A mistake that the requests of a client show is a finding of the check `program`, and not a warning. */
  readonly failOnWarning?: boolean;
  /** Rules for those requests that are turned off, such as 'gap-before-watch'. */
  readonly ignoreWarnings?: readonly string[];
  /** The run gets a folder in this one. Default: a temporary folder, which stays only if the verdict is not `ok`. */
  readonly out?: string;
}

/** The URLs of a member, as its flags are now. */
export interface ServedUrls {
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** Only with the flag `listen-client-http-urls`. */
  readonly httpUrl?: string;
}

/** What happens while a cluster is served. `atUs`: virtual time, in microseconds. */
export type ServedEvent = {readonly atUs: number} & (
  | {readonly kind: 'leader'; readonly member: string}
  | {readonly kind: 'serving'; readonly member: string; readonly release: string}
  | {
      readonly kind: 'exit';
      readonly member: string;
      /** `panic`: it exited on its own, and `message` is the last line of its log. */
      readonly how: 'stop' | 'kill' | 'power-off' | 'panic';
      readonly message: string | undefined;
    }
  /** A port is in use, the journal cannot be written, the run is too long to be checked, or the machine is too slow. The cluster is still served. */
  | {readonly kind: 'warning'; readonly message: string}
  /** etcdsim itself has failed, and the cluster stands still. Call close(), which rejects if `isOfInput`: the reason is then an input or a limit of this computer. */
  | {readonly kind: 'failure'; readonly message: string; readonly isOfInput?: true}
);

/** A served run after its end. */
export interface ServedRun {
  readonly verdict: Verdict;
  readonly findings: readonly Finding[];
  /** Mistakes that the requests of clients show. They do not change the verdict. */
  readonly warnings: readonly Finding[];
  /** What the verdict does not cover, as in the record. */
  readonly leftOut: readonly {readonly kind: string; readonly name: string}[];
  /** A replay of the record has the same one. */
  readonly digest: string;
  /** How long the cluster was served, in microseconds of virtual time. */
  readonly virtualUs: number;
  /** How much virtual time has slipped because the machine was too slow, in microseconds. */
  readonly slippedUs: number;
  /** Number of operations on keys that were checked. */
  readonly operationCount: number;
  /** These operations, and the other calls and watches of clients. 0: nothing was tested. */
  readonly requestCount: number;
  /** The path of the run record. Undefined if it was not kept, or if `notes` say why there is none. */
  readonly record: string | undefined;
  /** The path of the journal, if it has more than the record. */
  readonly journal: string | undefined;
  /** What the user should know, in sentences. */
  readonly notes: readonly string[];
}

/** The cluster of a case, in real time and on real ports. */
export interface ServedCluster extends Cluster {
  /** The client URLs of the current members. */
  readonly endpoints: readonly string[];
  /** The path of the journal, which is written while the cluster is served. */
  readonly journal: string;
  /** The URLs of a member, also of one that was added. */
  urls(member: string): ServedUrls;
  /** Marks this moment in the record and on its pages. */
  mark(text: string): void;
  /** Your test has failed at this moment. The record gets a finding of the check `program`, and `explain` begins here. */
  fail(text: string): void;
  /** Calls `listener` for each event from now on. Returns what ends that. */
  onEvent(listener: (event: ServedEvent) => void): () => void;
  /** Closes the ports, ends all faults, checks everything that clients received, and writes the record. */
  close(): Promise<ServedRun>;
  /** For `await using`: close(). Throws CaseFailed if the verdict is not `ok`, unless close() was called before. */
  [Symbol.asyncDispose](): Promise<void>;
}
