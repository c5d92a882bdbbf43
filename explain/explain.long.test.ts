// Failures are explained: the right cause, a smaller run, events from that run, and what makes it pass.

import {fileURLToPath} from 'node:url';
import {expect, test, vi} from 'vitest';
import {isFullSweep} from '../base/testing/sample.ts';
import {StepRecording} from '../cluster/evidence/step-recording.ts';
import {runCaseFile} from '../library/file/run-file.ts';
import type {Story} from '../reports/story/story.ts';
import {plain} from '../reports/story/story.ts';
import {storyLines} from '../reports/story/story-text.ts';
import {parsePlan, parseRecordedPlan} from '../scenarios/plan/plan.ts';
import {runPlan} from '../scenarios/plan/run-plan.ts';
import {findSuspect} from './cause/diagnose.ts';
import {type FailedRun, failedRunIn} from './cause/failure.ts';
import {planRepeatable} from './cause/plan-runs.ts';
import {explainRun} from './explain.ts';
import {Budget, UNLIMITED} from './repeat/budget.ts';
import {withMissedRead} from './shrink/harm.ts';
import {untilFailure} from './shrink/until-failure.ts';
import {caseStory} from './story/case-story.ts';
import {eventsOf} from './story/events.ts';
import {lostWriteIn} from './story/lost-write.ts';
import {pictureOf} from './story/picture.ts';

// Hundreds of runs in one test need minutes on a busy machine.
vi.setConfig({testTimeout: 600_000});

/** A fixed number of trials, so that the result does not depend on the machine. */
const limits = {trialsMax: 120, budget: UNLIMITED};

const SEEDS = Array.from({length: 60}, (_, at) => at + 1);
const POWER_CUTS = [3, 5, 7].map((second) => ({
  kind: 'power-off',
  atUs: second * 1_000_000,
  durationUs: 100_000,
  target: {who: 'all'},
}));

const LOST_INDEX = {
  cluster: {
    memberCount: 3,
    release: '0.4.9',
    tickMs: 50,
    electionTicks: 20,
    snapshotCount: 50,
    snapshotCatchUpEntries: 5,
  },
  world: {
    schedulingDelayUsMax: 8,
    starvedOneIn: 500,
    starvedUsMax: 20000,
    linkLatencyUsMin: 1000,
    linkLatencyUsSpread: 50,
    linkLossOneIn: 0,
    fsyncUsMin: 100,
    fsyncUsSpread: 20000,
  },
  traffic: {
    clientCount: 6,
    keyCount: 5,
    operationsPerSecond: 200,
    valueSizeBytes: 8,
    requestTimeoutUs: 1000000,
    weights: {
      put: 41,
      get: 46,
      serializableGet: 0,
      range: 5,
      pastRange: 0,
      delete: 6,
      deleteRange: 1,
      compareAndSwap: 4,
      multiTxn: 4,
      readOnlyTxn: 2,
    },
    watcherCount: 0,
    leaseHolderCount: 0,
    workloads: {v2Users: 2},
  },
  faults: [
    {
      kind: 'bad-sectors',
      atUs: 2000000,
      durationUs: 13638722,
      target: {who: 'named', names: ['m1', 'm2', 'm3']},
      file: 'wal',
      damage: 'corrupt',
      oneIn: 3,
    },
    {kind: 'power-off', atUs: 6638722, durationUs: 8000000, target: {who: 'named', names: ['m1', 'm2', 'm3']}},
  ],
  safetyUs: 18000000,
};

/** The first run of the plan that fails, and does so in the wanted way. */
function firstFailed(fields: object, plant?: string, isWanted = (_: FailedRun) => true) {
  const plan = parsePlan({planVersion: 1, ...fields}, 'test');
  for (const seed of SEEDS) {
    const run = failedRunIn(runPlan(plan, {seed, plant}).record, plan);
    if (run !== undefined && isWanted(run)) return run;
  }
  throw new Error('no run fails');
}

const eventsText = ({events}: Story): string => events.map(({text}) => plain(text)).join('\n');

async function explained(fields: object, plant?: string) {
  const run = firstFailed(fields, plant);
  const explanation = await explainRun(run, {command: 'etcdsim run …', limits});
  if (explanation === undefined) throw new Error('no explanation');
  return explanation;
}

test('a deliberate defect: the write that was lost, and the power cut that it needs', async () => {
  // The run stops at the first vote, before any write and any fault.
  const plan = {
    cluster: {memberCount: 3, release: '3.6.0'},
    traffic: {clientCount: 80, operationsPerSecond: 400},
    faults: POWER_CUTS,
    safetyUs: 8_000_000,
  };
  const {story, small} = await explained(plan, 'ack-before-fsync');
  expect(story.title).toBe('An acknowledged write was lost');
  expect(eventsText(story)).toMatch(
    /loses? power; not synced, and lost: a write to member\/wal\/.*\n(.*\n)?.* without entry \d+\nclient \d reads k0.*: (not found|the old value).*$/,
  );
  expect(story.cause).toMatchObject({kind: 'defect', name: 'ack-before-fsync'});
  expect(story.harmsClients).toBe(true);
  expect(story.small.faults).toBe(1);
  expect(story.small.operations).toBeLessThan(story.original.operations / 2);
  expect(story.variants.find(({note}) => note === 'the cause')?.failed).toBe(0);
  expect(story.events.length).toBeGreaterThanOrEqual(3);
  expect(story.events.length).toBeLessThanOrEqual(9);
  expect(story.events.map(({text}) => plain(text)).join('\n')).toMatch(/before it is on disk|restart.* without entr/);
  expect(story.picture.messages).toContainEqual(
    expect.objectContaining({to: expect.stringMatching(/^client/), text: 'ok'}),
  );
  const again = runPlan(parseRecordedPlan(small.plan, 'small'), {seed: small.seed, plant: small.plant});
  expect(again.record.digest).toBe(small.digest);
});

test('a known bug is named, with proof, those affected and the workaround', async () => {
  const {story} = await explained({
    cluster: {memberCount: 1, release: '3.4.20'},
    world: {fsyncUsMin: 20_000},
    traffic: {clientCount: 2, operationsPerSecond: 30},
    faults: POWER_CUTS,
    safetyUs: 8_000_000,
  });
  expect(story.title).toBe('An acknowledged write was lost');
  expect(story.cause).toMatchObject({kind: 'known-bug', ids: ['14370']});
  expect(story.small.members).toBe(1);
  const lines = storyLines(story, {reproduce: 'etcdsim replay small.json'}).join('\n');
  expect(lines).toMatch(
    /^FAILED {2}\S.*\.\nKnown bug: etcd #14370: .*\nProof: with only this bug fixed, \d+ of \d+ runs pass\./,
  );
  expect(lines).toContain('What to do: Upgrade to 3.4.21, 3.5.5 or newer');
  // No ids, digests or names of checks. A lost file keeps its name.
  expect(lines.replaceAll(/ member\/\S+/g, '')).not.toMatch(/[0-9a-f]{16}|leader-completeness|acknowledged-append/);
});

test('the steps of an upgrade are sentences, and the picture has the member lists', () => {
  const add = (member: string) => ({kind: 'add', member, release: '3.5.19', learner: true});
  const of = (kind: string) => ({kind, member: 'm2'});
  const upgrade = [of('stop'), {...of('replace-binary'), release: '3.6.14'}, of('start')];
  const {plan, seed, finding} = firstFailed({
    cluster: {memberCount: 1, release: '3.5.19'},
    traffic: {clientCount: 1, operationsPerSecond: 1},
    steps: [add('m2'), of('start'), of('promote'), add('m3'), {kind: 'wait', us: 500_000}, ...upgrade],
    faults: [
      {
        kind: 'partition',
        shape: 'isolate',
        clientsToo: false,
        target: {who: 'all'},
        atUs: 0,
        durationUs: 60_000_000,
        when: {step: 'stop'},
      },
    ],
    safetyUs: 60_000_000,
  });
  const steps = new StepRecording();
  const seen = {record: runPlan(plan, {seed, steps}).record, steps, finding};
  const events = eventsOf(seen);
  const texts = events.map(({text}) => plain(text));
  expect(texts.slice(0, 2)).toEqual([
    'm2, added as a learner, is promoted; in the databases it remains a learner',
    'm3 is added as a learner',
  ]);
  expect(texts.slice(-2).join('; ')).toMatch(/^m2 is (re)?started with 3.6.14; m2 .* exits: membership: too many/);
  // The run stops during this fault.
  expect(texts.join()).toContain('cut off');
  const {lanes, states} = pictureOf(seen, events);
  expect(lanes.at(-1)?.spans.at(-1)?.role).toBe('exited');
  expect(states.flatMap(({otherMembers}) => otherMembers)).toContain('m2 learner');
});

test('the picture links an event to its own request and to its snapshot', async () => {
  const file = fileURLToPath(new URL('../scenarios/cases/watch-after-snapshot-8411.case.ts', import.meta.url));
  const run = await runCaseFile(file, {seed: 1, release: '3.3.0', overrides: undefined});
  const story = caseStory({
    original: run,
    small: run,
    known: undefined,
    isMinimal: false,
    trials: 0,
    command: '',
    place: '',
  });
  const of = (parts: Story['picture']['operations' | 'messages'] = [], words: string) => {
    const at = story?.events.findIndex(({text}) => plain(text).includes(words));
    return parts.filter(({event}) => event === at).map(({text}) => text);
  };
  expect(of(story?.picture.messages, 'receives a snapshot')).toEqual(['snapshot']);
  expect(of(story?.picture.operations, 'ok, revision 2')).toEqual([expect.stringMatching(/ok, revision 2$/)]);
});

test('requests after the failure are removed, and a search that a limit ended says so', async () => {
  const run = firstFailed(
    {
      cluster: {memberCount: 3, release: '3.6.0'},
      world: {linkLatencyUsMin: 100, linkLatencyUsSpread: 100, fsyncUsSpread: 50_000},
      traffic: {clientCount: 2, keyCount: 1, operationsPerSecond: 200},
      safetyUs: 20_000_000,
    },
    'stale-read',
  );
  const failure = {plant: 'stale-read', cure: {kind: 'no-defect'}, certainty: 'proven'} as const;
  const short = await untilFailure(run, failure, UNLIMITED);
  expect(short.finding.atUs).toBe(run.finding.atUs);
  expect(short.record.operations.length).toBeLessThan(run.record.operations.length / 2);
  const {story} = await explainRun(run, {command: '', limits: {...limits, budget: new Budget(0)}});
  const lines = storyLines(story, {reproduce: '', shrink: 'again'});
  expect(lines.at(-1)).toBe('Shrinking stopped at its limit. To continue: again');
  expect(lines.join('\n')).toContain('\nNot reduced: ');
  expect(lines.join('\n')).not.toContain('Minimal reproduction');
});

test.runIf(isFullSweep)('a read that misses a lost write is not added if it costs hundreds of requests', () => {
  // After its restart, this release rejects all writes, and clients repeat them.
  const plan = {
    cluster: {memberCount: 1, release: '3.4.20'},
    traffic: {clientCount: 1, keyCount: 1, operationsPerSecond: 1, workloads: {users: 1}},
    faults: [{kind: 'kill', atUs: 1_399_000, durationUs: 100_000, target: {who: 'all'}}],
    safetyUs: 1_600_000,
    continues: true,
  };
  const run = firstFailed(plan, undefined, ({record, finding}) => {
    const lost = lostWriteIn(record, finding);
    return lost !== undefined && lost.read === undefined && record.operations.length < 25;
  });
  const failure = {
    cure: {kind: 'fixes', ids: ['14355'], needs: [], evidence: 'likely'},
    certainty: 'possible',
  } as const;
  expect(withMissedRead(run, failure, UNLIMITED).record.operations.length).toBeLessThanOrEqual(50);
});

test('a watch that is rejected for its token belongs to #12385, not to the other fix of the same release', async () => {
  const file = fileURLToPath(new URL('../scenarios/cases/watch-with-expired-token-12385.case.ts', import.meta.url));
  const verdictWith = async (fix: string) =>
    (await runCaseFile(file, {seed: 1, release: '3.5.5', fixes: [fix], overrides: undefined})).verdict;
  expect([await verdictWith('12385'), await verdictWith('14296')]).toEqual(['ok', 'violation']);
});

test('clients that stay without a valid token on 3.3 belong to #12165', async () => {
  const run = firstFailed({
    cluster: {memberCount: 1, release: '3.3.27'},
    traffic: {clientCount: 1, workloads: {users: 1}},
    faults: [{kind: 'kill', atUs: 4_000_000, durationUs: 100_000, target: {who: 'all'}}],
    safetyUs: 5_000_000,
  });
  expect(run.finding.message).toContain('invalid auth token');
  expect((await findSuspect(planRepeatable(run), UNLIMITED)).cure).toMatchObject({ids: ['12165']});
});

test.runIf(isFullSweep)(
  'the bug of a smaller run is not blamed if its fix helps the original run only by chance',
  async () => {
    // Reduced to one member, this run also fails because 0.4 does not sync its log then.
    const plan = parsePlan({planVersion: 1, ...LOST_INDEX}, 'test');
    const {record} = runPlan(plan, {seed: 2});
    // The fix changes responses of the v2 API, but no event.
    const fixed = runPlan(plan, {seed: 2, fixes: ['2245']}).record;
    expect(fixed.statistics.eventCount).toBe(record.statistics.eventCount);
    expect(fixed.digest).not.toBe(record.digest);
    const run = failedRunIn(record, plan);
    const explanation = run && (await explainRun(run, {command: '', limits: {...limits, trialsMax: 300}}));
    expect(explanation?.story.cause).toMatchObject({ids: ['2245']});
  },
);
