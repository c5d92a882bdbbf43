// server-core/server/url-comparison.ts: how a new member compares peer URLs, for which it resolves their host names.
// etcd: netutil.URLStringsEqual, resolveURL. Each name has an address of its own here, so different names never match.
import {addressOf, hostOf} from '../../base/address.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';

/** One each second. All comparisons of one check share them. */
const RETRIES_MAX = 30;

const quoted = (urls: readonly ByteString[]): string => `[${urls.map((url) => JSON.stringify(url)).join(' ')}]`;

export class UrlComparison {
  private readonly env: Env;
  private readonly switches: Switches<typeof START_CHANGES>;
  private readonly resolvesEqualUrls: boolean;
  private retryCount = 0;

  constructor(env: Env, release: string) {
    this.env = env;
    this.switches = switchesOf(START_CHANGES, release);
    this.resolvesEqualUrls = !this.switches.comparesUrlText && !switchesOf(ERA_CHANGES, release).trustsEqualUrls;
  }

  /** etcd's reason why the lists do not match; undefined if they do. */
  *differenceOf(existing: readonly ByteString[], given: readonly ByteString[]): Fiber<string | undefined> {
    if (existing.length !== given.length) return `len(${quoted(existing)}) != len(${quoted(given)})`;
    const [first, second] = [this.comparable(existing), this.comparable(given)];
    const at = first.findIndex((url, index) => url !== second[index]);
    if (at < 0 && !this.resolvesEqualUrls) return undefined;
    for (const url of [...existing, ...given]) {
      const error = yield* this.resolve(url);
      if (error !== undefined) return `failed to resolve ${JSON.stringify(url)} (${error})`;
    }
    if (at < 0) return undefined;
    const [a, b] = [JSON.stringify(first[at]), JSON.stringify(second[at])];
    return this.switches.comparesUrlText
      ? `resolved urls: ${a} != ${b}`
      : `${a}(resolved from ${a}) != ${b}(resolved from ${b})`;
  }

  /** Returns the error. Once the time is over, a name that has a record fails too. */
  private *resolve(url: ByteString): Fiber<string | undefined> {
    const {network, clock} = this.env;
    const name = hostOf(addressOf(url));
    if (url.startsWith('unix') || name === 'localhost' || /^[\d.]+$|^\[/.test(name)) return undefined;
    let error: string | undefined = DEADLINE_EXCEEDED.message;
    for (; this.retryCount < RETRIES_MAX; this.retryCount++) {
      error = network.lookupError?.(name);
      if (error === undefined || !this.switches.waitsForHostNames) break;
      yield* sleepUs(clock, SECOND_US);
    }
    return error;
  }

  /** Sorted, and with the shortest notation of each IPv6 address if the release compares addresses instead of texts. */
  private comparable(urls: readonly ByteString[]): ByteString[] {
    const shortest = (address: string): string => new URL(`http://${address}`).host;
    return urls.map((url) => (this.switches.comparesIpv6 ? url.replace(/\[[\da-fA-F:.]+\]/, shortest) : url)).sort();
  }
}
