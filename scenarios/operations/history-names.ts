// scenarios/operations/history-names.ts: the names of the histories of histories.ts, apart from it so that the help can list them quickly.

export const CAME_FROM = 'came-from:';

export const HISTORY_NAMES: readonly string[] = [
  'fresh',
  'promoted-learner',
  'replaced-member',
  'restored',
  'forced-new',
  `${CAME_FROM}<release>`,
];
