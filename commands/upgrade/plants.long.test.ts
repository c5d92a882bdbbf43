// Each deliberate defect (cluster/plants.ts) in each kind of run. All kinds have one end and one judge, so each finds every defect that it can meet.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {sampled} from '../../base/testing/sample.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {type Setting, usualIn} from '../../deployment/steps/setting.ts';
import {failureOf} from '../../deployment/steps/walk.ts';
import type {FaultSpec} from '../../library/api/faults.ts';
import type {Flags} from '../../library/api/member.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {runCase} from '../../library/run/simulate.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';

const SEEDS = Array.from({length: 60}, (_, at) => at + 1);

/** Seeds with which the plan of a defect has found it. They are tried first; if a change moves the failure, the others follow. */
const KNOWN_SEEDS: Record<string, number> = {
  'vote-twice': 20,
  'stale-read': 6,
  'skip-after-snapshot': 8,
  'lose-segment-tail': 7,
};

/** What a case does: traffic, and a fault or some leases in the middle of it. It expects nothing itself. */
interface Steps {
  readonly members?: number;
  readonly flags?: Flags;
  readonly traffic?: {readonly rate?: number; readonly valueSize?: number; readonly keys?: number};
  readonly fault?: FaultSpec;
  readonly grantsLeases?: true;
}

/** A string: why this kind of run cannot meet the defect. */
const WAYS: Record<string, {readonly case: Steps | string; readonly upgrade: Partial<Setting> | string}> = {
  'ack-before-fsync': {case: {}, upgrade: {}},
  'commit-without-quorum': {case: {}, upgrade: {}},
  'vote-twice': {
    case: {members: 5, traffic: {rate: 1}, fault: {kind: 'bad-link', on: 'all', latency: '900ms', for: '5s'}},
    upgrade:
      'it needs two candidates in one term; an upgrade has fast links and stops one member at a time, so that is too rare',
  },
  'stale-read': {
    case: {fault: {kind: 'bad-link', on: 'follower', latency: '50ms', for: '1s'}},
    upgrade: 'the client of an upgrade reads from the member that has just acknowledged its last write',
  },
  'apply-twice': {case: {traffic: {rate: 400}}, upgrade: {members: '5', past: 'replaced-member', trouble: 'back'}},
  'omit-unseen': {case: {grantsLeases: true}, upgrade: {use: 'leases'}},
  'skip-after-snapshot': {
    case: {
      flags: {'snapshot-count': 20, 'snapshot-catchup-entries': 5},
      fault: {kind: 'kill', on: 'follower', for: '1s'},
    },
    upgrade:
      'it needs a change of a key right after the snapshot, and no client writes while a member of an upgrade catches up',
  },
  'forget-hard-state': {case: {fault: {kind: 'kill', on: 'follower', for: '1s'}}, upgrade: {}},
  'lose-segment-tail': {
    case: 'only plans can set the size of a WAL segment, and 64 MB of writes take too long for this test',
    upgrade: 'an upgrade writes far less than one WAL segment of 64 MB',
  },
  'full-too-early': {
    case: {traffic: {valueSize: 1_000}},
    upgrade: 'the database of an upgrade stays below the size at which the defect begins',
  },
  'reject-small-requests': {case: {traffic: {valueSize: 100}}, upgrade: {use: 'users'}},
  'lose-proposals': {case: {}, upgrade: {}},
};

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-plants-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** The first seed whose run fails must pass without the defect. */
async function expectFound(fails: (seed: number, hasDefect: boolean) => Promise<boolean>, first = 1) {
  for (const seed of new Set([first, ...SEEDS]))
    if (await fails(seed, true)) return expect(await fails(seed, false), 'fails without the defect').toBe(false);
  expect.fail(`none of ${SEEDS.length} seeds finds it`);
}

test('the table has every defect', () => {
  expect(Object.keys(WAYS)).toEqual(PLANTS.map(({name}) => name));
});

describe.each(
  sampled(
    PLANTS.map((plant) => [plant.name, plant] as const),
    6,
  ),
)('%s', (name, plant) => {
  const {case: steps = '', upgrade: setting = ''} = WAYS[name] ?? {};
  const defectsOf = (hasDefect: boolean) => (hasDefect ? {defects: plant.defects} : {});

  test('in a plan', () =>
    expectFound(
      async (seed, hasDefect) =>
        runScenario(plant.scenario, {seed, plant: hasDefect ? name : undefined}).verdict === 'violation',
      KNOWN_SEEDS[name],
    ));

  if (typeof steps !== 'string') {
    const {members = 3, flags = {}, traffic = {}, fault, grantsLeases} = steps;

    test('in a YAML case', () => {
      const path = join(folder, `${name}.case.yaml`);
      const middle = [
        ...(fault ? [{fault}] : []),
        ...(grantsLeases ? [{repeat: 5, step: {leaseGrant: {ttl: 60}}}] : []),
      ];
      const all = [{traffic}, {sleep: '500ms'}, ...middle, {sleep: fault?.for ?? '1s'}, {sleep: '500ms'}];
      writeFileSync(path, JSON.stringify({title: name, cluster: {members, flags}, steps: all}));
      return expectFound(async (seed, hasDefect) => {
        const {findings} = await runCaseFile(path, {seed, overrides: [], ...(hasDefect ? {plant} : {})});
        return findings.some(({kind, check}) => kind === 'violation' && check !== 'expectation');
      });
    });

    test('in the code of a case', () =>
      expectFound(async (seed, hasDefect) => {
        const {findings} = await runCase({members, flags, seed, ...defectsOf(hasDefect)}, async ({cluster, client}) => {
          cluster.traffic(traffic);
          await cluster.sleep('500ms');
          if (fault) await cluster.fault(fault);
          for (let i = 0; grantsLeases && i < 5; i++) await client.leaseGrant({ttl: 60});
          await cluster.sleep(fault?.for ?? '1s');
          await cluster.sleep('500ms');
        });
        return findings.some(({kind}) => kind === 'violation');
      }));
  }

  if (typeof setting !== 'string') {
    test('in an upgrade', () =>
      expectFound(async (seed, hasDefect) => {
        const route = [{release: '3.5.33'}, {release: '3.6.14'}];
        const walk = {route, setting: {...usualIn({}), ...setting}, by: 'in-place', flags: {}} as const;
        const failure = await failureOf(walk, {seed, ...defectsOf(hasDefect)});
        return failure !== undefined && failure.isUndecided !== true;
      }));
  }
});
