// cluster/setup/steps/audit-settings.ts: the parts of the API that have an audit, and the settings of a cluster that decide what is right.

import {SECOND_US} from '../../../base/time-units.ts';

/** They need the gateway, the status and the client of 3.4. */
const LATER_PARTS = ['http', 'locks', 'maintenance', 'clients'] as const;
export const AUDIT_PARTS = ['keys', 'watches', 'leases', 'users', 'members', ...LATER_PARTS] as const;
export type AuditPart = (typeof AUDIT_PARTS)[number];

/** A number, or the place of a text in a list together with that text. */
export type AuditDraw = number | [number, string];

/** What each part of an audit has drawn, by its path: `audit/round 2/requests/action 14`. */
export type AuditParts = Record<string, AuditDraw[]>;

/** Parts without a number are made whether they are listed or not. */
export const isOptionalPart = (path: string): boolean => / \d+$/.test(path);

export const CALL_ROUTES = ['grpc', '/v3'] as const;

/** How a shrunk plan changes one call of an audit. */
export interface CallChange {
  readonly isOmitted?: true | undefined;
  /** Fields and headers. */
  readonly without?: string[] | undefined;
  readonly member?: string | undefined;
  /** Both are for a call to the JSON gateway. */
  readonly tokenHeader?: string | undefined;
  readonly route?: (typeof CALL_ROUTES)[number] | undefined;
}

/** A call that a plan can change, as it was sent. */
export interface AuditCall {
  /** As in `audit/finish/users 1/Put 2`. */
  readonly name: string;
  readonly isStream: boolean;
  /** Those that are set. */
  readonly fields: readonly string[];
  readonly member: string;
  /** Absent: it went over gRPC. `headers`: besides that of its token. */
  readonly gateway?: {
    readonly prefix: string;
    readonly tokenHeader: string | undefined;
    readonly headers: readonly string[];
  };
}

/** An audit reads it from each member to wait until that one has caught up. */
export const AUDIT_SYNC_KEY = 'audit';

/** Older releases lack calls that audits use. */
export const FIRST_AUDITED = '3.3.0';

/** The oldest release that has an audit of the part. Keys have a small one before FIRST_AUDITED. */
export function firstAuditedOf(part: AuditPart): string {
  if (part === 'keys') return '3.0.0';
  return LATER_PARTS.some((later) => later === part) ? '3.4.0' : FIRST_AUDITED;
}

/** Flags of the members, with etcd's defaults. Times are in microseconds. */
export interface AuditSettings {
  readonly electionUs: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly maxLearners: number;
  readonly quotaBytes: number;
  /** --listen-metrics-urls is given. */
  readonly hasMetricsPort: boolean;
  /** --enable-v2, with which the client port has the /health of the v2 API. */
  readonly servesV2: boolean;
  /** A member requests the hashes of its peers before it serves. */
  readonly checksHashesAtStart: boolean;
  readonly progressIntervalUs: number;
  readonly signsTokens: boolean;
  /** A JWT that another program has signed with the key of the members. */
  readonly foreignToken: string | undefined;
  /** The file with which members sign JWTs, if it is one of etcdsim. */
  readonly signingKey: Uint8Array | undefined;
  readonly tokenTtlUs: number;
  /** Members store the remaining time of leases. */
  readonly hasCheckpoints: boolean;
  /** What links, disks and processors of a healthy cluster add at most to a time that etcd promises. */
  readonly delayUsMax: number;
  /** What most requests need at most: a few round trips and fsyncs, but no heartbeat. */
  readonly usualUsMax: number;
  /** Rules that need a longer wait are not tested: on real members, it takes real time. */
  readonly waitUsMax: number;
}

/** How long a member works on a request at most. etcd: ServerConfig.ReqTimeout. */
export const requestTimeoutUsOf = ({electionUs}: AuditSettings): number => 5 * SECOND_US + 2 * electionUs;
