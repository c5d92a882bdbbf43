// explain/script/script.ts: a run as actions that follow each other, which people can repeat without etcdsim.
// What a cluster chooses, such as the id of a lease, is a variable.

import {canChange} from '../../base/rpcs.ts';
import type {RawConnection} from '../../cluster/control/members/transcript.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import type {RuleName} from '../../history/findings/rules.ts';
import type {Through} from '../../history/through.ts';
import type {Attempt} from '../../history/tls/attempt.ts';
import type {Authority, Certificate} from '../../history/tls/certificate.ts';

/**
 * It stands in a request in place of a value. `url` is the peer URL of a member, or of a machine without one. All others
 * get their values from an action.
 */
export type Variable = {readonly $: 'lease' | 'member' | 'token' | 'key' | 'revision' | 'url'; readonly name: string};

/** `path`: where the response has the value. */
export interface Binding {
  readonly variable: Variable;
  readonly path: readonly string[];
}

export interface Request {
  readonly member: string;
  /** Through the Go client: the member for a method that takes an endpoint. Default: the first. */
  readonly meant?: string | undefined;
  /** Such as `KV/Put`. */
  readonly rpc: string;
  /** With the names of etcd's .proto files, and without fields that have their default. */
  readonly request: Fields;
  readonly token?: Variable | string | undefined;
  readonly requiresLeader?: boolean | undefined;
}

/** A text with variables in it. There, ids are decimal and keys are in base64, as the JSON gateway has them. */
export type Template = readonly (string | Variable)[];

export interface Page {
  readonly member: string;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, Template>>;
  readonly body: Template;
  /** Absent: it is no path of the JSON gateway. */
  readonly gatewayRpc?: string | undefined;
}

/** Two members. */
export type Link = readonly [string, string];

export interface LeftFile {
  /** In the data directory. */
  readonly path: string;
  readonly size: number;
  /** Without the zeros at its end, compressed with gzip, and in base64. */
  readonly packed: string;
}

/** What a file of TLS has. Each test makes new keys. */
export type TlsFile = {readonly path: string} & (
  | {readonly certificate: Certificate; readonly keyPath: string}
  | {readonly trusted: readonly Authority[]}
  | {readonly issuer: Authority; readonly revoked: readonly number[]}
);

export interface Start {
  readonly member: string;
  readonly spec: StartSpec;
}

export type Action = {
  /** It was not in the run, and only looks for a wrong state. */
  readonly isProbe?: true;
  /** In the script for a plan: when the run has begun and ended it. */
  readonly span?: {readonly beginUs: number; readonly endUs: number};
} & (
  | {readonly do: 'start'; readonly starts: readonly Start[]}
  /** Afterwards, PROXY can stand in the place of a member. */
  | {readonly do: 'start-proxy'; readonly through: Through; readonly members: readonly string[]}
  | {readonly do: 'stop'; readonly member: string; readonly signal: 'SIGKILL' | 'SIGTERM'}
  | {readonly do: 'signal'; readonly member: string; readonly signal: 'SIGSTOP' | 'SIGCONT'}
  /** From now on, these links carry nothing, and all others work. */
  | {readonly do: 'cut'; readonly links: readonly Link[]}
  /** The proxy or client loses its connections to the members, and gets no new ones for so long. */
  | {readonly do: 'isolate'; readonly isOn: boolean}
  | {readonly do: 'identify'; readonly member: string; readonly variable: Variable}
  /** The member becomes the leader, as it was in the run. */
  | {readonly do: 'lead'; readonly member: string; readonly among: readonly string[]}
  | {readonly do: 'sleep'; readonly us: number}
  /** Waits until the member has a leader and has caught up. */
  | {readonly do: 'await'; readonly member: string}
  /** `revision`: in the header of its response in the run; absent: it has not succeeded there. `timeoutUs`: after that, its client gave up. */
  | ({
      readonly do: 'call';
      readonly binds?: Binding | undefined;
      readonly revision?: number | undefined;
      readonly timeoutUs?: number | undefined;
    } & Request)
  /** So many at once, with any results. `counted`: the field that is one higher in each. */
  | ({
      readonly do: 'burst';
      readonly count: number;
      readonly counted?: string;
      /** For LOSS_US, the Go client receives nothing from the members. Then its connections break. */
      readonly losesResponse?: true;
      readonly timeoutUs: number | undefined;
    } & Request)
  | ({readonly do: 'http'; readonly binds?: Binding | undefined} & Page)
  | ({readonly do: 'connect'} & RawConnection)
  /** A message on a stream of watches, which is opened if necessary. `count`: so many of it, with no wait between them. */
  | ({readonly do: 'watch'; readonly stream: number; readonly count?: number} & Request)
  /** Waits for EVENTS_US, and looks at all that the stream has delivered. `hasHeaders`: also at the revision of each creation. */
  | {readonly do: 'events'; readonly stream: number; readonly hasHeaders?: true}
  | {readonly do: 'close'; readonly stream: number}
  | {readonly do: 'is-running'; readonly member: string}
  /** The Go client gets some time, and must then have kept this promise. `detail`: which breach counts. */
  | {readonly do: 'promise'; readonly rule: RuleName; readonly detail?: string | undefined}
  /** The only member gets these files, and these flags at its start. Both have the paths and ports of the run. */
  | {
      readonly do: 'secure';
      readonly member: string;
      readonly flags: Readonly<Record<string, string>>;
      readonly files: readonly TlsFile[];
    }
  /** `wallMs`: when the run has made it. `isBesideSilent`: another connection to that listener sends nothing. */
  | {
      readonly do: 'attempt';
      readonly attempt: Attempt;
      readonly wallMs: number;
      readonly demand: 'an answer' | 'no answer' | 'data' | 'no data' | 'no such path';
      readonly isBesideSilent: boolean;
    }
  /** The member gets the files that the run has left. They name simulated peers, which it must not dial. */
  | {readonly do: 'unpack'; readonly member: string; readonly files: readonly LeftFile[]}
  /** For a race: several clients send it over and over, until the script ends. */
  | ({readonly do: 'load'} & Request)
  /** For a race: several clients make this read, or watch its key, over and over, and each result must have that. */
  | ({readonly do: 'judge'; readonly judge: 'previous pair' | 'every event' | 'one revision'} & Request)
  /** For a race: all later actions are done so many times. */
  | {readonly do: 'rounds'; readonly count: number}
  /** For a race: no log has a crash with these words. */
  | {readonly do: 'no-crash'; readonly sign: string}
);

export type ActionOf<Kind extends Action['do']> = Extract<Action, {readonly do: Kind}>;

export const PROXY = 'proxy';

/** The limit for a call, and that for a start or for what is repeated. */
export const CALL_US = 5_000_000;
export const PATIENCE_US = 15_000_000;
export const EVENTS_US = 1_000_000;
/** A stream with more watches has the lines of only one of those that have received the same. */
export const LISTED_WATCHES_MAX = 50;
export const LOSS_US = 500_000;

export const variableOf = (value: Plain | undefined): Variable | undefined =>
  fieldsOf(value)?.['$'] === undefined ? undefined : (value as Variable);

export function variablesIn(value: Plain | undefined): Variable[] {
  if (typeof value !== 'object' || value === null) return [];
  const variable = variableOf(value);
  return variable === undefined ? Object.values(value).flatMap(variablesIn) : [variable];
}

/** It is sent until it succeeds, because etcd rejects a change of members for a while after each start. */
export const isRepeated = ({rpc, revision}: ActionOf<'call'>): boolean =>
  revision !== undefined && canChange(rpc, 'members');

/** The start of etcd's Go client, if the requests go through it. */
export const clientIn = (actions: readonly Action[]): ActionOf<'start-proxy'> | undefined =>
  actions.filter((action) => action.do === 'start-proxy').find(({through}) => through.program === 'clientv3');

export const idOf = (member: string): Variable => ({$: 'member', name: `${member}ID`});

export const rpcOf = (action: Action): string | undefined =>
  action.do === 'http' ? action.gatewayRpc : 'rpc' in action ? action.rpc : undefined;

export function variablesUsedBy(action: Action): Variable[] {
  if (action.do === 'lead') return [idOf(action.member)];
  if (action.do === 'http') return variablesIn([action.headers, action.body]);
  return 'rpc' in action ? variablesIn([action.request, action.token ?? null]) : [];
}

/** `m1.moved` is another address of m1. */
export const MOVED = '.moved';
const PEER_URL = /^https?:\/\/([\w.]+):2380$/;

export const peerUrlNamed = (name: string): string => `http://${name}:2380`;
export const nameInPeerUrl = (url: string): string | undefined => PEER_URL.exec(url)?.[1];
