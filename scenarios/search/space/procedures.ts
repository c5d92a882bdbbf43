// scenarios/search/space/procedures.ts: the situations that an operator makes.
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {Step} from '../../../cluster/setup/steps/steps.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {RESTORE_CHANGES} from '../../../server-core/release/ledger/restore.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {pause, steps} from './moves.ts';
import type {Cast, Situation} from './scene.ts';

export const minorBefore = (release: string): string =>
  minorOf(release).replace(/\d+$/, (minor) => `${Number(minor) - 1}`);

const nothing = (): Move[] => [];

/** With the strict check, etcd rejects each change until all members have been connected for five seconds. */
const OF_MEMBERS = {
  flags: {'strict-reconfig-check': ['false']},
  failpoints: /ConfChange/,
  moments: ['conf-change-appended'],
} as const;

function restoreOf({newName, release, choose}: Cast): Step {
  const canBump = switchesOf(RESTORE_CHANGES, release).restoreRaisesRevision;
  const bump = canBump && choose(true, false) ? {bumpRevision: 1_000, markCompacted: true} : {};
  return {kind: 'snapshot-restore', members: [newName], release, ...bump};
}

export const PROCEDURES = {
  shutdown: {
    percent: 15,
    needs: ['operator'],
    enter: ({member}) => steps({kind: 'stop', member}),
    leave: ({member}) => steps({kind: 'start', member}),
    admits: 'procedures',
    moments: ['stopping', 'started'],
  },
  learner: {
    ...OF_MEMBERS,
    percent: 50,
    needs: ['operator'],
    enter: ({newName: member, release}) =>
      steps({kind: 'add', member, release, learner: true}, {kind: 'start', member}),
    leave: ({newName: member, choose}) => steps({kind: choose('promote', 'promote', 'remove'), member}),
    admits: 'situations',
  },
  'new voter': {
    ...OF_MEMBERS,
    percent: 15,
    // If a lone member fails before it has answered, nobody can tell whether it has added the other one.
    needs: ['operator', 'peers'],
    enter: ({newName: member, release}) => steps({kind: 'add', member, release, learner: false}),
    leave: ({newName: member}) => steps({kind: 'start', member}),
  },
  removal: {
    ...OF_MEMBERS,
    percent: 20,
    needs: ['operator', 'peers'],
    enter: nothing,
    leave: ({member}) => steps({kind: 'remove', member}),
  },
  replacement: {
    ...OF_MEMBERS,
    percent: 15,
    needs: ['operator', 'peers', 'whole cluster'],
    enter: nothing,
    leave: ({member, newName, release}) => steps({kind: 'replace-member', member, by: newName, release}),
  },
  'new peer URL': {
    ...OF_MEMBERS,
    percent: 15,
    needs: ['operator'],
    enter: nothing,
    leave: ({member}) => steps({kind: 'update-peer-url', member}),
  },
  'cancelled downgrade': {
    // With one binary, nothing else executes the code of a downgrade.
    percent: 25,
    needs: ['operator', 'downgrades', 'whole cluster'],
    enter: ({release}) =>
      steps({kind: 'downgrade', action: 'enable', to: minorBefore(release)}, {kind: 'wait-downgrade-ready'}),
    leave: ({release}) => steps({kind: 'downgrade', action: 'cancel', to: minorBefore(release)}),
    admits: 'situations',
  },
  restore: {
    percent: 25,
    needs: ['operator', 'restore tool', 'whole cluster'],
    enter: nothing,
    leave: (cast) => steps({kind: 'snapshot-save', member: cast.member}, restoreOf(cast)),
  },
  'forced cluster': {
    percent: 25,
    needs: ['operator', 'whole cluster'],
    enter: nothing,
    flags: OF_MEMBERS.flags,
    // An operator needs it most when a change of members has gone wrong, and the member has not ended in order.
    leave: ({member, newName, release, choose}) => {
      const add: Step = {kind: 'add', member: newName, release, learner: true};
      const remove: Step = {kind: 'remove', member: newName};
      return [
        ...choose([], [...steps(add), pause(300_000)], [...steps(add, remove), pause(300_000)]),
        ...steps({kind: choose('stop', 'kill', 'kill'), member}, {kind: 'force-new-cluster', member}),
      ];
    },
  },
  /** The cluster does not recover from it, so the search leaves it to the scenario damaged-database. */
  'damaged value': {
    percent: 0,
    needs: ['operator', 'peers'],
    enter: ({member}) => steps({kind: 'damage-value', member}),
    leave: ({member}) => steps({kind: 'start', member}, {kind: 'wait', us: 5_000_000}),
  },
} as const satisfies Record<string, Situation>;
