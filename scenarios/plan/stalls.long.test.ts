// Stalls inside functions, faults at lines of the log, and Go variables, on real binaries.
import {describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {idleFaults} from '../../cluster/control/faults/idle-faults.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {notesAbout} from '../../history/notes.ts';
import {innerStallsIn} from '../../history/stalls.ts';
import {runStored} from '../testing/plans.ts';

const real = new Map([...findRealBinaries(), ...findCurrentBinaries()]);
const hasAll = real.has('3.5.16') && real.has('3.7.5');
const canLower = hasAll && process.arch === 'x64';
const all = {who: 'all'};
const during = {atUs: 1_200_000, durationUs: 1_200_000, target: all};
const LOCKS = {kind: 'stalls', ...during, at: 'locks', delayUs: 20_000, oneIn: 4, pick: 1};
const AT_LOG = {
  kind: 'function',
  ...during,
  name: 'log.*',
  how: 'stall',
  afterHits: 1,
  delayUs: 50_000,
  oneIn: 1,
  pick: 0,
};

function run(release, faults, cluster = {}) {
  const engine = onBuilds(findBuilds([{path: real.get(release), place: 'the test'}]));
  const traffic = {clientCount: 4, operationsPerSecond: 60};
  const plan = {cluster: {release, memberCount: 1, ...cluster}, traffic, faults, safetyUs: 2_500_000};
  return runStored(plan, {seed: 1, engine});
}

// etcd: maxElectionMs, above which it rejects --election-timeout.
test.runIf(canLower)('an exit at a lowered constant is no verdict about etcd', () => {
  const {verdict, findings} = run('3.7.5', [], {loweredLimits: {'embed:50000': 16}});
  expect([verdict, findings[0].excuse]).toEqual(['unknown', 'lowered-limit']);
  expect(findings[0].message).toContain('the limit embed:50000 was lowered to 16');
});

test.runIf(canLower)('a limit that the binary lacks does not turn rejected flags into a failure', () => {
  const cluster = {loweredLimits: {'embed:70000': 16}, goVariables: {'embed:50000': 16}};
  expect(() => run('3.7.5', [], cluster)).toThrow(/rejects its flags/);
});

describe.runIf(hasAll)('stalls', () => {
  test.each(['3.4.23', '3.5.16', '3.7.5'])('%s passes with many stalls, which are one note', (release) => {
    const {verdict, differences = [], timeline} = run(release, [LOCKS]);
    expect([verdict, differences, idleFaults(timeline)]).toEqual(['ok', [], []]);
    expect(notesAbout(timeline, 'stalls')).toHaveLength(1);
    const lengths = innerStallsIn(timeline).map(({delayUs}) => delayUs);
    expect(lengths.length).toBeGreaterThan(50);
    expect([Math.min(...lengths), Math.max(...lengths)]).toEqual([625, 20_000]);
  });

  test('they are repeatable, wake a fault that waits, and go on in the next process', () => {
    const kill = {kind: 'kill', atUs: 0, durationUs: 100_000, target: {who: 'same'}, when: {state: 'stalled'}};
    const {timeline, digest} = run('3.7.5', [LOCKS, kill]);
    const stalls = innerStallsIn(timeline);
    expect(timeline.find(({kind}) => kind === 'stop').atUs).toBe(stalls[0].atUs);
    expect(stalls.at(-1).atUs).toBeGreaterThan(timeline.findLast(({kind}) => kind === 'start').atUs);
    expect(run('3.7.5', [LOCKS, kill]).digest).toBe(digest);
  });

  test('a line stalls, and one without code says so', () => {
    const [{stack}] = innerStallsIn(run('3.7.5', [LOCKS]).timeline)
      .map(({place}) => place)
      .filter(({name}) => name.startsWith('mvcc.'));
    const {file, line} = stack.find(({name}) => name.startsWith('mvcc.'));
    const name = `mvcc/${file.split('/').at(-1)}:${line}`;
    const at = (lines) => ({...LOCKS, at: 'lines', lines, oneIn: 1});
    const {timeline} = run('3.7.5', [at([name]), at(['mvcc/kvstore.go:1'])]);
    const [{about}] = notesAbout(timeline, 'stalls');
    expect(about.places).toEqual([{name, stack: expect.arrayContaining([expect.objectContaining({file, line})])}]);
    expect(idleFaults(timeline)).toEqual([
      'fault without effect: none of the chosen lines has code in the binary by m1',
    ]);
  });

  test('a binary whose Go is too old says so', () => {
    expect(idleFaults(run('3.3.25', [LOCKS]).timeline)).toEqual([expect.stringContaining('Go 1.18 or later')]);
  });
});

test.runIf(hasAll).each(['3.4.23', '3.5.16', '3.7.5'])('%s stalls where it logs within a function', (release) => {
  const faults = [
    {...AT_LOG, within: 'SNAPSHOT'},
    {...AT_LOG, within: 'no such function'},
  ];
  const {timeline} = run(release, faults, {snapshotCount: 20});
  const [hit, ...others] = notesAbout(timeline, 'function-hit');
  expect([hit.about.name, others]).toEqual(['log.info', []]);
  expect(hit.stack.map(({name}) => name).join()).toMatch(/snapshot/i);
  expect(idleFaults(timeline)).toEqual([expect.stringContaining('log.* within no such function')]);
});

test.runIf(hasAll)('Go variables are set in a binary with symbols, and the record names the others', () => {
  const goVariables = {'wal.SegmentSizeBytes': 4_096, 'mvcc.noSuchSize': 1};
  const atCut = {...AT_LOG, name: 'wal.(*WAL).cut'};
  const found = (release) => {
    const {timeline} = run(release, [atCut], {goVariables});
    return [notesAbout(timeline, 'go-variables').map(({about}) => about), notesAbout(timeline, 'function-hit').length];
  };
  const kind = 'go-variables';
  expect(found('3.7.5')).toEqual([[{kind, set: ['wal.SegmentSizeBytes'], missing: ['mvcc.noSuchSize']}], 1]);
  expect(found('3.5.16')).toEqual([[{kind, set: [], missing: Object.keys(goVariables)}], 0]);
});
