// scenarios/search/order.ts: writes the situations of a preset in its order, for sequences that drawn ones rarely complete. After each,
// all members must serve, and its own member or the new one is examined.
import {SECOND_US} from '../../base/time-units.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {BATCHES_US} from '../operations/paths.ts';
import type {Sampler} from './sample.ts';
import {explore} from './space/explore.ts';
import {faultOf, steps} from './space/moves.ts';
import {oneIn} from './space/odds.ts';
import type {Situation} from './space/scene.ts';
import type {Script} from './space/script.ts';
import {SITUATIONS, type SituationName} from './space/situations.ts';
import {STATES} from './space/states.ts';
import {Visit} from './space/visit.ts';

export type Order = readonly SituationName[];

const {admits: _, ...ABSENCE} = STATES['snapshot after a crash'];
/** A leader looks at the versions of the members every 4 s, and at a downgrade job every 5 s. Without requests, waiting costs little. */
const VERSION_US = 5.5 * SECOND_US;

const WITH_OTHER_BINARY: Situation = {
  ...ABSENCE,
  enter: ({member, release}) => [faultOf('kill', member), ...steps({kind: 'replace-binary', member, release})],
};

function follow(scene: Sampler, order: Order): void {
  const {script, random} = scene;
  for (const name of order) {
    const {up: before, leader} = script;
    // The member that was examined last leads. It sends what it has rebuilt to a follower, or mostly starts again with it.
    const member = 'role' in SITUATIONS[name] || oneIn(random, 3) ? script.other(leader) : leader;
    scene.take(name, member);
    script.step({kind: 'wait-healthy', each: true});
    const joined = script.up.find((one) => !before.includes(one));
    script.examine(joined ?? (script.up.includes(member) ? member : script.other()));
  }
}

/** One member learns of the job from a snapshot, and then leads. */
function enableDowngrade(script: Script, release: string): void {
  script.leadWithShortLog();
  const member = script.other(script.leader);
  new Visit(script, ABSENCE, member)
    .enter()
    .leave(() => script.step({kind: 'downgrade', action: 'enable', to: minorOf(release)}));
  script.examine(member);
  script.step({kind: 'wait-downgrade-ready'}, {kind: 'wait', us: BATCHES_US});
}

/** Each member misses writes and returns with the other binary, so both releases send snapshots. */
function replaceBinaries(scene: Sampler, release: string): void {
  const {script, random} = scene;
  script.release = release;
  for (const member of random.shuffle(script.up)) {
    explore(scene, WITH_OTHER_BINARY, member);
    script.examine(member, VERSION_US);
  }
  script.step({kind: 'wait-healthy'});
}

/** With a second release, the situations come on the newer one. */
export function writeOrder(scene: Sampler, order: Order, second: string | undefined): void {
  if (second === undefined) return follow(scene, order);
  if (isSince(second, scene.script.release)) {
    replaceBinaries(scene, second);
    return follow(scene, order);
  }
  follow(scene, order);
  enableDowngrade(scene.script, second);
  replaceBinaries(scene, second);
}
