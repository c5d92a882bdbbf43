// Every member is replaced by one on another machine, with the next release of the path, if any.
import * as fc from 'fast-check';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {SINGLE_RELEASES, UPGRADE_PATHS} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkReplacementPath} from '../operations/paths.ts';

export const replaceAllMembers = lifeScenario({
  name: 'replace-all-members',
  summary: 'each member is removed and replaced by a new one on another machine, release by release',
  promise: 'no data depends on the removed members',
  paths: fc.oneof(
    SINGLE_RELEASES.map((release) => [release]),
    UPGRADE_PATHS,
  ),
  takesOneRelease: true,
  checkPath: checkReplacementPath,
  memberCounts: [3, 3, 5],
  steps: ({path, rolling, newName}) => {
    const rounds = path.length === 1 ? path : path.slice(1);
    let [present, count] = [rolling.order, 0];
    const steps: Step[] = [];
    for (const release of rounds) {
      const next = present.map(() => newName(count++));
      for (const [index, by] of next.entries()) {
        steps.push({kind: 'replace-member', member: present[index] as string, by, release}, {kind: 'wait-healthy'});
      }
      present = next;
    }
    return steps;
  },
});
