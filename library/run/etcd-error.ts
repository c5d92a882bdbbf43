// library/run/etcd-error.ts: how a rejected call reaches a case.

/** A call that etcd rejected, or that got no answer. `message` is etcd's own text. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  /** gRPC's name: 'FailedPrecondition', 'Unavailable', … */
  readonly code: string;
  /** 'unknown': the call may have taken effect, or may still do so. */
  readonly effect: 'none' | 'unknown';
  constructor(code: string, message: string, effect: 'none' | 'unknown') {
    super(message);
    this.code = code;
    this.effect = effect;
  }
}
