// scenarios/search/space/explore.ts: the one rule by which the search uses a situation. Requests or another situation come while it
// lasts, a fault and a volley hit its recovery, and afterwards its member serves requests and may lead.

import {repetitionsIn} from '../../../cluster/clients/requests/request-contents.ts';
import type {CallOf} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {FAILPOINT_NAMES} from '../../../server-core/release/failpoints.ts';
import {put} from './calls.ts';
import {atFailpoint, FAULTS, isDrawnKind} from './faults.ts';
import {anyScale, oneIn} from './odds.ts';
import {anyMember, type Scene, type Situation} from './scene.ts';
import {RETURN_US} from './script.ts';
import {named, onState, sent, type Timed} from './targets.ts';
import {giveRole, type Variation, Visit} from './visit.ts';
import {crowd, readers, sessions, volley, withAftermath, writeEpisode} from './volleys.ts';

const SESSION_MAX = 8;
/** Requests that make no entry of the log, or that wait for others. */
const NOT_IN_BACKLOG =
  /Range(?<!DeleteRange)|Txn|TimeToLive|Leases|^(Cluster|Lock|Election|Health)\/|^Maintenance\/(?!Alarm)/;

function variationOf(scene: Scene): Variation {
  const {random} = scene;
  // The last entries before a snapshot can be any, also rejected ones.
  const own = scene.calls(4).find((one): one is CallOf<'call'> => one.op === 'call' && !NOT_IN_BACKLOG.test(one.rpc));
  const isSmall = own !== undefined && repetitionsIn(own.request) === 0;
  return {choose: (...forms) => random.pick(forms), entry: isSmall && oneIn(random, 2) ? own : put(random)};
}

/** One of the run's faults at a place or a moment that the member is about to reach, and requests around it. */
function strike(scene: Scene, {failpoints, moments = []}: Situation, member: string): Timed[] {
  const {random} = scene;
  const timed = (moves: readonly Timed[]): readonly Timed[] =>
    moments.length === 0 || oneIn(random, 5) ? moves : onState(random.pick(moments), moves);
  const aimed = (fault: Fault): readonly Timed[] => {
    const names = FAILPOINT_NAMES.filter((name) => failpoints?.test(name));
    if (fault.kind === 'failpoint' && names.length > 0 && !oneIn(random, 8))
      return [atFailpoint(fault, random.pick(names), random)];
    const waits = isDrawnKind(fault.kind) && FAULTS[fault.kind].waits === true;
    return timed([{...fault, atUs: waits && oneIn(random, 2) ? 0 : anyScale(random, 1_000, 128_000)}]);
  };
  const target = oneIn(random, 8) ? anyMember(scene) : named(member);
  const fault = oneIn(random, 6) ? undefined : scene.fault(target, anyScale(random, 20_000, 320_000));
  // Later requests can repair or hide what a fault has left, so some faults come alone.
  const company = random.pick([
    () => [],
    () => [],
    () => volley(scene, named(member)),
    () => volley(scene, named(member)),
    () => crowd(scene, named(member)),
    () => sessions(scene, SESSION_MAX).moves,
  ]);
  return withAftermath(scene, [
    ...(fault === undefined ? [] : aimed(fault)),
    ...timed([...company(), ...readers(scene, named(member))]),
  ]);
}

export function explore(scene: Scene, situation: Situation, member = scene.member()): void {
  const {script, random, electionUs} = scene;
  const {admits, needs = []} = situation;
  // Most crashes hit a follower, because an election takes longer than any situation.
  const role = situation.role ?? (admits === undefined || oneIn(random, 4) ? undefined : 'follower');
  if (role !== undefined) giveRole(script, {...situation, role}, member);
  const upBefore = script.up.length;
  if (needs.includes('operator') && oneIn(random, 3)) script.add(...strike(scene, situation, member));
  const visit = new Visit(script, situation, member, variationOf(scene)).enter();
  const {up} = script;
  const hasQuorum = 2 * up.length > Math.max(upBefore, script.voterCount);
  const needsElection = upBefore > 1 && (!hasQuorum || (role === undefined && !up.includes(script.leader)));
  if (up.length > 0 && !oneIn(random, 5)) writeEpisode(scene, sessions(scene, SESSION_MAX));
  if (script.newName !== visit.cast.newName) script.add(sent(RETURN_US, named(visit.cast.newName), scene.calls(8)));
  if (admits !== undefined && hasQuorum && oneIn(random, 2)) scene.within(admits);
  let struckUs = 0;
  visit.leave(() => {
    const moves = strike(scene, situation, member);
    struckUs = Math.max(0, ...moves.map((move) => ('kind' in move ? Math.min(electionUs, move.durationUs) : 0)));
    script.add(...moves);
  });
  const hasReturned = up.length < upBefore || struckUs > 0;
  script.wait(struckUs + (hasReturned ? RETURN_US : RETURN_US / 5) + (needsElection ? (3 * electionUs) / 2 : 0));
  if (!script.up.includes(member)) return;
  // A member that has rebuilt its state wrongly often does no harm until it leads.
  if (oneIn(random, 3)) script.lead(member);
  writeEpisode(scene, {
    moves: [sent(0, named(member), scene.calls(anyScale(random, 2, 8)))],
    lengthUs: anyScale(random, 8_000, 64_000),
  });
}
