// reports/testing/stories/lost-write.ts: a write that is lost in a cluster of three. Times and texts are those of a real run.
import {code, type Story, strong} from '../../story/story.ts';
import {bad, event, member, messagesOf, statesOf} from './rows.ts';

const end = 3_066_300;
const eight = {terms: '11122222', synced: 3};
const nine = {terms: '111222222', synced: 3};
const has = 'k0 = 0.1, revision 2';

/** Two followers acknowledge an entry before it is on disk; then all members lose power. */
export const lostWrite: Story = {
  title: 'An acknowledged write was lost',
  emphasis: 'lost',
  why: [
    'The members acknowledged ',
    code('k0 = 0.1'),
    ' before it was on disk. After one power cut, no member had it.',
  ],
  cause: {
    certainty: 'proven',
    kind: 'defect',
    name: 'ack-before-fsync',
    summary: 'A follower acknowledges entries before it has called fsync.',
  },
  run: {
    scenario: 'power-loss',
    seed: 1,
    releases: ['3.6.0'],
    command: 'etcdsim run power-loss --seed 1 --plant ack-before-fsync',
    codeVersion: '0.2.0 (0f99401)',
    digest: 'a760b3041e0cb68f',
  },
  events: [
    event(1_436_594, 'c1', [
      'Client c1 writes ',
      code('k0 = 0.1'),
      ' through m3, which forwards it to the leader, m1.',
    ]),
    event(1_438_818, 'm1', ['m1 appends it as ', strong('entry 9'), ' and sends it to m2 and m3.']),
    {
      ...bad(
        1_440_004,
        'm3',
        'm2 and m3 write entry 9 to their log files and acknowledge it. ',
        strong('Neither has called fsync.'),
        ' The entry is in memory only.',
      ),
      otherLanes: ['m2'],
    },
    event(1_443_202, 'c1', ['m1 has a majority and commits the entry. c1 receives ', strong('ok, revision 2'), '.']),
    bad(
      1_450_000,
      'm1',
      'All three lose power. After the restart m1 has 7 entries, m2 has 3 and m3 has 4. ',
      strong('Entry 9 is lost on all members.'),
    ),
    event(3_055_666, 'm1', ['m1 is elected again and writes different entries as 8 and 9.']),
    bad(
      3_065_442,
      'c1',
      'c1 reads ',
      code('k0'),
      ': ',
      strong('not found'),
      ', at revision 1. It had already received revision 2.',
    ),
  ],
  guarantee: {
    text: 'an entry that a member acknowledged is still in its log after a restart',
    source: 'raft thesis, section 3.8; etcd, server/etcdserver/raft.go',
    check: 'acknowledged-append',
  },
  variants: [
    {change: 'unchanged', failed: 14, runs: 20, note: ''},
    {change: 'fsync before acknowledging (defect disabled)', failed: 0, runs: 20, note: 'the cause'},
    {change: 'kill -9 instead of the power cut', failed: 0, runs: 20, note: 'the page cache survives'},
    {change: 'no power cut', failed: 0, runs: 20, note: ''},
    {
      change: 'only one follower loses power',
      failed: 11,
      runs: 20,
      note: 'the guarantee is broken, but no write is lost yet',
    },
  ],
  harmsClients: true,
  original: {faults: 7, steps: 0, members: 5, operations: 353},
  small: {faults: 1, steps: 0, members: 3, operations: 8, trials: 104, cpuSeconds: 17},
  picture: {
    showsLogs: true,
    fromUs: 1_435_800,
    toUs: end,
    lanes: [
      {name: 'c1', kind: 'client', spans: [], releases: []},
      member(
        'm3',
        [
          [1_435_800, 'follower', 2],
          [1_450_000, 'down', 0],
          [1_550_000, 'starting', 0],
          [1_780_977, 'follower', 2],
          [3_054_576, 'follower', 3],
        ],
        end,
        '3.6.0',
      ),
      member(
        'm1',
        [
          [1_435_800, 'leader', 2],
          [1_450_000, 'down', 0],
          [1_551_352, 'follower', 2],
          [3_053_489, 'candidate', 3],
          [3_055_666, 'leader', 3],
        ],
        end,
        '3.6.0',
      ),
      member(
        'm2',
        [
          [1_435_800, 'follower', 2],
          [1_450_000, 'down', 0],
          [1_551_402, 'follower', 2],
          [3_054_571, 'follower', 3],
        ],
        end,
        '3.6.0',
      ),
    ],
    operations: [
      {
        lane: 'c1',
        fromUs: 1_436_594,
        toUs: 1_443_232,
        text: 'put k0 = 0.1 -> ok, revision 2',
        outcome: 'ok',
        event: 3,
      },
      {
        lane: 'c1',
        fromUs: 3_054_800,
        toUs: 3_065_442,
        text: 'get k0 -> not found, revision 1',
        outcome: 'ok',
        event: 6,
      },
    ],
    messages: messagesOf([
      ['c1', 'm3', 1_436_594, 1_437_594, 0, 'put'],
      ['m3', 'm1', 1_437_750, 1_438_750, 0, 'propose'],
      ['m1', 'm3', 1_438_867, 1_439_867, 1, 'entry 9'],
      ['m1', 'm2', 1_438_892, 1_439_892, 1, 'entry 9'],
      ['m3', 'm1', 1_440_004, 1_441_004, 2, '9 stored'],
      ['m2', 'm1', 1_440_054, 1_441_054, 2, '9 stored'],
      ['m1', 'm3', 1_441_088, 1_442_088, 3, 'commit 9'],
      ['m1', 'm2', 1_441_127, 1_442_127],
      ['m3', 'c1', 1_442_202, 1_443_202, 3, 'ok'],
      ['m1', 'm3', 3_055_676, 3_056_676, 5, 'entry 8'],
      ['m1', 'm2', 3_055_676, 3_056_676, 5, 'entry 8'],
      ['m3', 'm1', 3_056_727, 3_057_727],
      ['m2', 'm1', 3_056_764, 3_057_764],
      ['m1', 'm3', 3_057_772, 3_058_772, 5, 'entries 5 to 9'],
      ['m1', 'm2', 3_057_882, 3_058_882, 5, 'entries 4 to 9'],
      ['m3', 'm1', 3_058_872, 3_059_872],
      ['m2', 'm1', 3_059_000, 3_060_000],
    ]),
    faults: [{fromUs: 1_450_000, toUs: 1_550_000, members: ['m1', 'm2', 'm3'], text: 'power cut'}],
    states: [
      ...statesOf('m3', '3.6.0', [
        [1_435_800, 'follower', 2, eight, 8, 'no k0'],
        [1_439_916, 'follower', 2, nine, 8, 'no k0'],
        [1_442_138, 'follower', 2, nine, 9, has],
        [1_450_000, 'down', 0, {terms: '1112', synced: 4, lost: [5, 6, 7, 8, 9]}, 0, ''],
        [1_780_977, 'follower', 2, {terms: '1112', synced: 4, lost: [5, 6, 7, 8, 9]}, 3, 'no k0'],
        [3_054_576, 'follower', 3, {terms: '1112', synced: 4}, 3, 'no k0'],
        [3_058_808, 'follower', 3, {terms: '111222233', synced: 4}, 4, 'no k0'],
        [3_061_036, 'follower', 3, {terms: '11122223333', synced: 4}, 9, 'no k0'],
      ]),
      ...statesOf('m1', '3.6.0', [
        [1_435_800, 'leader', 2, eight, 8, 'no k0'],
        [1_438_818, 'leader', 2, nine, 8, 'no k0'],
        [1_441_051, 'leader', 2, nine, 9, has],
        [1_450_000, 'down', 0, {terms: '1112222', synced: 7, lost: [8, 9]}, 0, ''],
        [1_551_352, 'follower', 2, {terms: '1112222', synced: 7, lost: [8, 9]}, 4, 'no k0'],
        [3_053_489, 'candidate', 3, {terms: '1112222', synced: 7}, 4, 'no k0'],
        [3_055_666, 'leader', 3, {terms: '111222233', synced: 7}, 4, 'no k0'],
        [3_057_889, 'leader', 3, {terms: '11122223333', synced: 7}, 4, 'no k0'],
        [3_059_936, 'leader', 3, {terms: '11122223333', synced: 7}, 9, 'no k0'],
      ]),
      ...statesOf('m2', '3.6.0', [
        [1_435_800, 'follower', 2, eight, 8, 'no k0'],
        [1_439_896, 'follower', 2, nine, 8, 'no k0'],
        [1_442_143, 'follower', 2, nine, 9, has],
        [1_450_000, 'down', 0, {terms: '111', synced: 3, lost: [4, 5, 6, 7, 8, 9]}, 0, ''],
        [1_551_402, 'follower', 2, {terms: '111', synced: 3, lost: [4, 5, 6, 7, 8, 9]}, 3, 'no k0'],
        [3_054_571, 'follower', 3, {terms: '111', synced: 3}, 3, 'no k0'],
        [3_058_948, 'follower', 3, {terms: '111222233', synced: 3}, 4, 'no k0'],
      ]),
    ],
    entry: {index: 9, term: 2, text: 'the write of c1'},
  },
};
