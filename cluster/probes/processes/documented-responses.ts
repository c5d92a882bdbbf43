// cluster/probes/processes/documented-responses.ts: gives each response of a member to the check of its fields, and
// notices a code that stops the retries of clientv3, although the same request succeeds later.

import {fromBytes} from '../../../base/byte-string.ts';
import {retryOf, rpcNameOf} from '../../../base/rpcs.ts';
import {brokenFields} from '../../../checkers/processes/documented-fields.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ClusterPort} from '../../port.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import {isWithoutAnswer} from './unanswered.ts';

type Call = Extract<ClientPayload, {readonly kind: 'call' | 'open'}>;

/** No call is repeated when its own time is over, or after a failure of the disk. */
const IS_FINAL = /context (?:deadline exceeded|canceled)|input\/output error|no space left/;

/** A retry sends the same request with the same credentials. A stream has no request when it is opened. */
function attemptOf(call: Call): string {
  const request = call.kind === 'call' ? RPCS[call.method].request.encode(call.request) : new Uint8Array(0);
  return `${call.method} ${call.metadata?.token} ${fromBytes(request)}`;
}

export class DocumentedResponses {
  private readonly port: Pick<ClusterPort, 'recorder' | 'place'>;
  /** By attempt. A later success of the same one shows that a retry would have helped. */
  private readonly unknown = new Map<string, Finding[]>();

  constructor(port: DocumentedResponses['port']) {
    this.port = port;
  }

  /** For a new connection to the member. */
  tapOf(member: string): PayloadTap {
    const calls = new Map<number, Call>();
    return {
      sent: (payload) => {
        if (payload.kind === 'call' || payload.kind === 'open') calls.set(payload.id, payload);
      },
      received: (payload) => {
        const call = 'id' in payload ? calls.get(payload.id) : undefined;
        if (call === undefined) return;
        if (payload.kind === 'reply' || payload.kind === 'failure' || payload.kind === 'end') calls.delete(call.id);
        this.judge(member, call, payload);
      },
    };
  }

  private judge(member: string, call: Call, payload: ClientPayload): void {
    const {port, unknown} = this;
    const method = rpcNameOf(call.method);
    const isRepeated = retryOf(method) === 'repeated';
    if (payload.kind === 'reply' || payload.kind === 'message') {
      const isOfStream = payload.kind === 'message';
      const broken = brokenFields(member, method, isOfStream ? payload.message : payload.response, isOfStream);
      for (const found of broken) port.recorder.report({...found, ...port.place()});
      if (unknown.size > 0 && isRepeated) this.succeeded(attemptOf(call));
    }
    const error = payload.kind === 'failure' || payload.kind === 'end' ? payload.error : undefined;
    if (error?.code !== 'Unknown' || !isRepeated || IS_FINAL.test(error.message)) return;
    // A refusal ends when somebody changes the permissions or the data, and no retry does that.
    if (!isWithoutAnswer(error)) return;
    const found = finding('code-stops-retries', {member, method, error: error.message, ...port.place()});
    const attempt = attemptOf(call);
    unknown.set(attempt, [...(unknown.get(attempt) ?? []), found]);
  }

  private succeeded(attempt: string): void {
    for (const found of this.unknown.get(attempt) ?? []) this.port.recorder.report(found);
    this.unknown.delete(attempt);
  }
}
