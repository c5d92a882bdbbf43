// scenarios/operations/chain-steps.ts: the links of a chain, which takes situations in a fixed order. A member that has rebuilt its state
// wrongly often does no harm until it leads, sends a snapshot, starts again or serves old revisions, so each link ends with that.
import {must} from '../../base/assert.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Step, StepOf} from '../../cluster/setup/steps/steps.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR, type FailpointName} from '../../server-core/release/failpoints.ts';
import type {Situation} from '../search/space/scene.ts';
import type {Script} from '../search/space/script.ts';
import {situationAt} from '../search/space/situations.ts';
import {STATES} from '../search/space/states.ts';
import {named} from '../search/space/targets.ts';
import {giveRole, Visit} from '../search/space/visit.ts';
import {WORKS} from '../search/space/works.ts';

/** Enough for a few requests of each client. */
const SERVES_US = 300_000;
/** A member reaches the failpoints of a situation within this time. After a crash there, it is down for the rest of it. */
const REACH_US = 250_000;
/** Longer than any work is held. */
const PATIENT_US = 2_000_000;

export const wait = (us: number): Step => ({kind: 'wait', us});

export const send = (
  action: StepOf<'send'>['action'],
  member: string,
  settings: Partial<Pick<StepOf<'send'>, 'us' | 'count' | 'to'>> = {},
): Step => ({kind: 'send', member, action, us: PATIENT_US, ...settings});

/** The member must catch up, answer for the past, and lead. So it sends the snapshot to the next one that was away. */
export function examine(script: Script, member: string, servesUs = SERVES_US): void {
  script.step({kind: 'read-history', member});
  script.lead(member);
  script.wait(servesUs);
}

const REBUILDS = [['kill', 'start'], ['stop', 'start'], ['defragment'], ['defragment', 'kill', 'start']] as const;

/** Each member rebuilds its state from its own files, and leads with that. */
export function rebuild(script: Script, ...members: readonly string[]): void {
  for (const member of members) {
    for (const kind of script.random.pick(REBUILDS)) {
      // A member that stops in order waits 7 s for open streams. Requests in that time would cost more than the rest of a link.
      if (kind === 'stop')
        script.step({kind: 'traffic', flow: 'pause'}, {kind, member}, {kind: 'traffic', flow: 'resume'});
      else script.step({kind, member});
    }
    examine(script, member);
  }
}

interface Absence {
  /** Absent: it is killed. */
  readonly how?: 'partition' | 'power-off';
  /** What the operator changes while the member is away. Clients change keys, leases and users all the time. */
  readonly meanwhile?: readonly Step[];
  /** The same, just before it returns: changes that keep clients from writing, or the leader from cutting its log. */
  readonly last?: readonly Step[];
}

/** The member is away until it needs a snapshot, and then leads. */
export function absence(script: Script, member: string, {how, meanwhile = [], last = []}: Absence = {}): void {
  const situation = STATES[how === 'partition' ? 'snapshot after a partition' : 'snapshot after a crash'];
  giveRole(script, situation, member);
  if (how === 'power-off') script.add({kind: how, atUs: 0, durationUs: 1, target: named(member)});
  const visit = new Visit(script, situation, member).enter();
  script.step(...meanwhile, wait(2 * SERVES_US));
  visit.leave(() => script.step(...last));
  examine(script, member);
}

/** The fault begins just before the member reaches the failpoints of the situation. Returns the member. */
export function meet(
  script: Script,
  situation: Situation,
  faultAt: (place: Pick<Fault, 'atUs' | 'durationUs' | 'target'>) => Fault,
  isOfLeader = false,
): string {
  const {role = isOfLeader ? 'leader' : 'follower', needs = []} = situation;
  const durationUs = needs.includes('snapshots') ? 2 * REACH_US : REACH_US;
  if (needs.includes('snapshots')) script.leadWithShortLog();
  const member = role === 'leader' ? script.leader : script.other(script.leader);
  new Visit(script, situation, member)
    .enter()
    .leave(() => script.add(faultAt({atUs: 0, durationUs, target: named(member)})));
  // A client that comes before the member listens again waits for a second.
  script.wait(durationUs + 50_000);
  return member;
}

/** Mostly a follower crashes, which costs no election. */
export function crashAt(script: Script, name: FailpointName, how: 'kill' | 'power-off' | 'error' = 'kill'): void {
  const situation = must(situationAt(name), 'a situation leads to the failpoint');
  const isOfLeader = name.includes('Leader') || (!name.includes('Follower') && script.random.below(6) === 0);
  examine(
    script,
    meet(script, situation, (place) => ({kind: 'failpoint', ...place, name, how, afterHits: 1}), isOfLeader),
    1,
  );
}

export function crashAtEach(script: Script): void {
  const {random} = script;
  script.lead(script.leader);
  for (const name of random.shuffle(FAILPOINT_NAMES))
    if (situationAt(name) !== undefined) crashAt(script, name, random.pick(['kill', 'power-off'] as const));
  // Errors come last, because older releases have known bugs there, which end the run.
  const call = random.pick(['open', 'write', 'fsync', 'rename'] as const);
  examine(
    script,
    meet(script, WORKS.defragmentation, (place) => ({kind: 'disk-error', ...place, file: 'db', call, oneIn: 1})),
  );
  for (const name of random.shuffle(FAILPOINTS_WITH_ERROR)) {
    crashAt(script, name, 'error');
    script.step({kind: 'defragment', member: script.leader});
  }
}
