// server-core/auth/simple-token.ts: tokens that members store: 16 letters, a dot, the index of the entry that created
// it (or one less).
// etcd: auth/simple_token.go. All members that apply the entry have the token, in memory only. A token expires if it
// was not used for its TTL. The real keeper checks once a second; here the same ticks are computed when a token is
// used, so no fiber runs: a token is invalid once a tick after its expiry has passed.
import type {ByteString} from '../../base/byte-string.ts';
import {NIL_POINTER, panic, panicUnless} from '../../base/env/program-panic.ts';
import type {AuthBehaviours} from './behaviours.ts';
import type {AuthEnv, AuthInfo} from './ports.ts';
import type {TokenOutcome, TokenProvider, TokenSeed} from './tokens.ts';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const PREFIX_LENGTH = 16;
const TTL_DEFAULT_US = 300_000_000;
const TICK_US = 1_000_000;
/** Expired tokens are removed after this number of new ones. */
const SWEEP_AFTER = 256;
const INDEX_UNSIGNED = /^\d{1,20}$/;
const INDEX_SIGNED = /^[+-]?\d{1,20}$/;
const UINT64_END = 18_446_744_073_709_551_615n;
const INT64_END = 9_223_372_036_854_775_807n;

export interface SimpleTokenOptions {
  /** --auth-token-ttl in microseconds; 0 or less: 300 s. */
  readonly ttlUs: number;
  readonly behaviours: Pick<AuthBehaviours, 'endsTokens' | 'exitsAtLoginAfterSnapshot' | 'readsTokenIndexUnsigned'>;
}

interface Holder {
  readonly username: ByteString;
  /** Monotonic. */
  endUs: number;
}

export class SimpleTokens implements TokenProvider {
  readonly kind = 'simple';
  private readonly env: AuthEnv;
  private readonly options: SimpleTokenOptions;
  private readonly holders = new Map<string, Holder>();
  /** When the keeper started, monotonic; undefined while auth is off, and then nothing is remembered. */
  private startedUs: number | undefined;
  private madeSinceSweep = 0;

  constructor(env: AuthEnv, options: SimpleTokenOptions) {
    this.env = env;
    this.options = {...options, ttlUs: options.ttlUs > 0 ? options.ttlUs : TTL_DEFAULT_US};
    if (!options.behaviours.endsTokens) this.enable();
  }

  enable(): void {
    this.startedUs ??= this.env.clock.monotonicUs();
  }

  disable(): void {
    if (!this.options.behaviours.endsTokens) return;
    this.startedUs = undefined;
    this.holders.clear();
  }

  invalidateUser(username: ByteString): void {
    if (this.startedUs === undefined) return;
    for (const [token, holder] of this.holders) if (holder.username === username) this.holders.delete(token);
  }

  drawPrefix(): string {
    let prefix = '';
    for (let i = 0; i < PREFIX_LENGTH; i++) prefix += LETTERS[this.env.random.below(LETTERS.length)];
    return prefix;
  }

  /**
   * While the provider is disabled the token is created but not stored, so it is rejected later: this causes issue
   * 13172.
   */
  assign(username: ByteString, _revision: number, {prefix, index}: TokenSeed): TokenOutcome {
    const token = `${prefix}.${index}`;
    if (this.startedUs !== undefined) {
      this.sweep();
      panicUnless(!this.holders.has(token), 'failed to assign already-used simple token to a user', {token});
      this.holders.set(token, {username, endUs: this.env.clock.monotonicUs() + this.options.ttlUs});
    } else if (this.options.behaviours.exitsAtLoginAfterSnapshot) panic(NIL_POINTER);
    return {kind: 'ok', token};
  }

  infoOf(token: string, revision: number): AuthInfo | undefined {
    if (this.awaitedIndex(token) === undefined) return undefined;
    const holder = this.holders.get(token);
    if (holder === undefined) return this.reportOtherIndex(token);
    const nowUs = this.env.clock.monotonicUs();
    if (this.isGone(holder, nowUs)) {
      this.holders.delete(token);
      return undefined;
    }
    holder.endUs = nowUs + this.options.ttlUs;
    return {username: holder.username, revision};
  }

  /** For observers: the tokens in memory, also expired ones that no request has used since. */
  held(): readonly Readonly<Holder>[] {
    return [...this.holders.values()];
  }

  /** For observers: does it remember the tokens that it creates? */
  get isEnabled(): boolean {
    return this.startedUs !== undefined;
  }

  ownerOf(token: string): ByteString | undefined {
    return this.holders.get(token)?.username;
  }

  /** A member of another release has given out the token with an index next to the one that it has here. */
  private reportOtherIndex(token: string): undefined {
    const [prefix, index] = token.split('.');
    const user = this.ownerOf(`${prefix}.${Number(index) + 1}`) ?? this.ownerOf(`${prefix}.${Number(index) - 1}`);
    if (user !== undefined) this.env.act?.('tokens-of-two-releases', {user});
  }

  awaitedIndex(token: string): number | undefined {
    const {readsTokenIndexUnsigned} = this.options.behaviours;
    const parts = token.split('.');
    const digits = parts[1];
    if (parts.length !== 2 || digits === undefined) return undefined;
    if (!(readsTokenIndexUnsigned ? INDEX_UNSIGNED : INDEX_SIGNED).test(digits)) return undefined;
    const index = BigInt(digits.replace('+', ''));
    if (readsTokenIndexUnsigned) return index > UINT64_END ? undefined : safeIndex(index);
    if (index > INT64_END || index < -INT64_END - 1n) return undefined;
    return index < 0n ? Number.MAX_SAFE_INTEGER : safeIndex(index);
  }

  /** Has a tick of the keeper come after the token's end? */
  private isGone(holder: Holder, nowUs: number): boolean {
    if (!this.options.behaviours.endsTokens) return false;
    const startedUs = this.startedUs ?? nowUs;
    const lastTickUs = startedUs + Math.floor((nowUs - startedUs) / TICK_US) * TICK_US;
    return lastTickUs > holder.endUs;
  }

  private sweep(): void {
    if (++this.madeSinceSweep < SWEEP_AFTER) return;
    this.madeSinceSweep = 0;
    const nowUs = this.env.clock.monotonicUs();
    for (const [token, holder] of this.holders) if (this.isGone(holder, nowUs)) this.holders.delete(token);
  }
}

/** An index beyond 2^53 is one that is never reached, as good as any other such. */
function safeIndex(index: bigint): number {
  return index > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(index);
}
