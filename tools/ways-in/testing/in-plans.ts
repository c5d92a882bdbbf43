// tools/ways-in/testing/in-plans.ts: the two ways of a plan: its steady clients, and the requests that it lists.
import {vi} from 'vitest';
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {loggedRequest} from '../../../cluster/clients/outside/history-watches.ts';
import type {ApiCall, PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Workplace} from '../../../cluster/clients/traffic/workload.ts';
import {sendV2} from '../../../cluster/clients/traffic/workloads/v2-user.ts';
import {PROGRAMS} from '../../../cluster/clients/traffic/workloads.ts';
import type {RecordedClient} from '../../../cluster/evidence/recorded-client.ts';
import type {RecordedWatcher} from '../../../cluster/evidence/recorded-watcher.ts';
import {releasesWithBinary, type VirtualEngine} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {runStored, type StoredPlan} from '../../../scenarios/testing/plans.ts';
import {LeaseClient} from '../../../server-core/client/lease-client.ts';
import {V2Client} from '../../../server-core/client/v2-client.ts';
import type {AuthenticateRequest} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {LeaseKeepAliveRequest} from '../../../server-core/etcdserverpb/lease-messages.ts';
import type {WatchRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {durationUs, encoded, httpOf, type Script, type Step} from './script.ts';
import {LINGER_US, START_US, type Way} from './way.ts';

/** More than the requests of any script take. */
const REQUESTS_US = 1_000_000;
const RESTORE_US = START_US + REQUESTS_US;
const AFTER_RESTORE_US = RESTORE_US + 8_000_000;
const FOR_EVER_US = 3_600_000_000;

/** The steps for one member, and when they begin. */
interface Part {
  readonly atUs: number;
  readonly member: string;
  readonly steps: readonly Step[];
}

const partsOf = ({steps, beforeRestore}: Script): Part[] =>
  beforeRestore === undefined
    ? [{atUs: START_US, member: 'm1', steps}]
    : [
        {atUs: START_US, member: 'm1', steps: beforeRestore},
        {atUs: AFTER_RESTORE_US, member: 'm2', steps},
      ];

const restoreSteps = (release: string): object[] => [
  {kind: 'snapshot-save', member: 'm1', atUs: RESTORE_US},
  {kind: 'snapshot-restore', members: ['m2'], release},
];

/** Every plan has a client that reads and writes. This one sends nothing until the run demands progress. */
const IDLE_TRAFFIC = {clientCount: 1, operationsPerSecond: 0.0001};

export function runAsPlan(script: Script, engine: VirtualEngine, more: StoredPlan = {}): Finding[] {
  const {flags = {}, release = releasesWithBinary(engine)?.[0] ?? newestOf(), beforeRestore} = script;
  const endUs = Math.max(...partsOf(script).map(({atUs, steps}) => atUs + durationUs(steps)));
  const plan = {
    cluster: {memberCount: 1, release, flags},
    traffic: IDLE_TRAFFIC,
    steps: beforeRestore === undefined ? [] : restoreSteps(release),
    safetyUs: endUs + REQUESTS_US + LINGER_US,
    ...more,
  };
  const {findings, differences = []} = runStored(plan, {seed: 1, engine});
  return [...findings, ...differences];
}

/** A workload generates its own requests, so one is replaced by the script. It sends them with what all workloads get. */
function runWithWorkload(script: Script, engine: VirtualEngine, more: StoredPlan = {}): Finding[] {
  // Only a plan with this workload promises how long tokens last.
  const hasUsers = script.steps.some((step) => step.op === 'call' && step.rpc === 'Auth/AuthEnable');
  const name = hasUsers ? 'users' : 'maintainers';
  const spy = vi.spyOn(PROGRAMS, name).mockImplementation(function* (env, place) {
    const startUs = env.clock.monotonicUs();
    const client = new ScriptedClient(env, place);
    for (const {atUs, steps} of partsOf(script)) {
      yield* sleepUs(env.clock, startUs + atUs - env.clock.monotonicUs());
      yield* client.play(steps);
    }
    while (yield* place.pause(LINGER_US));
  });
  try {
    return runAsPlan(script, engine, {traffic: {...IDLE_TRAFFIC, workloads: {[name]: 1}}, ...more});
  } finally {
    spy.mockRestore();
  }
}

class ScriptedClient {
  private readonly env: Env;
  private readonly place: Workplace;
  private readonly nobody: RecordedClient;
  private readonly users = new Map<string, RecordedClient>();
  private readonly watcher: RecordedWatcher;
  private watchCount = 0;

  constructor(env: Env, place: Workplace) {
    this.env = env;
    this.place = place;
    this.nobody = place.connect({user: 'none'});
    this.watcher = this.nobody.newWatcher();
  }

  *play(steps: readonly Step[]): Fiber<void> {
    const {env, place} = this;
    const v2 = new V2Client(env, {endpoints: this.nobody.endpoints, requestTimeoutUs: REQUESTS_US});
    v2.start();
    for (const [at, step] of steps.entries()) {
      if (step.op === 'sleep') yield* sleepUs(env.clock, step.us);
      else if (step.op === 'v2') yield* sendV2(place, v2, step);
      else yield* this.send(step, steps.slice(at));
    }
    v2.close();
  }

  private *send(step: ApiCall, later: readonly Step[]): Fiber<void> {
    const {method, request} = encoded(step);
    const client = this.users.get(step.as ?? '') ?? this.nobody;
    switch (method) {
      case '/etcdserverpb.Auth/Authenticate':
        return yield* this.login(request as AuthenticateRequest);
      case '/etcdserverpb.Watch/Watch':
        return this.watch(request as WatchRequest, later);
      case '/etcdserverpb.Lease/LeaseKeepAlive':
        return void (yield* new LeaseClient(client).keepAliveOnce((request as LeaseKeepAliveRequest).id));
      case '/etcdserverpb.Maintenance/Snapshot':
        return yield* client.saveSnapshot();
      default:
        yield* client.call({method, request});
    }
  }

  private *login({name, password}: AuthenticateRequest): Fiber<void> {
    const client = this.place.connect({user: {name, password}});
    if ((yield* client.login()) === undefined) this.users.set(name, client);
  }

  /** A workload says beforehand when it cancels a watch. */
  private watch({create}: WatchRequest, later: readonly Step[]): void {
    if (create === undefined) return;
    const {place, watcher} = this;
    const id = this.watchCount++;
    const cancelledAt = later.findIndex(
      (step) => step.op === 'send' && (encoded(step).request as WatchRequest).cancel?.watchId === id,
    );
    const us = cancelledAt < 0 ? FOR_EVER_US : durationUs(later.slice(0, cancelledAt));
    const watching = function* (): Fiber<void> {
      yield* place.watchOn(watcher, loggedRequest(create, undefined), us);
    };
    place.beside('watch', watching());
  }
}

export const STEADY_CLIENTS: Way = {
  hosts: /^(users|maintainers)-1$/,
  play: async (script, engine) => runWithWorkload(script, engine),
};

const isV2Write = (step: Step): boolean => step.op === 'v2' && step.method !== 'GET';

function listed(step: Step): PlannedCall[] {
  if (step.op !== 'v2') return [step];
  return isV2Write(step) ? [] : [{op: 'http', path: httpOf(step).target}];
}

/** A plan can list only reads of the v2 API, so a steady client makes the writes between them. */
export const LISTED_REQUESTS: Way = {
  hosts: /^requests$/,
  async play(script, engine) {
    const requests = partsOf(script).map(({atUs, member, steps}) => ({
      atUs,
      target: {who: 'named', names: [member]},
      calls: steps.flatMap(listed),
    }));
    if (!script.steps.some(isV2Write)) return runAsPlan(script, engine, {requests});
    const steps = script.steps.filter((step) => step.op === 'sleep' || isV2Write(step));
    return runWithWorkload({...script, steps}, engine, {requests});
  },
};
