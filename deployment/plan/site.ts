// deployment/plan/site.ts: how the user's members are run and reached, as far as the inputs show it. The commands of a plan are written for it.
import type {MemberConfig, Runner} from '../config/member-config.ts';
import type {RestartProblem} from '../config/restart-problems.ts';
import type {ClusterState} from '../examination/states/state.ts';

/** What starts and stops a member. */
export type Manager =
  /** `engine`: the unit runs a container with it. `tagVariable`: its wrapper takes the release from that variable. */
  | {
      readonly kind: 'systemd';
      readonly unit: string;
      readonly engine?: string | undefined;
      readonly tagVariable?: string | undefined;
    }
  | {readonly kind: 'static-pod'; readonly manifest: string}
  /** Without `file`, its place on the members' machines is not known. */
  | {readonly kind: 'compose'; readonly file: string | undefined; readonly services: readonly string[]}
  | Exclude<Runner, {readonly kind: 'compose'}>;

/** Files for etcdctl. Undefined: the server needs it, but no input names it. */
export interface ClientTls {
  readonly ca: string | undefined;
  /** Absent: the server requires no certificate. */
  readonly client?: {readonly cert: string | undefined; readonly key: string | undefined};
}

/** A change of the release that has begun. `members`: those that still need a turn, to finish it or to undo it. */
export interface HalfWay {
  readonly way: 'on' | 'back';
  readonly members: readonly string[];
}

export interface Site {
  readonly manager: Manager;
  readonly members: readonly {readonly name: string; readonly clientUrl: string | undefined}[];
  /** With --listen-client-http-urls, the client URLs serve only gRPC. */
  readonly hasHttpUrls?: boolean;
  /** Undefined here and below: no input shows it. */
  readonly tls?: ClientTls | 'none' | undefined;
  readonly hasAuth?: boolean | undefined;
  /** The folders: only if they are the same on every machine. */
  readonly dataDir?: string | undefined;
  /** Absent: the log is in the data directory. */
  readonly wal?: {readonly dir: string | undefined};
  readonly configs: readonly MemberConfig[];
  /** A sentence, if the steps are not those of the requested route. */
  readonly routeNote?: string | undefined;
  readonly halfWay?: HalfWay | undefined;
  /** What the operator must end before the first step. */
  readonly states?: readonly Pick<ClusterState, 'what' | 'advice'>[] | undefined;
  /** The advice of each says what is wrong. */
  readonly restartProblems?: readonly Pick<RestartProblem, 'advice'>[] | undefined;
}

export const UNKNOWN_SITE: Site = {manager: {kind: 'systemd', unit: 'etcd'}, members: [], configs: []};
