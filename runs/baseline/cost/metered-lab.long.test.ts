// The meters against Go's and etcd's own counters, on a binary with symbols and on a stripped one.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../../base/testing/outside.ts';
import {findBuilds} from '../../../cluster/engines/binary/find-builds.ts';
import {call} from '../../../scenarios/search/space/calls.ts';
import {requests, SETTLE} from '../../../scenarios/search/space/moves.ts';
import {ONE} from '../experiments/draft.ts';
import {Lab} from '../experiments/lab.ts';
import {meter} from './metered-lab.ts';

const [real, current] = [findRealBinaries(), findCurrentBinaries()];
const SPAN_BYTES = 8_192;
const sumOf = (amounts) => amounts.reduce((sum, one) => sum + one, 0);

test.runIf(real.size > 0 && current.size > 0).each(['3.5.16', '3.7.5'])('the counts of %s are its own', (name) => {
  const path = real.get(name) ?? join(current.get(name), 'etcd');
  const [[release, build]] = Object.entries(findBuilds([{path, place: 'the test'}]));
  const moves = [requests('puts', {...call('KV/Put', {key: 'a', value: 'v'.repeat(1_000)}), times: 100}), SETTLE];
  const seen = [];
  function* measure(_gauge, move, meters) {
    if (move === 1) return;
    meters.record(true);
    const [reading, again] = [meters.read(), meters.read()];
    // Otherwise, Go's counter lacks what is still in its caches.
    yield* meters.collect();
    const {body: page} = yield* meters.hands.requester.get('/metrics', 'm1');
    const metric = (name) => Number(new RegExp(`^${name} (.*)`, 'm').exec(page)[1]);
    const [{sites, allocated}] = reading.heaps;
    expect(again).toEqual(reading);
    seen.push({
      bytes: sumOf(allocated.map((count, at) => count * sites[at].objectBytes)),
      ownBytes: metric('go_memstats_alloc_bytes_total'),
      syncs: reading.syncs,
      // bbolt syncs twice in each commit.
      ownSyncs:
        metric('etcd_disk_wal_fsync_duration_seconds_count') +
        2 * metric('etcd_disk_backend_commit_duration_seconds_count'),
    });
  }
  // The first pages of metrics allocate more than later ones.
  const draft = {site: ONE, actions: [], moves};
  expect(
    meter(
      new Lab({release, build}, {hasExemptions: true}),
      [
        {draft, measure},
        {draft, measure},
      ],
      1,
    ),
  ).toBeUndefined();
  const grown = (field) => seen[3][field] - seen[2][field];
  expect(grown('syncs')).toBe(grown('ownSyncs'));
  // After the collection, the member serves its connection. Go counts those objects only if they fill a span.
  expect(Math.abs(grown('bytes') - grown('ownBytes'))).toBeLessThan(SPAN_BYTES);
  expect(grown('bytes')).toBeGreaterThan(100 * 1_000);
});
