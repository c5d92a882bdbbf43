// scenarios/search/space/works.ts: the situations in which a request makes a member work for a while, or in the background.

import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {call, endWatches, numbered, renewal, revisionAt, watch} from './calls.ts';
import {requests, requestsAt} from './moves.ts';
import type {Cast, Situation} from './scene.ts';

const WATCH_STREAM = 15;
const LEASE = reference({$: 'lease', slot: 0});

/** A power cut can tear a record only if it has several sectors. */
const LONG_VALUE = reference({$: 'repeat', text: 'w', count: 9_000});

const put = (key: string, value = numbered('w')): PlannedCall => call('KV/Put', {key, value});
const puts = (): Move[] => [requests('some puts', {...call('KV/Put', {key: 'a', value: numbered('w')}), times: 12})];

/** The work follows a write at once, so that this is neither committed nor followed by another one. */
const afterWrite = ({choose}: Cast, work: PlannedCall): Move[] => [
  requests('the work', put('b'), choose(put('a'), call('KV/DeleteRange', {key: 'b'})), work),
];

export const WORKS = {
  write: {
    percent: 25,
    enter: () => [],
    leave: ({choose}) => [
      requests(
        'writes',
        put('a'),
        choose(put('b'), put('b', LONG_VALUE)),
        ...choose([call('Maintenance/Hash')], [], []),
      ),
    ],
    failpoints: /^raft.*(Send|Save|Advance)$|^wal|EntryNormal|DBTxn|CommitHook|^(before|after)Commit|WritebackBuf/,
  },
  'raft snapshot': {
    percent: 4,
    needs: ['snapshots'],
    enter: () => [],
    leave: ({backlog}) => [backlog],
    failpoints: /WALSaveSnap/,
  },
  compaction: {
    percent: 40,
    flags: {'compaction-batch-limit': ['1', '1', '2', '10'], 'compaction-sleep-interval': ['1ms', '10ms']},
    enter: (cast) => cast.choose(puts(), [], []),
    leave: (cast) => {
      const revision = revisionAt('head', cast.choose(0, 0, 0, -1, -3));
      return afterWrite(cast, call('KV/Compact', {revision, physical: cast.choose(false, false, true)}));
    },
    failpoints: /^compact/,
    moments: ['compacting'],
  },
  defragmentation: {
    percent: 25,
    enter: () => [],
    leave: (cast) => afterWrite(cast, call('Maintenance/Defragment')),
    failpoints: /^defrag/,
  },
  backup: {percent: 5, enter: () => [], leave: (cast) => afterWrite(cast, call('Maintenance/Snapshot'))},
  'work for a lease': {
    percent: 12,
    role: 'leader',
    enter: () => [requests('a lease', {...call('Lease/LeaseGrant', {TTL: 600}), bind: {kind: 'lease', slot: 0}})],
    leave: () => [requestsAt('all', 'a renewal', renewal(LEASE), call('Lease/LeaseTimeToLive', {ID: LEASE}))],
    failpoints: /Lease/,
  },
  'work for a watch': {
    percent: 6,
    enter: () => [requests('a watch', endWatches(WATCH_STREAM), watch(WATCH_STREAM))],
    leave: puts,
    failpoints: /Watch/,
  },
} as const satisfies Record<string, Situation>;
