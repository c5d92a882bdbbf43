// scenarios/search/generate.ts: the generator of plans with listed requests. It draws a few kinds of requests, faults and situations from
// space/, and a configuration that fits them. Everything is written into the plan, so the shrinker can remove each part.

import {must} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import {canHaveUsers} from '../../cluster/clients/traffic/users.ts';
import {obstacleTo} from '../../cluster/control/faults/fault-needs.ts';
import {commonFeatures} from '../../cluster/protocol/generator/features.ts';
import {type Engine, offers} from '../../history/engine.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {rollingSteps, swapSteps} from '../operations/paths.ts';
import {restoreUnder} from '../operations/ways-back.ts';
import {type Plan, releasesOf} from '../plan/plan-schema.ts';
import {constrained} from './constraints.ts';
import {withFlags} from './draw-flags.ts';
import {canRestore, type Frame, type ListedMix, streamsOf} from './frame.ts';
import {type Order, writeOrder} from './order.ts';
import {Sampler, type Swarm} from './sample.ts';
import {call, put} from './space/calls.ts';
import {allowsUsers} from './space/client-packages.ts';
import {configured, type Wishes} from './space/configuration.ts';
import {withExamination} from './space/examination.ts';
import {explore} from './space/explore.ts';
import {type IntermediaryScene, withIntermediary} from './space/intermediaries.ts';
import {quietTime, shortLease} from './space/loads.ts';
import {newFailpointsOf, withNewFailpoints} from './space/new-failpoints.ts';
import {oneIn} from './space/odds.ts';
import {probes} from './space/probes.ts';
import {PROCEDURES} from './space/procedures.ts';
import {withRudeConnections} from './space/rudeness.ts';
import {Script} from './space/script.ts';
import {SITUATIONS} from './space/situations.ts';
import {withSystem} from './space/systems.ts';
import {isFault, named, sent, type Timed} from './space/targets.ts';
import {withTlsForSome} from './space/tls.ts';
import {callDrawer, setUpUsers, TOPICS} from './space/topics.ts';
import {sessions, writeEpisode} from './space/volleys.ts';
import {drawStretches, hasLargeValues, type Stretch} from './stretches.ts';

/** Requests and starts are what a run costs, and not its virtual time. */
const SITUATION_COUNT = 7;
/** In a long run, so that its plan stays within the limits of requests. Steps allow only a tenth of them. */
const SITUATIONS_MAX = 400;
const USERS_PERCENT = 40;
/** Of a lease that lasts for most of a run. */
const RENEWAL_COUNT = 14;
/** Until the users exist. */
const SET_UP_US = 150_000;

/** A binary without --bcrypt-cost needs a tenth of a CPU second for each login. */
const canLogIn = ({exemptions}: Plan, {releases, engine}: Frame): boolean =>
  (exemptions === false || canHaveUsers(releases)) &&
  (engine.program === 'model' || releases.every((release) => hasFlagNamed(release, 'bcrypt-cost')));

/** Members of two releases meet the situations of the run before the last one is upgraded. */
function upgrade(scene: Sampler, release: string): void {
  const {script, random} = scene;
  const rolling = {how: oneIn(random, 6) ? 'stop' : 'kill', downUs: 0} as const;
  const upgraded: string[] = [];
  const older = (): string[] => script.up.filter((member) => !upgraded.includes(member));
  while (older().length > 0) {
    const member = random.pick(older());
    upgraded.push(member);
    script.step(...swapSteps(member, release, rolling));
    writeEpisode(scene, sessions(scene));
    if (older().length > 0 && upgraded.length < 3) scene.within('procedures');
  }
  script.release = release;
}

/** The plan with all that the script has, as far as its engine can make it. */
function withScript(plan: Plan, {steps, faults, requests}: Script, engine: Engine): Plan {
  const possible = <Move extends Timed>(moves: readonly Move[]): Move[] =>
    moves
      .filter(
        (move) =>
          move.atUs < plan.safetyUs &&
          obstacleTo(isFault(move) ? move : {when: move.when, kind: 'kill'}, engine) === undefined,
      )
      .sort((a, b) => a.atUs - b.atUs);
  return {...plan, steps, faults: possible(faults), requests: possible(requests)};
}

/** Returns the time at which the first leases and users exist. */
function write(
  scene: Sampler,
  {safetyUs}: Plan,
  frame: Frame,
  hasUsers: boolean,
  later: readonly Swarm[],
  order?: Order,
): number {
  const {releases} = frame;
  const {script, random, electionUs} = scene;
  // By then the members have a leader.
  script.wait(script.up.length === 1 ? electionUs : 2 * electionUs);
  if (script.hasOperator) script.step({kind: 'wait-healthy'});
  const leases = [0, 1].map(
    (slot) => ({...call('Lease/LeaseGrant', {TTL: 600}), bind: {kind: 'lease', slot}}) as const,
  );
  script.add(
    sent(0, named(must(script.up[0], 'a member runs')), [
      ...leases,
      put(random),
      ...(hasUsers ? setUpUsers(random) : []),
    ]),
  );
  script.wait(hasUsers ? SET_UP_US : SET_UP_US / 10);
  const readyUs = script.nowUs;
  if (frame.origin !== undefined) {
    script.release = must(releases[0], 'a run has a release');
    script.step(...rollingSteps(script.release, {order: script.up, how: 'kill', leaderLast: false, downUs: 0}));
  }
  script.add(...probes(scene, hasUsers), ...(oneIn(random, 3) ? shortLease(scene, RENEWAL_COUNT).moves : []));
  if (order !== undefined) {
    writeOrder(scene, order, releases[1]);
    return readyUs;
  }
  // Each upgrade is a part too.
  const partCount = 2 * releases.length - 1;
  const partUs = (safetyUs - script.nowUs) / partCount;
  for (const [index, release] of releases.entries()) {
    const older = script.release;
    if (index > 0) upgrade(scene, release);
    if (index > 0 && canRestore(frame) && restoreUnder(release, older).kind === 'works' && oneIn(random, 3)) {
      // The way back is a restore with the older release. The operator then tries again.
      script.release = older;
      explore(scene, PROCEDURES.restore);
      upgrade(scene, release);
    }
    if (frame.hasFixedLength)
      scene.until(script.nowUs + partUs, (script.hasOperator ? SITUATIONS_MAX / 10 : SITUATIONS_MAX) / partCount);
    else for (let count = 0; count < SITUATION_COUNT / partCount; count++) scene.next();
  }
  for (const swarm of later) {
    scene.turnTo(swarm);
    for (let count = 0; count < SITUATION_COUNT; count++) scene.next();
  }
  if (!frame.hasFixedLength) scene.finish();
  if (frame.hasFixedLength || !oneIn(random, frame.engine.program === 'model' ? 2 : 10)) return readyUs;
  script.lead(scene.member());
  writeEpisode(scene, quietTime(scene));
  return readyUs;
}

/** `base` has the members, the length, and the steps of the cluster's history. */
export function generatePlan(base: Plan, mix: ListedMix, frame: Frame, random: Random): Plan {
  const {releases, engine, hasOperator} = frame;
  const streamOf = streamsOf(frame, random);
  const hasUsers =
    random.below(100) < (mix.usersPercent ?? USERS_PERCENT) &&
    canLogIn(base, frame) &&
    allowsUsers(frame.through?.package);
  const order = mix.order?.filter((name) => hasUsers || SITUATIONS[name].needs?.includes('users') !== true);
  const {first, later, memberCount} = drawStretches(base, {...mix, order}, frame, hasUsers, random);
  const entries = [first, ...later].flatMap((one) => [
    ...one.topics.map((name) => TOPICS[name]),
    ...one.situations.map((name) => SITUATIONS[name]),
  ]);
  const wishes: Wishes = {
    releases: [...new Set([frame.origin ?? [], releasesOf(base), releases].flat())],
    entries,
    hasUsers,
    hasOperator,
  };
  const founded = {
    ...base,
    cluster: {...base.cluster, memberCount, release: must(wishes.releases[0], 'a run has a release')},
  };
  const drawn = configured(founded, wishes, engine, random.stream('configuration'));
  const plan = mix.adjust?.(drawn) ?? drawn;
  const features = {...commonFeatures(releases, memberCount, random.below(2)), largeValues: false};
  const streamsRanges = releases.every((release) => isServed(release, '/etcdserverpb.KV/RangeStream'));
  const mayBeDense = frame.stretchCount !== undefined && order === undefined && !frame.hasFixedLength;
  const swarmOf = (stretch: Stretch, name: string): Swarm => ({
    ...stretch,
    isDense: mayBeDense && !hasLargeValues(stretch),
    calls: callDrawer(stretch.topics, features, {hasUsers, streamsRanges}, streamOf('calls', name)),
  });
  const laterSwarms = later.map((one, at) => swarmOf(one, `calls ${at + 2}`));
  const script = new Script(plan, hasOperator ? 'all' : 'faults and requests', streamOf('moves'));
  const readyUs = write(new Sampler(script, swarmOf(first, 'calls')), plan, frame, hasUsers, laterSwarms, order);
  const safetyUs = frame.hasFixedLength ? plan.safetyUs : script.nowUs;
  const written = withScript(
    {
      ...plan,
      ...(offers(engine, 'functions') && {checksProcesses: true}),
      safetyUs,
      subset: [...new Set([first, ...later].flatMap((one) => [...one.topics, ...one.faults, ...one.situations]))],
    },
    script,
    engine,
  );
  const between: IntermediaryScene = {
    engine,
    random: random.stream('intermediary'),
    readyUs,
    through: frame.through,
    drawerOf: (own) => callDrawer(own, features, {hasUsers, streamsRanges}, streamOf('calls', 'calls of intermediary')),
  };
  const whole = mix.hasIntermediaries === true ? withIntermediary(written, between) : written;
  const flagged = constrained(withFlags(whole, random.below(1_000_000_000), new Set(['cluster.tickMs'])));
  const secured = withTlsForSome(flagged, engine, random.stream('tls'));
  const rude =
    mix.hasIntermediaries === true ? withRudeConnections(secured, engine, random.stream('rudeness')) : secured;
  const aimed = withNewFailpoints(rude, newFailpointsOf(engine), random.stream('new failpoints'));
  return withExamination(withSystem(aimed, engine, random.stream('system')), engine, random.stream('examination'));
}
