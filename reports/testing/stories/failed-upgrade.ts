// reports/testing/stories/failed-upgrade.ts: an upgrade that fails because of how members joined. Times and texts are those of a real run.
import {code, type MemberState, type Story, strong} from '../../story/story.ts';
import {bad, event, member, type SpanRow} from './rows.ts';

const OLD = '3.5.19';
const NEW = '3.6.14';

const end = 15_112_000;
const lane = (name: string, spans: readonly SpanRow[], toUs = end) => member(name, spans, toUs, OLD);
const m4 = lane('m4', [
  [5_119_894, 'learner', 2],
  [5_741_831, 'follower', 2],
  [5_763_622, 'leader', 3],
  [11_435_148, 'follower', 4],
  [15_100_342, 'starting', 0],
  [15_103_199, 'exited', 0],
]);

const LANES = [
  lane('m1', [[0, 'follower', 2]], 6_122_623),
  lane('m2', [[0, 'follower', 2]], 12_871_539),
  lane('m3', [
    [0, 'follower', 2],
    [1_713_082, 'leader', 2],
    [5_761_541, 'follower', 3],
    [11_437_015, 'follower', 4],
  ]),
  {
    ...m4,
    releases: [
      {fromUs: 5_119_894, toUs: 15_100_342, release: OLD},
      {fromUs: 15_100_342, toUs: end, release: NEW},
    ],
  },
  lane('m5', [
    [10_639_155, 'learner', 3],
    [11_202_386, 'follower', 3],
    [11_437_015, 'leader', 4],
  ]),
];

/** From a time on: the members according to raft, and those in the database that 3.6 reads. */
const LISTS = [
  [0, 'm1 voter, m2 voter, m3 voter', ''],
  [5_119_894, 'm1 voter, m2 voter, m3 voter, m4 learner', ''],
  [5_741_831, 'm1 voter, m2 voter, m3 voter, m4 voter', 'm1 voter, m2 voter, m3 voter, m4 learner'],
  [6_122_623, 'm2 voter, m3 voter, m4 voter', 'm2 voter, m3 voter, m4 learner'],
  [10_639_155, 'm2 voter, m3 voter, m4 voter, m5 learner', 'm2 voter, m3 voter, m4 learner, m5 learner'],
  [11_202_386, 'm2 voter, m3 voter, m4 voter, m5 voter', 'm2 voter, m3 voter, m4 learner, m5 learner'],
  [12_871_539, 'm3 voter, m4 voter, m5 voter', 'm3 voter, m4 learner, m5 learner'],
] as const;

/** A state of each member whenever its role or a list changes. */
const states = LANES.flatMap(({name, spans, releases}) => {
  const times = [...new Set([...spans.map(({fromUs}) => fromUs), ...LISTS.map(([atUs]) => atUs)])].sort(
    (a, b) => a - b,
  );
  return times.flatMap((atUs): MemberState[] => {
    const span = spans.find(({fromUs, toUs}) => fromUs <= atUs && atUs < toUs);
    const [, members = '', otherMembers = ''] = LISTS.findLast(([fromUs]) => fromUs <= atUs) ?? [];
    if (span === undefined) return [];
    const stored = otherMembers === '' ? [] : otherMembers.split(', ');
    return [
      {
        atUs,
        member: name,
        role: span.role,
        term: span.term,
        release: releases.findLast(({fromUs}) => fromUs <= atUs)?.release ?? OLD,
        log: {firstIndex: 1, terms: [], syncedIndex: 0, lost: []},
        commitIndex: 0,
        appliedIndex: 0,
        facts: [
          {title: 'members, as it lists them', lines: members.split(', '), wrong: []},
          {title: 'members in its database', lines: stored, wrong: stored.filter((line) => !members.includes(line))},
        ],
        store: [],
        members: members.split(', '),
        otherMembers: stored,
      },
    ];
  });
});

/** Two members joined as learners; the first member on 3.6 reads that they still are. */
export const failedUpgrade: Story = {
  title: 'etcd 3.6.14 does not start in a healthy 3.5.19 cluster',
  emphasis: 'does not start',
  why: ['The database of every member still lists m4 and m5 as learners, although both were promoted.'],
  cause: {
    certainty: 'proven',
    kind: 'known-bug',
    ids: ['19557'],
    title: '3.5.1 to 3.5.19 do not write a promotion to the database, and 3.6 reads it there',
    affects: 'Clusters whose members joined as learners (kubeadm, k3s) before 3.5.20.',
    workaround: 'Upgrade every member to 3.5.33 first, then to 3.6.',
  },
  run: {
    scenario: 'rolling-upgrade',
    seed: 8,
    releases: [OLD, NEW],
    command: 'etcdsim run rolling-upgrade --seed 8 --path 3.5.19,3.6.14 --cluster-history promoted-learner',
    codeVersion: '0.2.0 (0f99401)',
    digest: 'c2f3b3041e0cb68f',
  },
  events: [
    bad(
      5_741_831,
      'm4',
      'm4 joined as a learner and is promoted. In raft it is a voter. ',
      strong('3.5.19 does not write the promotion to its database'),
      ', where m4 is still a learner.',
    ),
    bad(
      11_202_386,
      'm5',
      'The same happens to m5. m1 and m2 are removed. ',
      code('etcdctl member list'),
      ' shows three voters, because 3.5 never reads the database copy.',
    ),
    event(15_100_342, 'operator', ['You upgrade the first member, m4, to 3.6.14.']),
    bad(
      15_103_199,
      'm4',
      '3.6 is the first release that reads members from the database. It finds ',
      strong('two learners, but allows only one'),
      ', and exits: ',
      code('membership: too many learner members in cluster'),
      '.',
    ),
  ],
  guarantee: {
    text: 'every minor release can be upgraded to the next one without downtime',
    source: 'etcd.io, Upgrading etcd clusters',
    check: 'member-exits',
  },
  variants: [
    {change: 'unchanged', failed: 3, runs: 3, note: ''},
    {change: 'with #19557 fixed', failed: 0, runs: 5, note: 'the cause'},
    {
      change: 'the cluster was created with 3.5.20',
      failed: 0,
      runs: 3,
      note: '3.5.20 writes promotions to the database',
    },
  ],
  harmsClients: false,
  original: {faults: 0, steps: 33, members: 3, operations: 405},
  small: {faults: 0, steps: 9, members: 1, operations: 6, trials: 103, cpuSeconds: 28},
  picture: {
    showsLogs: false,
    fromUs: 0,
    toUs: end,
    lanes: [{name: 'operator', kind: 'operator', spans: [], releases: []}, ...LANES],
    messages: [],
    operations: [
      {lane: 'operator', fromUs: 5_119_894, toUs: 5_741_831, text: 'add m4, promote', outcome: 'ok', event: 0},
      {lane: 'operator', fromUs: 10_639_155, toUs: 11_202_386, text: 'add m5, promote', outcome: 'ok', event: 1},
      {lane: 'operator', fromUs: 15_094_756, toUs: 15_100_342, text: 'upgrade m4 to 3.6.14', outcome: 'ok', event: 2},
    ],
    faults: [],
    states,
  },
};
