// reports/campaign/testing/sample-report.ts: reports of campaigns for tests: a night with every kind of cause, and one
// whose texts all look like markup.
import type {CostSummary} from '../../baseline/cost-summary.ts';
import type {CampaignReport, ReportedCause, ReportedScenario} from '../campaign-report.ts';

export const scenario = (name: string, runCount: number, counts: Partial<ReportedScenario> = {}): ReportedScenario => ({
  scenario: name,
  runCount,
  violationCount: 0,
  acceptedCount: 0,
  errorCount: 0,
  unknownCount: 0,
  seconds: runCount / 2,
  ...counts,
});

export const LOST_WRITE: ReportedCause = {
  name: '14370',
  status: 'new',
  title: 'An acknowledged write was lost after a power cut',
  check: 'durability',
  severity: 'data',
  detail: 'Fails in every cluster of one member',
  knownBug: {ids: ['14370'], fixedIn: '3.4.21'},
  certainty: 'proven',
  isExplained: true,
  scenarios: [{scenario: 'power-loss', runCount: 7}],
  firstSeen: '2026-12-17',
  command: 'etcdsim replay out/causes/14370/small.json',
  page: 'causes/14370/index.html',
  small: {path: 'causes/14370/small.json', faults: 1, operations: 18},
  runs: [{scenario: 'power-loss', seed: 3007, command: 'etcdsim run power-loss --seed 3007 --release 3.4.20'}],
};

export const EXIT: ReportedCause = {
  name: 'exit-after-restart',
  status: 'open',
  title: 'A member exited after a restart',
  check: 'member-death',
  severity: 'availability',
  certainty: 'unknown',
  isExplained: false,
  scenarios: [{scenario: 'swarm', runCount: 14}],
  firstSeen: '2026-12-04',
  command: 'etcdsim replay out/runs/swarm-12/run.json',
};

const GONE: ReportedCause = {
  name: '17529',
  status: 'resolved',
  title: 'A watch missed an event',
  check: 'watch-reliable',
  severity: 'data',
  knownBug: {ids: ['17529']},
  certainty: 'possible',
  isExplained: true,
  scenarios: [],
  firstSeen: '2026-12-04',
};

export const NIGHT: CampaignReport = {
  outcome: 'failed',
  failOn: 'any',
  command: 'etcdsim campaign swarm power-loss --release 3.4.20 --time 20m --out out',
  codeVersion: '0.2.0',
  releases: ['3.4.20'],
  date: '2026-12-17',
  seconds: 1200,
  causes: [GONE, EXIT, LOST_WRITE],
  scenarios: [scenario('swarm', 2585, {violationCount: 14}), scenario('power-loss', 803, {violationCount: 7})],
  nights: Array.from({length: 14}, (_, at) => {
    const swarm = at === 5 ? 900 : 2585 - ((13 - at) % 3) * 100;
    return {
      date: `2026-12-${String(at + 4).padStart(2, '0')}`,
      runCount: swarm + 803,
      scenarios: {swarm, 'power-loss': 803},
      causes: {
        'exit-after-restart': 14 - ((13 - at) % 4),
        ...(at < 9 && {17529: 200 + at}),
        ...(at === 13 && {14370: 7}),
      },
    };
  }),
  trust: {
    selfCheck: {defect: 'ack-before-fsync', isFound: true, runCount: 1},
    runsMin: 3000,
    replays: {count: 2, passCount: 1, failCount: 1},
    shards: {count: 16, missing: []},
    situations: {count: 79, neverReached: ['disk: full', 'disk: name lost']},
  },
};

/** Markup of HTML, XML, Markdown, GitHub's log and a terminal, and characters that XML does not have. */
export const MARKUP =
  '::error::x ##[error]x </script><img src=x onerror=alert(1)> ]]> "&amp; | `a` ``` *b* [c](d) www.e.test :+1: $f$ %0A\n::error::y\r\n# g\u001b[2J\uffff\ud800🔑';

/** Every text that can come from a user is `text`. */
export const reportWith = (text: string): CampaignReport => {
  const run = {scenario: text, seed: 1, message: text, command: text, page: text};
  const own = {
    name: text,
    title: text,
    check: text,
    detail: text,
    command: text,
    page: text,
    lines: [text],
    runs: [run],
  };
  const scenarios = [{scenario: text, runCount: 1}];
  return {
    ...NIGHT,
    reason: text,
    command: text,
    releases: [text],
    causes: [{...LOST_WRITE, ...own, scenarios, knownBug: {ids: ['a'], title: text}, small: {path: text}}],
    scenarios: [scenario(text, 2, {violationCount: 1, errorCount: 1})],
    trust: {...NIGHT.trust, undecidedRuns: [run], warnings: [text], situations: {count: 1, neverReached: [text]}},
  };
};

export const SAMPLE_COST: CostSummary = {
  comparedCount: 5,
  actionCount: 5,
  skipped: [],
  failsJob: false,
  differences: [
    {
      action: 'a watch of the history',
      measure: 'remainingBytes',
      baseline: 7_000,
      build: 380_000,
      memberCount: 1,
      size: 2,
      curve: {
        dimension: 'revisions',
        sizes: [8, 32, 128],
        baseline: [7_000, 7_000, 7_000],
        build: [30_000, 100_000, 380_000],
      },
      growth: 'from-constant',
      isWarning: true,
      places: [
        {function: 'mvcc.events', line: 'mvcc/events.go:7', amount: 373_000, changedLine: 'server/mvcc/store.go:20'},
      ],
      profiles: {baseline: 'cost/1-1-baseline.pb.gz', build: 'cost/1-1-build.pb.gz'},
      name: 'cost-memory',
      isAccepted: false,
    },
    {
      action: 'a read',
      measure: 'messages',
      baseline: 6,
      build: 3,
      memberCount: 3,
      isWarning: false,
      places: [],
      name: 'cost-network',
      isAccepted: false,
    },
  ],
};
