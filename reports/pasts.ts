// reports/pasts.ts: what a cluster has been through, as the condition after "if". Explanations and the answers of `upgrade` use the same words.

export const PAST_CONDITIONS = {
  'replaced-member': 'a member was replaced',
  'promoted-learner': 'a member joined as a learner',
  restored: 'the cluster was restored from a snapshot',
  'forced-new': 'a member was once started with --force-new-cluster',
} as const;

export type PastName = keyof typeof PAST_CONDITIONS;
