// scenarios/stories.ts: scenarios that consist of stories: situations together with the cluster and the traffic that they need.
// Seeds take the stories in turn, so a short campaign has all of them.
import * as fc from 'fast-check';
import {must} from '../base/assert.ts';
import {DEFAULTS} from '../base/defaults.ts';
import {Random} from '../base/random.ts';
import {ELECTIONS_MIN} from './plan/feasibility.ts';
import type {Plan} from './plan/plan-schema.ts';
import type {DrawChoice, Scenario} from './scenario.ts';
import {scenario} from './scenario.ts';
import type {Named} from './search/draw.ts';
import {planArbitrary, trafficArbitrary} from './search/draw.ts';
import type {Mix} from './search/sample.ts';
import {Script} from './search/space/script.ts';
import {steadyFaults} from './search/steady-faults.ts';

/** Of --members: faults of stories need followers. */
const MEMBER_COUNT_MIN = 3;

/** What a story fixes; the rest of the plan is drawn. Times are in microseconds. */
export interface Story extends Mix {
  /** Its turns in one cycle of seeds. */
  readonly weight: number;
  readonly safetyUs: number;
  /** Absent: 3. */
  readonly memberCount?: number;
  /** Releases of which one is drawn, unless the user names one. Absent: the newest. */
  readonly releases?: readonly string[];
  /** False: the story is not drawn if the user names this release. */
  readonly suits?: (release: string) => boolean;
  readonly cluster: Partial<Omit<Plan['cluster'], 'flags'>>;
  /** The command line of the members. Absent: no flags. */
  readonly flags?: (release: string) => Plan['cluster']['flags'];
  readonly traffic: Partial<Plan['traffic']>;
  /** In place of drawn situations: faults alone, which repeat in a longer run. */
  readonly disturb?: (script: Script) => void;
  /** For a story with an operator. */
  readonly write?: (script: Script) => void;
  /** Absent: good links and disks. */
  readonly world?: Partial<Plan['world']> | 'drawn';
}

/** A scenario with one of the stories for each seed. At least one must suit each release. */
export function storyScenario(named: Named, stories: readonly Story[]): Scenario {
  return scenario({
    ...named,
    hasPlainTraffic: true,
    isComplete: true,
    plansFor: (choice) => {
      const suited = stories.filter(({suits}) => choice.release === undefined || suits?.(choice.release) !== false);
      const roundCount = Math.max(...suited.map(({weight}) => weight));
      const turns = Array.from({length: roundCount}, (_, round) => suited.filter(({weight}) => weight > round)).flat();
      const story = must(turns[(choice.turn ?? 0) % turns.length], 'no story suits the release');
      return fc.noBias(plansOf(story, named.name, choice));
    },
  });
}

function plansOf(story: Story, name: string, choice: DrawChoice): fc.Arbitrary<Plan> {
  const {memberCount = 3, releases, world, safetyUs} = story;
  const faults = steadyFaults(story, safetyUs, story.cluster);
  const traffic = trafficArbitrary.map((drawn) => ({...drawn, watcherCount: 2, ...story.traffic}));
  const memberCounts = [choice.memberCount === undefined ? memberCount : MEMBER_COUNT_MIN];
  const parts = {scenario: name, memberCounts, safetyUs, faults, traffic};
  const plans =
    choice.release !== undefined || releases === undefined
      ? planArbitrary(parts, choice)
      : fc.oneof(...releases.map((release) => planArbitrary(parts, {...choice, release})));
  return plans.map((plan) => {
    const {release} = plan.cluster;
    const cluster = {...plan.cluster, ...story.cluster, flags: story.flags?.(release) ?? {}};
    const script = new Script({cluster, steps: []}, 'all', Random.fromSeed(choice.turn ?? 0));
    story.write?.(script);
    return {
      ...plan,
      cluster,
      world: world === 'drawn' ? plan.world : {...DEFAULTS.world, ...world},
      steps: script.steps,
      ...(script.requests.length > 0 && {requests: script.requests}),
      faults: [...plan.faults, ...script.faults],
      livenessUs: Math.max(plan.livenessUs, ELECTIONS_MIN * cluster.electionTicks * cluster.tickMs * 1_000),
    };
  });
}
