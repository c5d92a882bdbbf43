// Plans with TLS, on real binaries.
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {shrinkPlan} from '../../explain/shrink/shrink-plan.ts';
import {onBuilds} from '../../history/engine.ts';
import {identityOf} from '../../history/findings/same-failure.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {notesAbout} from '../../history/notes.ts';
import {runStored, runUntil} from '../testing/plans.ts';
import {parsePlan} from './plan.ts';

const build = await findBuildWithDriver('3.7.5');
const old = findRealBinaries().get('3.5.16');

const KUBEADM = {clientAuth: 'required', peerAuth: 'required', addresses: true, metricsListener: 'http'};
const STRICT = {...KUBEADM, clientCrl: true, peerCrl: true, secondCa: true, ownPeerCa: true, httpListener: true};
const SECOND = 1_000_000;
const m1 = {who: 'named', names: ['m1']};

const planOf = (parts) => ({
  cluster: {release: '3.7.5', memberCount: 1},
  traffic: {clientCount: 1, operationsPerSecond: 5},
  safetyUs: 3 * SECOND,
  ...parts,
});
const run = (parts, builds = {'3.7.5': build}) => runStored(planOf(parts), {seed: 1, engine: onBuilds(builds)});
const call = (atUs, ...callers) => ({kind: 'call', atUs, member: 'm1', callers});
const answersIn = ({timeline}) => notesAbout(timeline, 'tls').flatMap(({text}) => /\d+ of \d+/.exec(text) ?? []);
const leftOutIn = ({leftOut}) => leftOut.map(({name}) => name);

describe.runIf(build)('a plan with TLS', () => {
  test('sends the bytes of a connection that misbehaves inside TLS (#21651)', () => {
    const count = 16 * 2 ** 20;
    const head = `POST /v3/kv/range HTTP/1.1\r\nHost: m1\r\nContent-Length: ${2 * count}\r\n\r\n{"key":"`;
    const connect = {
      op: 'connect',
      listener: 'client',
      tls: 'http/1.1',
      sends: [head, {text: 'a', count}],
      then: 'reset',
    };
    const requests = [{atUs: 2 * SECOND, target: m1, calls: [connect]}];
    const {warnings} = run({tls: {clientAuth: 'required'}, checksProcesses: true, requests});
    expect(warnings).toMatchObject([{rule: 'request-without-limit'}]);
  });

  test('takes files of certificates as other tools export them', () => {
    expect(run({tls: {...KUBEADM, exportedFiles: true}}).findings).toEqual([]);
  });

  test.each([
    ['pem', 'admitted-caller-not-served', '#22878'],
    ['expired', 'invalid-crl-used', '#23044'],
    ['forged', 'invalid-crl-used', '#23044'],
  ])('with a last CRL of the form %s, finds %s (%s)', (lastCrl, rule) => {
    const {findings, warnings = []} = run({tls: {...KUBEADM, clientCrl: true, lastCrl}, checksProcesses: true});
    expect([...findings, ...warnings].map((one) => one.rule)).toEqual([rule]);
  });

  test('finds a listener that spins after one failed accept (#23056)', () => {
    const faults = [
      {kind: 'no-descriptors', atUs: 1_400_000, durationUs: 300_000, target: m1},
      {kind: 'reset-connections', atUs: 1_410_000, durationUs: 0, target: {who: 'all'}},
    ];
    const {findings} = run({cluster: {release: '3.7.5', memberCount: 3}, tls: KUBEADM, faults});
    expect(findings).toMatchObject([{rule: 'goroutine-spins', detail: expect.stringContaining('tlsListener')}]);
  });

  const halfHandshake = (listener) => ({op: 'connect', listener, tls: 'none', sends: ['\x16\x03\x01'], then: 'read'});
  const STRANGERS = {
    tls: KUBEADM,
    checksProcesses: true,
    requests: [{atUs: 2 * SECOND, target: m1, calls: ['client', 'peer'].map(halfHandshake)}],
  };

  test('passes if each listener ends a handshake that stops half-way', () => {
    expect(run(STRANGERS).findings).toEqual([]);
  });

  test.runIf(old)('shows a vulnerability in a build that keeps such connections (GHSA-6vch-q96h-7gc3)', () => {
    const [unfixed] = Object.values(findBuilds([{path: old, place: '3.5.16'}]));
    const cluster = {release: '3.5.33', memberCount: 1};
    const {findings} = run({...STRANGERS, cluster}, {'3.5.33': {...unfixed, driver: build.driver}});
    expect(findings.map((one) => [one.rule, severityOf(identityOf(one))])).toEqual([['half-request-kept', 'security']]);
  });

  test('passes with all callers, while members are rotated, revoked, moved and added, and it is repeatable', () => {
    const parts = {
      cluster: {release: '3.7.5', memberCount: 3},
      tls: {
        ...STRICT,
        peerCommonNames: ['a', 'b'],
        clientCertFiles: true,
        changes: [
          {kind: 'rotate', atUs: SECOND, holder: 'm1'},
          {kind: 'revoke', atUs: SECOND, holder: 'm2', durationUs: SECOND},
          {kind: 'expire', atUs: SECOND, holder: 'm3', durationUs: 2 * SECOND},
        ],
      },
      faults: [{kind: 'reset-connections', atUs: 1.5 * SECOND, durationUs: 1, target: {who: 'all'}}],
      steps: [
        {kind: 'wait-healthy', atUs: 3 * SECOND},
        {kind: 'update-peer-url', member: 'm2'},
        {kind: 'add', member: 'm4', release: '3.7.5', learner: true},
        {kind: 'start', member: 'm4'},
        {kind: 'wait-healthy'},
      ],
    };
    const record = run(parts);
    expect(record.findings).toEqual([]);
    expect(record.statistics.marks['tls: a caller was answered']).toBeGreaterThan(30);
    expect(record.statistics.marks['tls: a caller was not answered']).toBeGreaterThan(30);
    expect(run(parts).digest).toBe(record.digest);
  });

  test.each([
    ['revoked', {kind: 'revoke', atUs: 1.7 * SECOND}],
    ['expired', {kind: 'expire', atUs: 1.4 * SECOND}],
  ])('refuses a caller that returns with the session of a certificate that is %s by then', (_, change) => {
    const changes = [call(1.5 * SECOND, 'returning'), {...change, holder: 'caller', durationUs: 9 * SECOND}];
    const record = run({tls: {...STRICT, callers: ['returning'], changes}});
    expect([record.findings, answersIn(record)]).toEqual([[], ['3 of 3', '0 of 3']]);
  });

  test('starts a joining member again that has rejected the expired certificate of its peer', () => {
    const changes = [{kind: 'expire', atUs: 0.5 * SECOND, holder: 'm1', durationUs: 2 * SECOND}];
    const steps = [
      {kind: 'add', atUs: 1.5 * SECOND, member: 'm2', release: '3.7.5', learner: true},
      {kind: 'start', member: 'm2'},
    ];
    const {findings, timeline} = run({tls: {...KUBEADM, callers: ['good'], changes}, steps});
    expect(findings).toEqual([]);
    expect(timeline.find(({kind}) => kind === 'stop').message).toContain('cannot fetch cluster info');
  });

  test("judges validity by the member's clock", () => {
    const faults = [
      {kind: 'clock', atUs: SECOND, durationUs: 1, target: m1, stepUs: -2 * 86_400 * SECOND, driftPpm: 0},
    ];
    const record = run({tls: {...KUBEADM, callers: ['expired']}, faults});
    expect([record.findings, answersIn(record)]).toEqual([[], ['3 of 3']]);
  });

  test('lets the driver log in by certificates, and keeps it out while they are revoked', () => {
    const rpc = (name, request, more = {}) => ({op: 'call', rpc: name, request, ...more});
    const put = (value) => rpc('KV/Put', {key: 'a', value}, {as: 'root', timeoutUs: 300_000});
    const login = {as: 'nobody', bind: {kind: 'token', slot: 'root'}};
    const setUp = [
      rpc('Auth/UserAdd', {name: 'root', password: 'pw'}),
      rpc('Auth/UserGrantRole', {user: 'root', role: 'root'}),
      rpc('Auth/AuthEnable', {}),
      rpc('Auth/Authenticate', {name: 'root', password: 'pw'}, login),
      // A client with the password could not write any more.
      rpc('Auth/UserChangePassword', {name: 'root', password: 'other'}, {as: 'root'}),
      put('by certificate'),
    ];
    const groups = [setUp, [put('revoked')], [put('renewed'), rpc('Auth/AuthDisable', {}, {as: 'root'})]];
    const record = run({
      through: {program: 'clientv3'},
      tls: {
        ...STRICT,
        logins: true,
        callers: ['good'],
        changes: [
          call(2 * SECOND, 'good', 'root', 'no-name'),
          {kind: 'revoke', atUs: 2.5 * SECOND, holder: 'driver', durationUs: SECOND},
        ],
      },
      faults: [{kind: 'reset-connections', atUs: 2.6 * SECOND, durationUs: 1, target: m1}],
      requests: groups.map((calls, at) => ({atUs: (1.5 + 1.5 * at) * SECOND, target: m1, calls})),
      safetyUs: 5 * SECOND,
    });
    const puts = record.operations.filter(({request}) => request.key === 'a');
    expect(record.findings).toEqual([]);
    expect(puts.map(({user, outcome}) => `${user} ${outcome.kind}`)).toEqual(['root ok', 'root error', 'root ok']);
    expect(record.calls.filter(({method}) => method === 'Auth/Authenticate')).toHaveLength(1);
    expect(leftOutIn(record)).toContain('driver-tls');
  });

  test('does not run without a driver, which has the callers', () => {
    const {driver: _, ...plain} = build;
    expect(() => run({tls: KUBEADM}, {'3.7.5': plain})).toThrow(/client|driver/);
  });

  test('finds #15755 only without exemptions', () => {
    const tls = {...STRICT, clientHostnames: ['app.example'], callers: ['good']};
    expect(leftOutIn(run({tls}))).toContain('gateway-with-hostnames');
    // The gateway chooses by chance between the listener with TLS and the plain one.
    const fails = ({verdict}) => verdict !== 'ok';
    const {findings} = runUntil(planOf({tls, exemptions: false}), fails, 1, onBuilds({'3.7.5': build}));
    expect(findings[0].message).toMatch(/through the gateway .* client certificate authentication failed/);
  });
});

test.runIf(build && old)('3.5.16 serves a revoked certificate (#22007), and the shrinker keeps what that needs', () => {
  const builds = {'3.5.16': {...findBuilds([{path: old, place: 'the test'}])['3.5.16'], driver: build.driver}};
  const tls = {
    ...STRICT,
    callers: ['good', 'expired', 'revoked'],
    changes: [{kind: 'rotate', atUs: SECOND, holder: 'm1'}],
  };
  const plan = parsePlan({planVersion: 1, ...planOf({cluster: {release: '3.5.16', memberCount: 1}, tls})}, 'the test');
  const trial = (changed, seed) => {
    const record = runStored(changed, {seed, engine: onBuilds(builds)});
    return record.findings[0]?.detail === 'revoked on the client listener' ? record : undefined;
  };
  const limits = {trialsMax: 60, budget: UNLIMITED, isBinary: true};
  expect(shrinkPlan(plan, 1, trial, limits).plan.tls).toEqual({
    clientAuth: 'required',
    clientCrl: true,
    httpListener: true,
    callers: ['revoked'],
  });
});
