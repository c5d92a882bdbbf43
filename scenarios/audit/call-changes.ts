// scenarios/audit/call-changes.ts: what a shrunk plan changes in single calls of an audit. The audit does not know of it, and
// judges as before. So such a plan says something only if it passes on a correct etcd, which the shrinker asks the model.

import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {AuditCall, CallChange} from '../../cluster/setup/steps/audit-settings.ts';
import type {StepOf} from '../../cluster/setup/steps/steps.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {Parts} from './parts.ts';

/** The audit has made and judged the last call that its step wants. */
export class AuditEnded extends Error {}

/** A call that is about to be made. */
export interface ChangedCall extends CallChange {
  readonly name: string;
  /** Those that remain. */
  readonly fields: object;
}

export const withoutNames = <T extends object>(all: T, names: readonly string[] = []): T =>
  names.length === 0 ? all : (Object.fromEntries(Object.entries(all).filter(([name]) => !names.includes(name))) as T);

export class CallChanges {
  private readonly parts: Parts;
  private readonly step: Pick<StepOf<'audit'>, 'calls' | 'lastCall'>;
  private readonly transcript: Transcript | undefined;
  private hasEnded = false;

  constructor(parts: Parts, step: CallChanges['step'], transcript: Transcript | undefined) {
    this.parts = parts;
    this.step = step;
    this.transcript = transcript;
  }

  /** Throws AuditEnded. */
  next(method: Method, fields: object): ChangedCall {
    if (this.hasEnded) throw new AuditEnded();
    const name = this.parts.nameOfNext(method.slice(method.lastIndexOf('/') + 1));
    this.hasEnded = name === this.step.lastCall;
    const change = this.step.calls?.[name];
    return {...change, name, fields: withoutNames(fields, change?.without)};
  }

  /** Tells the transcript how the call is sent. */
  note({name, fields}: ChangedCall, method: Method, how: Pick<AuditCall, 'member' | 'gateway'>): void {
    if (this.transcript === undefined) return;
    const defaults: Readonly<Record<string, unknown>> = {...RPCS[method].request.make({})};
    const set = Object.entries(fields).filter(
      ([key, value]) => JSON.stringify(value) !== JSON.stringify(defaults[key]),
    );
    this.transcript.auditCalls.push({
      name,
      isStream: RPCS[method].kind !== 'unary',
      fields: set.map(([key]) => key),
      ...how,
    });
  }
}
