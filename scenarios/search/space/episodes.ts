// scenarios/search/space/episodes.ts: the table of episodes. Each leads to a situation that independent requests and faults
// would rarely reach, and leaves what happens there to the requests and faults that the run has drawn.
import {
  anyFailpoint,
  type Disturbance,
  faultInState,
  lostSuccessor,
  oneFault,
  quickElections,
  totalPartition,
} from './disturbances.ts';
import {edgeWatches, flood, manyKeys, sessions, shortLease, slowReader} from './loads.ts';
import {absence, type Episode, election, interruption, lateMessage, outage, withRequests} from './recoveries.ts';
import {anyMember, anyScale, type Drawn, type FaultScene, type Scene} from './scene.ts';
import {volley} from './volleys.ts';

export interface EpisodeEntry extends Drawn {
  /** Among the episodes of a run. */
  readonly weight: number;
  readonly needsPeers?: true;
  /** It costs as much as the rest of the run, so it comes once, at the beginning. */
  readonly isFirst?: true;
  readonly draw: (scene: Scene) => Episode;
}

const single = (scene: Scene): Episode => ({
  moves: volley(scene, anyMember(scene)),
  lengthUs: anyScale(scene.random, 40_000, 640_000),
});

interface DisturbanceEntry extends Omit<EpisodeEntry, 'draw'> {
  readonly draw: (scene: FaultScene) => Disturbance;
}

/** Most last several election timeouts, which is a large part of a run with listed requests. */
export const DISTURBANCES = {
  'one fault': {percent: 8, weight: 3, draw: oneFault},
  'fault in a state': {percent: 15, weight: 1, draw: faultInState},
  'lost successor': {percent: 10, weight: 3, needsPeers: true, draw: lostSuccessor},
  'quick elections': {percent: 6, weight: 3, needsPeers: true, draw: quickElections},
  'total partition': {percent: 5, weight: 3, needsPeers: true, draw: totalPartition},
  'any failpoint': {percent: 3, weight: 1, needsPeers: true, draw: anyFailpoint},
} as const satisfies Record<string, DisturbanceEntry>;

export type DisturbanceName = keyof typeof DISTURBANCES;

const disturbancesWithRequests = Object.fromEntries(
  Object.entries(DISTURBANCES).map(([name, entry]) => [name, {...entry, draw: withRequests(entry.draw)}]),
) as Record<DisturbanceName, EpisodeEntry>;

export const EPISODES = {
  volley: {percent: 100, weight: 3, draw: single},
  sessions: {percent: 75, weight: 3, draw: sessions},
  absence: {percent: 60, weight: 5, needsPeers: true, draw: absence},
  election: {percent: 45, weight: 2, needsPeers: true, draw: election},
  'late message': {percent: 25, weight: 3, needsPeers: true, draw: lateMessage},
  interruption: {percent: 55, weight: 4, draw: interruption},
  outage: {percent: 30, weight: 1, draw: outage},
  'edge watches': {percent: 50, weight: 2, draw: edgeWatches},
  'short lease': {percent: 35, weight: 2, draw: shortLease},
  'slow reader': {percent: 20, weight: 1, draw: slowReader},
  flood: {percent: 4, weight: 0, isFirst: true, draw: flood},
  'many keys': {percent: 4, weight: 0, isFirst: true, draw: manyKeys},
  ...disturbancesWithRequests,
} as const satisfies Record<string, EpisodeEntry>;

export type EpisodeName = keyof typeof EPISODES;
