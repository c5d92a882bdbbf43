// reports/campaign/testing/ten-causes.ts: the seventh night on a branch of etcd, with ten invented causes whose names,
// messages and stories are as long as real ones.
import type {CampaignReport, ReportedCause} from '../campaign-report.ts';
import {NIGHT, scenario} from './sample-report.ts';

const RELEASE = '3.8.0-alpha.0';
const buildOf = (night: number): string => `${RELEASE} (commit ${night}e91f298${night})`;
const dateOf = (night: number): string => `2026-12-${11 + night}`;

const FIELDS: readonly (Partial<ReportedCause> & Pick<ReportedCause, 'title'>)[] = [
  {title: 'Panic in shelf.watchableShelf.moveBooks: index out of range [12] with length 12'},
  {title: "A member exited: failed to find database snapshot file (snap: snapshot file doesn't exist)"},
  {title: 'Data race: shelf.watchableShelf.cancelReader and shelf.watchableShelf.syncReadersInBatches'},
  {title: 'Panic in shelf.lender.Renew: nil pointer dereference', isExplained: false},
  {title: 'An acknowledged write was lost after a power cut', bugOnModel: {ids: ['14370']}},
  {title: 'Members have different state after a restart and a received snapshot: leases'},
  {title: 'A watch missed an event at its start', bugOnModel: {ids: ['18089']}},
  {title: 'The cluster did not recover: Unavailable: etcdserver: request timed out, possibly due to connection lost'},
  {title: 'A user had access without a permission: Watch', status: 'accepted'},
  {title: 'A progress notification came too early', status: 'resolved', scenarios: [], command: undefined},
];

const firstNightOf = (at: number): number => (at < 3 ? 6 : 9 - at - Number(at === 3));

const causes = FIELDS.map((fields, at): ReportedCause => {
  const printedName = `member-exited-index-out-range-shelf-lenders-4d5d5${at}`;
  const small = `causes/${printedName}/small.json`;
  return {
    name: `${'member-exited-runtime-error-'.repeat(5)}${at}`,
    printedName,
    status: at < 3 ? 'new' : 'open',
    check: 'panic',
    severity: 'availability',
    detail: `Message: ${'a long message of etcd '.repeat(7)}ends`,
    certainty: 'unknown',
    isExplained: true,
    releases: [RELEASE],
    scenarios: [{scenario: 'search', runCount: 1 + at * 17}],
    firstSeen: dateOf(firstNightOf(at)),
    command: `etcdsim replay report/${small}`,
    page: `causes/${printedName}/index.html`,
    small: {path: small, faults: 2, requests: 88},
    binary: {
      model: [`The model of ${RELEASE} does not fail in this way in 24 runs, so it names no known bug.`],
      events: Array.from(
        {length: 90},
        () => `  5.281 s  KV/Txn {success: [${'{request_put: {key: "k"}}, '.repeat(9)}]}`,
      ),
      debug: `etcdsim debug report/${small}`,
      bisect: `etcdsim run --plan report/${small} --binary bin/etcd --seeds 1..5 --bisect`,
    },
    ...fields,
  };
});

export const TEN_CAUSES: CampaignReport = {
  ...NIGHT,
  releases: [RELEASE],
  builds: [buildOf(6)],
  causes,
  scenarios: [
    scenario('search', 1250, {violationCount: 484, acceptedCount: 137}),
    scenario('lease.case.ts', 1),
    ...Array.from({length: 39}, (_, at) => scenario(`rolling-restart-${at}`, at % 2)),
  ],
  skipped: Array.from({length: 15}, (_, at) => `upgrade-${at}`),
  nights: Array.from({length: 7}, (_, night) => ({
    date: dateOf(night),
    runCount: 1270,
    builds: [buildOf(night)],
    causes: Object.fromEntries(
      causes.flatMap(({name, status}, at) =>
        night < firstNightOf(at) || (status === 'resolved' && night === 6) ? [] : [[name, 3 + ((night * at) % 5)]],
      ),
    ),
  })),
  trust: {
    selfCheck: NIGHT.trust.selfCheck,
    untestedApi: ['KV/RangeRequest.continue_token'],
    warnings: [`${'A warning can take two lines. '.repeat(6)}This one does.`],
  },
};
