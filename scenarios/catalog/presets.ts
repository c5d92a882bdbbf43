// The scenarios of the generator in scenarios/search/.
import {presetScenario} from '../search/preset.ts';

export const search = presetScenario({
  name: 'search',
  summary: 'a random subset of all requests, faults and steps, aimed at members in the middle of rare work',
  promise: 'safety during all faults, and progress after them',
  share: 40,
  memberCounts: [1, 1, 3, 3, 3],
  steps: {percent: 15, upgradePercent: 15},
});
