// library/run/recipe.ts: a lock or an election of clientv3/concurrency that a case holds, with its session.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {recordedCampaign, recordedLock} from '../../cluster/evidence/recorded-recipes.ts';
import {CallContext} from '../../server-core/client/call-context.ts';
import type {CallError} from '../../server-core/client/client.ts';
import {Election, Mutex} from '../../server-core/client/concurrency.ts';
import type {RecipeClient} from '../../server-core/client/recipe-calls.ts';
import type {Session} from '../../server-core/client/session.ts';
import {newSession} from '../../server-core/client/session.ts';
import type {RecipeStep} from '../journal/inputs.ts';
import {EtcdError} from './etcd-error.ts';

/** One session with the lock or election that hangs on it. */
export class HeldRecipe {
  private session: Session | undefined;
  private mutex: Mutex | undefined;
  private election: Election | undefined;

  /** Executes a step; returns the lock's key, the leader's value, the reason of the end, or ''. Throws EtcdError. */
  *run(parts: RecipeClient, env: Env, step: RecipeStep, timeoutUs?: number): Fiber<string> {
    const context = new CallContext(env.clock, {cancelled: parts.client.closed, timeoutUs});
    switch (step.step) {
      case 'lock': {
        const session = yield* this.open(parts, context, step.ttl);
        this.mutex = new Mutex(session, step.name);
        throwIf(yield* recordedLock(this.mutex, session, step.name, context));
        return this.mutex.key;
      }
      case 'try-lock': {
        const session = yield* this.open(parts, context, step.ttl);
        this.mutex = new Mutex(session, step.name);
        const failure = yield* this.mutex.tryLock(context);
        if (failure !== undefined) yield* session.close();
        throwIf(failure);
        return this.mutex.key;
      }
      case 'ended':
        return yield* until(this.held(this.session).done);
      case 'unlock':
        throwIf(yield* this.held(this.mutex).unlock(context));
        yield* this.held(this.session).close();
        return '';
      case 'campaign':
        this.election ??= new Election(yield* this.open(parts, context, step.ttl), step.name);
        throwIf(yield* recordedCampaign(this.election, this.held(this.session), step, context));
        return '';
      case 'proclaim':
        throwIf(yield* this.held(this.election).proclaim(step.value, context));
        return '';
      case 'resign':
        throwIf(yield* this.held(this.election).resign(context));
        return '';
      case 'leader': {
        this.election ??= new Election(yield* this.open(parts, context, undefined), step.name);
        const found = yield* this.election.leader(context);
        if ('effect' in found) throwIf(found);
        return 'kv' in found ? found.kv.value : '';
      }
    }
  }

  private *open(parts: RecipeClient, context: CallContext, ttl: number | undefined): Fiber<Session> {
    const made = yield* newSession(parts, context, ttl === undefined ? {} : {ttl});
    if ('effect' in made) throw new EtcdError(made.code, made.message, made.effect);
    this.session = made;
    return made;
  }

  private held<T>(part: T | undefined): T {
    if (part === undefined) throw new EtcdError('FailedPrecondition', 'nothing is held yet', 'none');
    return part;
  }
}

function throwIf(failure: CallError | undefined): void {
  if (failure !== undefined) throw new EtcdError(failure.code, failure.message, failure.effect);
}
