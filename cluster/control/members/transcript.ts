// cluster/control/members/transcript.ts: all that a run has asked of its members: each start with its flags, and each call as it
// was sent. A record lacks much of that: passwords, tokens, requests that were rejected, and the member of each call.
// Guarantee: a run is the same with and without a transcript.

import type {Fiber} from '../../../base/env/fiber.ts';
import {isIntermediary} from '../../../history/through.ts';
import type {Attempt, Moment} from '../../../history/tls/attempt.ts';
import type {ClientPayload, HttpPart} from '../../../server-core/api/payloads.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {DataDirectory, StartSpec} from '../../port.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import type {AuditCall, AuditParts} from '../../setup/steps/audit-settings.ts';

export interface TimedMessage {
  readonly atUs: number;
  readonly message: object;
}

/** `aside`: etcdsim only looks at the cluster, waits for it, or executes a step. */
export type Purpose = 'test' | 'aside';

/** The machine that examines the processes after the history has ended. Its calls are in no transcript. */
export const EXAMINER = 'examiner';

const HOSTS_ASIDE: readonly string[] = ['status', 'end', 'end-of-run', 'final-read', 'operator', 'tools', 'faults'];

/** A stream of the gateway can be endless. */
const REST_LENGTH_MAX = 10_000;

interface Exchange {
  /** The machine of the client. */
  readonly host: string;
  /** With `through`, it is only the one that the caller has meant. */
  readonly member: string;
  /** The client or proxy of etcd that has got it. What that sends to the members is not transcribed. */
  readonly through?: string;
  readonly purpose: Purpose;
}

/** A request of HTTP on the client port. */
export interface TranscribedPage extends Exchange {
  readonly atUs: number;
  readonly request: Extract<ClientPayload, {kind: 'http'}>;
  response: {readonly atUs: number; readonly status: number; readonly body: string} | undefined;
  /** What has followed the first part of the response's body. */
  rest?: string;
}

/** One attempt of a call, or one stream. */
export interface TranscribedCall extends Exchange {
  readonly method: Method;
  readonly token: string | undefined;
  readonly requiresLeader: boolean;
  readonly requests: TimedMessage[];
  readonly responses: TimedMessage[];
  /** When the client gave it up. */
  cancelledUs: number | undefined;
  /** The error with which the member has ended it. */
  failure: {readonly atUs: number; readonly message: string} | undefined;
}

export type TranscribedExchange = TranscribedCall | TranscribedPage;

export interface TranscribedStart {
  readonly atUs: number;
  readonly member: string;
  readonly spec: StartSpec;
}

/** A request of a caller of TLS that has led to a finding, with the member's time and its CRL. */
export interface FailedAttempt extends Moment {
  /** Of the finding. */
  readonly message: string;
  readonly attempt: Attempt;
  /** It may have waited for another connection, which sends nothing. */
  readonly isBesideSilent: boolean;
}

/** A connection without TLS that sends plain bytes. They can have `{cluster}`, `{member}` and `{version}`. */
export interface RawConnection {
  readonly member: string;
  readonly listener: 'client' | 'peer';
  readonly sends: readonly (string | {readonly text: string; readonly count: number})[];
  readonly then: 'read' | 'ignore' | 'close' | 'reset';
}

export class Transcript {
  readonly calls: TranscribedCall[] = [];
  readonly pages: TranscribedPage[] = [];
  readonly starts: TranscribedStart[] = [];
  readonly connections: (RawConnection & {readonly atUs: number})[] = [];
  readonly attempts: FailedAttempt[] = [];
  /** The index of a start. `files` then gets the data directory on which that member has started, by path. */
  keepsFilesOf: number | undefined;
  readonly files = new Map<string, Uint8Array>();
  /** What the run has done that is neither a request nor in its timeline. */
  readonly remarks: {readonly atUs: number; readonly text: string}[] = [];
  /** The parts of each audit that has begun. */
  readonly audits: AuditParts[] = [];
  /** The call whose result an audit has found wrong, if the audit knows it. */
  failedInAudit: TranscribedExchange | undefined;
  /** The calls of audits that a plan can change, and the name of the one whose result was wrong. */
  readonly auditCalls: AuditCall[] = [];
  failedAuditCall: string | undefined;
  private readonly purposes = new Map<string, Purpose>(HOSTS_ASIDE.map((host) => [host, 'aside']));

  started(start: TranscribedStart, directory: DataDirectory): void {
    if (this.starts.push(start) - 1 !== this.keepsFilesOf) return;
    for (const path of directory.list(start.member))
      this.files.set(path, directory.read(start.member, path)?.slice() ?? new Uint8Array());
  }

  newAudit(): AuditParts {
    const parts = {};
    this.audits.push(parts);
    return parts;
  }

  /** All that the machine sends while the fiber runs has this purpose. */
  *during<T>(host: string, purpose: Purpose, fiber: Fiber<T>): Fiber<T> {
    const before = this.purposeOf(host);
    this.purposes.set(host, purpose);
    try {
      return yield* fiber;
    } finally {
      this.purposes.set(host, before);
    }
  }

  private purposeOf(host: string): Purpose {
    return this.purposes.get(host) ?? 'test';
  }

  /** Listens to one connection of a client, and passes everything on to `other`. `server`: m1, or m1.grpc-proxy. */
  tap(host: string, server: string, nowUs: () => number, other?: PayloadTap): PayloadTap {
    const [meant = '', through] = server.split('.');
    const to = isIntermediary(through) ? {member: meant, through} : {member: server};
    const open = new Map<number, TranscribedCall>();
    const pages = new Map<number, TranscribedPage>();
    const callOf = (payload: ClientPayload) => ('id' in payload ? open.get(payload.id) : undefined);
    return {
      sent: (payload) => {
        other?.sent(payload);
        const exchange = {host, ...to, purpose: this.purposeOf(host)};
        if (payload.kind === 'http' && payload.isPing !== true) {
          const page = {...exchange, atUs: nowUs(), request: payload, response: undefined};
          pages.set(payload.id, page);
          this.pages.push(page);
        }
        if (payload.kind === 'call' || payload.kind === 'open') {
          const {id, method, metadata: {token, requiresLeader = false} = {}} = payload;
          const call = {
            ...exchange,
            method,
            token,
            requiresLeader,
            requests: [],
            responses: [],
            cancelledUs: undefined,
            failure: undefined,
          };
          open.set(id, call);
          this.calls.push(call);
        }
        const call = callOf(payload);
        if (payload.kind === 'call') call?.requests.push({atUs: nowUs(), message: payload.request});
        if (payload.kind === 'message') call?.requests.push({atUs: nowUs(), message: payload.message});
        if (payload.kind === 'cancel' && call !== undefined) call.cancelledUs = nowUs();
      },
      received: (payload) => {
        other?.received(payload);
        if (payload.kind === 'reply') callOf(payload)?.responses.push({atUs: nowUs(), message: payload.response});
        if (payload.kind === 'message') callOf(payload)?.responses.push({atUs: nowUs(), message: payload.message});
        const [call, page] = [callOf(payload), 'id' in payload ? pages.get(payload.id) : undefined];
        if ((payload.kind === 'failure' || payload.kind === 'end') && payload.error !== undefined && call !== undefined)
          call.failure = {atUs: nowUs(), message: payload.error.message};
        if (payload.kind === 'http-reply' && page !== undefined)
          page.response = {atUs: nowUs(), status: payload.status, body: payload.body};
        if (payload.kind === 'message' && page !== undefined && (page.rest?.length ?? 0) < REST_LENGTH_MAX)
          page.rest = `${page.rest ?? ''}${(payload.message as HttpPart).body}`;
      },
    };
  }
}
