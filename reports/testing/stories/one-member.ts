// reports/testing/stories/one-member.ts: a write that is lost in a cluster of one. Times and texts are those of a real run.
import {code, type Story, strong} from '../../story/story.ts';
import {bad, event, member, messagesOf, statesOf} from './rows.ts';

const end = 3_011_500;

/** A cluster of one member answers before its log is on disk: a known bug. */
export const lostWriteOfOneMember: Story = {
  title: 'An acknowledged write was lost',
  emphasis: 'lost',
  why: ['A one-member cluster returned ', code('ok'), ' before the write was on disk.'],
  cause: {
    certainty: 'proven',
    kind: 'known-bug',
    ids: ['14370'],
    title: 'A single member answers before its log is on disk',
    affects:
      'Clusters with one member (kind, minikube, single control planes), on a power failure or a crash of the machine.',
    workaround: 'Upgrade to 3.4.21, 3.5.5 or newer.',
  },
  run: {
    scenario: 'power-loss',
    seed: 7,
    releases: ['3.4.20'],
    command: 'etcdsim run power-loss --seed 7 --members 1 --release 3.4.20',
    codeVersion: '0.2.0 (0f99401)',
    digest: 'b1f3b3041e0cb68f',
  },
  events: [
    event(1_878_698, 'c1', [
      'Client c1 writes ',
      code('k0 = 0.2'),
      '. m1, the only member, appends it as ',
      strong('entry 9'),
      '.',
    ]),
    bad(
      1_879_724,
      'm1',
      'm1 applies entry 9 and returns ',
      strong('ok, revision 5'),
      ' immediately. The log is written at the same time, but ',
      strong('it would be on disk only 3 ms later'),
      '.',
    ),
    bad(
      1_880_513,
      'm1',
      'The power fails 0.8 ms later. After the restart m1 has 8 entries. ',
      strong('Entry 9 is lost.'),
    ),
    bad(
      2_991_651,
      'c1',
      'c1 reads the old value, ',
      code('0.1'),
      ', at revision 4. It had already received revision 5.',
    ),
    bad(
      3_010_820,
      'c2',
      'c2 writes ',
      code('1.5'),
      ' and receives ',
      strong('revision 5'),
      ': two writes now have the same revision.',
    ),
  ],
  guarantee: {
    text: 'an acknowledged write survives any restart',
    source: 'etcd.io, API guarantees: durability',
    check: 'durability',
  },
  variants: [
    {change: 'unchanged', failed: 6, runs: 20, note: ''},
    {change: 'with #14370 fixed', failed: 0, runs: 20, note: 'the cause'},
    {change: 'etcd 3.4.21', failed: 0, runs: 20, note: 'contains the fix'},
    {change: '3 members, all lose power', failed: 0, runs: 20, note: 'only single members are affected'},
    {change: 'kill -9 instead of the power cut', failed: 0, runs: 20, note: 'the page cache survives'},
  ],
  harmsClients: true,
  original: {faults: 8, steps: 0, members: 1, operations: 48},
  small: {faults: 1, steps: 0, members: 1, operations: 18, trials: 155, cpuSeconds: 11},
  picture: {
    showsLogs: true,
    fromUs: 1_878_200,
    toUs: end,
    lanes: [
      {name: 'c1', kind: 'client', spans: [], releases: []},
      member(
        'm1',
        [
          [1_878_200, 'leader', 2],
          [1_880_513, 'down', 0],
          [1_980_513, 'follower', 2],
          [2_984_545, 'leader', 3],
        ],
        end,
        '3.4.20',
      ),
      {name: 'c2', kind: 'client', spans: [], releases: []},
    ],
    operations: [
      {
        lane: 'c1',
        fromUs: 1_878_698,
        toUs: 1_880_734,
        text: 'put k0 = 0.2 -> ok, revision 5',
        outcome: 'ok',
        event: 0,
      },
      {lane: 'c1', fromUs: 2_988_400, toUs: 2_991_651, text: 'get k0 -> 0.1, revision 4', outcome: 'ok', event: 3},
      {
        lane: 'c2',
        fromUs: 3_008_794,
        toUs: 3_010_820,
        text: 'put k0 = 1.5 -> ok, revision 5',
        outcome: 'ok',
        event: 4,
      },
    ],
    messages: messagesOf([
      ['c1', 'm1', 1_878_698, 1_879_698, 0, 'put'],
      ['m1', 'c1', 1_879_724, 1_880_724, 1, 'ok, revision 5'],
      ['c1', 'm1', 2_988_619, 2_989_619, 3, 'get'],
      ['m1', 'c1', 2_990_651, 2_991_651, 3, '0.1'],
      ['c2', 'm1', 3_008_794, 3_009_794, 4, 'put'],
      ['m1', 'c2', 3_009_820, 3_010_820, 4, 'ok, revision 5'],
    ]),
    faults: [{fromUs: 1_880_513, toUs: 1_980_513, members: ['m1'], text: 'power cut'}],
    states: statesOf('m1', '3.4.20', [
      [1_878_200, 'leader', 2, {terms: '11111222', synced: 8}, 8, 'k0 = 0.1, revision 4'],
      [1_879_701, 'leader', 2, {terms: '111112222', synced: 8}, 9, 'k0 = 0.2, revision 5'],
      [1_880_513, 'down', 0, {terms: '11111222', synced: 8, lost: [9]}, 0, ''],
      [1_981_483, 'follower', 2, {terms: '11111222', synced: 8, lost: [9]}, 8, 'k0 = 0.1, revision 4'],
      [2_984_545, 'leader', 3, {terms: '1111122233', synced: 10}, 10, 'k0 = 0.1, revision 4'],
      [3_009_808, 'leader', 3, {terms: '11111222333', synced: 10}, 11, 'k0 = 1.5, revision 5'],
    ]),
    entry: {index: 9, term: 2, text: 'the write of c1'},
  },
};
