// cluster/members/transcript.ts: all that a run has asked of its members: each start with its flags, and each call as it
// was sent. A record lacks much of that: passwords, tokens, requests that were rejected, and the member of each call.
// Guarantee: a run is the same with and without a transcript.

import type {ClientPayload} from '../../server-core/api/payloads.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {StartSpec} from '../port.ts';
import type {PayloadTap} from '../wire/wire-network.ts';

export interface TimedMessage {
  readonly atUs: number;
  readonly message: object;
}

/** One attempt of a call, or one stream. */
export interface TranscribedCall {
  /** The machine of the client. */
  readonly host: string;
  readonly member: string;
  readonly method: Method;
  readonly token: string | undefined;
  readonly requiresLeader: boolean;
  readonly requests: TimedMessage[];
  readonly responses: TimedMessage[];
  /** When the client gave it up. */
  cancelledUs: number | undefined;
}

export interface TranscribedStart {
  readonly atUs: number;
  readonly member: string;
  readonly spec: StartSpec;
}

export class Transcript {
  readonly calls: TranscribedCall[] = [];
  readonly starts: TranscribedStart[] = [];

  /** Listens to one connection of a client, and passes everything on to `other`. */
  tap(host: string, member: string, nowUs: () => number, other?: PayloadTap): PayloadTap {
    const open = new Map<number, TranscribedCall>();
    const callOf = (payload: ClientPayload) => ('id' in payload ? open.get(payload.id) : undefined);
    return {
      sent: (payload) => {
        other?.sent(payload);
        if (payload.kind === 'call' || payload.kind === 'open') {
          const {id, method, metadata: {token, requiresLeader = false} = {}} = payload;
          const call = {
            host,
            member,
            method,
            token,
            requiresLeader,
            requests: [],
            responses: [],
            cancelledUs: undefined,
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
      },
    };
  }
}
