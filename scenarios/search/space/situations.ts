// scenarios/search/space/situations.ts: the one table of situations. The search and its presets draw from it.
// The experiments and the differential test enumerate its states and procedures.

import {manyLeases, manyStreams, manyWaiters, manyWatches} from './crowds.ts';
import {
  faultInState,
  lateMessage,
  lateVotes,
  longPartition,
  lostSuccessor,
  oneFault,
  quickElections,
  repeatedAppends,
  totalPartition,
} from './disturbances.ts';
import {anyFailpoint, crashAtEach, overtakeEach, slowPlaces} from './failpoints.ts';
import {busyClients, longHistory, manyKeys, shortLease, slowReader} from './loads.ts';
import {loseMessages} from './losses.ts';
import {PROCEDURES} from './procedures.ts';
import {blockedLog, earlyShutdown, failingReads, noDescriptors, slowExit, tornChanges} from './process-situations.ts';
import type {Entry, Episode, Scene, Situation} from './scene.ts';
import {STATES} from './states.ts';
import {WORKS} from './works.ts';

/** An entry whose moves need their times. */
export interface TimedEntry extends Entry {
  readonly draw: (scene: Scene) => Episode;
}

/** It writes its own steps, and so has no moves that need times. */
const scripted = (write: (scene: Scene) => void): TimedEntry => ({
  percent: 0,
  needs: ['operator', 'peers', 'whole cluster', 'snapshots'],
  draw: (scene) => {
    write(scene);
    return {moves: [], lengthUs: 0};
  },
});

/** A compaction has several batches, and still reaches its end while a fault waits there. */
const FEW_BATCHES = {'compaction-batch-limit': ['10']} as const;
const OF_PROCESS = {needs: ['binary'], comesLast: true} as const;
const CROWD = {...OF_PROCESS, needs: ['binary', 'room']} as const;
const OF_MEMBERS = {
  needs: ['binary', 'operator', 'peers', 'whole cluster'],
  flags: PROCEDURES.removal.flags,
  comesOnce: true,
} as const;

const TIMED = {
  'busy clients': {percent: 30, draw: busyClients},
  'short lease': {percent: 10, draw: shortLease},
  'slow reader': {percent: 12, comesOnce: true, draw: slowReader},
  'long history': {percent: 2, needs: ['room'], comesOnce: true, draw: longHistory},
  'many keys': {percent: 2, needs: ['room'], comesOnce: true, draw: manyKeys},
  'late message': {percent: 12, needs: ['peers'], draw: lateMessage},
  'failing reads': {...OF_PROCESS, percent: 10, draw: failingReads},
  'no descriptors': {...OF_PROCESS, percent: 12, draw: noDescriptors},
  'blocked log': {...OF_PROCESS, needs: ['binary', 'peers'], percent: 12, draw: blockedLog},
  'many watches': {...CROWD, percent: 12, draw: manyWatches},
  'many waiters': {...CROWD, percent: 5, draw: manyWaiters},
  'many leases': {...CROWD, percent: 2, draw: manyLeases},
  'many streams': {...CROWD, percent: 2, draw: manyStreams},
  'slow exit': {...OF_MEMBERS, percent: 60, draw: slowExit},
  'early shutdown': {percent: 10, needs: ['binary', 'operator', 'whole cluster'], draw: earlyShutdown},
  'torn changes': {
    ...OF_MEMBERS,
    needs: [...OF_MEMBERS.needs, 'no strict check', 'whole log'],
    percent: 40,
    draw: tornChanges,
  },
  // These need steady clients, or the cluster of their story.
  'one fault': {percent: 0, draw: oneFault},
  'fault in a state': {percent: 0, isRare: true, draw: faultInState},
  'lost successor': {percent: 0, needs: ['peers'], draw: lostSuccessor},
  'quick elections': {percent: 0, needs: ['peers'], draw: quickElections},
  'total partition': {percent: 0, needs: ['peers'], draw: totalPartition},
  'late votes': {percent: 0, needs: ['peers'], draw: lateVotes},
  'any failpoint': {percent: 0, draw: anyFailpoint},
  'repeated appends': {percent: 0, draw: repeatedAppends},
  'long partition': {percent: 0, comesOnce: true, draw: longPartition},
  // These are only for presets with an order.
  'slow places': scripted(slowPlaces),
  'crash at each failpoint': {...scripted(crashAtEach), flags: FEW_BATCHES},
  'overtaken work': {...scripted(overtakeEach), flags: FEW_BATCHES},
  'lost messages': scripted(loseMessages),
} as const satisfies Record<string, TimedEntry>;

export type SituationName = keyof (typeof STATES & typeof PROCEDURES & typeof WORKS & typeof TIMED);

export const SITUATIONS: Readonly<Record<SituationName, Situation | TimedEntry>> = {
  ...STATES,
  ...PROCEDURES,
  ...WORKS,
  ...TIMED,
};
