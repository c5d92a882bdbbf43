// The scenarios of the generator in scenarios/search/.
import {presetScenario} from '../search/preset.ts';

export const search = presetScenario({
  name: 'search',
  summary:
    'a random subset of all requests, faults and steps; faults are timed to hit members in rare states, such as during a snapshot',
  promise: 'safety during all faults, and progress after them',
  memberCounts: [1, 1, 1, 3, 3],
  steps: {percent: 15, upgradePercent: 20},
  hasIntermediaries: true,
});

export const randomRequests = presetScenario({
  name: 'random-requests',
  summary: 'random requests with every RPC and option, while members crash, pause or lose their connections',
  promise: 'responses, watch events and databases are those of the model',
  share: 4,
  memberCounts: [1, 1, 3],
  topics: {writes: 0, schema: 80, members: 40, locks: 30, users: 30, maintenance: 50},
  faults: {'*': 0, kill: 100, 'power-off': 50, partition: 50, pause: 50},
  situations: {'*': 0, 'busy clients': 100, 'many keys': 10},
});

export const functionFaults = presetScenario({
  name: 'function-faults',
  summary:
    'goroutines of a binary stall at random Go functions, locks and channels, and members crash there or around a write, a sync or a rename',
  promise: 'no moment of a stall or a crash violates a guarantee',
  share: 4,
  memberCounts: [1, 3, 3],
  faults: {'*': 0, function: 100, stalls: 70},
  situations: {
    'busy clients': 60,
    compaction: 50,
    defragmentation: 50,
    'deposed leader': 0,
    'late message': 0,
    outage: 0,
  },
});
