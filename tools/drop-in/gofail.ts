// tools/drop-in/gofail.ts: the member's failpoints, armed as in a binary with gofail: by GOFAIL_FAILPOINTS, and by requests to GOFAIL_HTTP.
import {createServer} from 'node:http';
import {text} from 'node:stream/consumers';
import type {Clock, Failpoints} from '../../base/env/env.ts';
import {FailpointError} from '../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../base/env/fiber.ts';
import {panic} from '../../base/env/program-panic.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {FAILPOINT_NAMES, FAILPOINTS, FAILPOINTS_WITH_ERROR} from '../../server-core/release/failpoints.ts';
import {readDurationNs} from '../../server-core/server/flag-values.ts';

/** The terms that etcd's tests use. */
const TERM = /^(?:panic|(sleep|return)\("(.*)"\))$/;

export class Gofail implements Failpoints {
  private readonly terms = new Map<string, string>();
  private readonly clock: Clock;

  constructor(clock: Clock, {GOFAIL_FAILPOINTS = '', GOFAIL_HTTP}: NodeJS.ProcessEnv) {
    this.clock = clock;
    for (const [, name = '', term = ''] of GOFAIL_FAILPOINTS.matchAll(/(\w+)=([^;]+)/g)) {
      if (!this.arm(name, term)) throw new Error(`GOFAIL_FAILPOINTS: ${name}=${term} is not simulated`);
    }
    if (GOFAIL_HTTP === undefined) return;
    createServer(async (request, response) => {
      if (request.method === 'GET')
        return void response.end(FAILPOINT_NAMES.map((one) => `${one}=${this.terms.get(one) ?? ''}\n`).join(''));
      const name = request.url?.slice(1) ?? '';
      const isDone = request.method === 'DELETE' ? this.terms.delete(name) : this.arm(name, await text(request));
      response.writeHead(isDone ? 204 : 400).end();
    }).listen(Number(GOFAIL_HTTP.split(':').at(-1)), '127.0.0.1');
  }

  get armed(): boolean {
    return this.terms.size > 0;
  }

  private arm(name: string, term: string): boolean {
    if (!Object.hasOwn(FAILPOINTS, name) || !TERM.test(term)) return false;
    this.terms.set(name, term);
    return true;
  }

  *hit(name: string): Fiber<void> {
    const [term, action, value = ''] = TERM.exec(this.terms.get(name) ?? '') ?? [];
    if (term === 'panic') panic(`panic: failpoint panic: ${name}`);
    if (action === 'sleep') yield* sleepUs(this.clock, readDurationNs({name, text: value}) / 1000);
    if (action === 'return' && FAILPOINTS_WITH_ERROR.includes(name as FailpointName)) throw new FailpointError(value);
  }
}
