import {describe, expect, it} from 'vitest';
import {Random} from '../../../base/random.ts';
import {CALLER_NAMES, tlsSchema} from '../../../cluster/clients/tls/tls-schema.ts';
import {applyOverrides} from '../../plan/overrides.ts';
import {parsePlan} from '../../plan/plan.ts';
import {runStored} from '../../testing/plans.ts';
import {besideDrawnTls, withTls} from './tls.ts';

const planOf = (release, more = {}) => parsePlan({planVersion: 1, cluster: {release}, ...more}, 'the test');
const drawn = (release, seed, build = {}) => withTls(planOf(release), {[release]: build}, Random.fromSeed(seed));
const seeds = Array.from({length: 100}, (_, seed) => seed);

describe('the drawing of TLS', () => {
  it.each(['3.5.0', '3.7.5'])('gives valid plans for %s', (release) => {
    for (const plan of seeds.map((seed) => drawn(release, seed))) {
      expect(plan.tls).toBeDefined();
      expect(parsePlan(plan, 'the drawn plan')).toEqual(plan);
    }
  });

  it('reaches every setting, caller and change', () => {
    const all = seeds.map((seed) => drawn('3.7.5', seed).tls);
    expect(new Set(all.flatMap(Object.keys))).toEqual(new Set(Object.keys(tlsSchema.shape)));
    expect(new Set(all.flatMap(({callers}) => callers))).toEqual(new Set(CALLER_NAMES));
    const changes = all.flatMap((tls) => tls.changes.filter(({kind}) => kind !== 'call'));
    expect(new Set(changes.map(({kind, holder}) => `${kind} ${holder.replace(/\d/, '')}`)).size).toBe(9);
  });

  it('leaves out what the binary lacks', () => {
    const flags = ['listen-client-urls', 'cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth'];
    const parts = seeds.flatMap((seed) => Object.keys(drawn('3.7.5', seed, {flags}).tls));
    expect(parts).toContain('clientAuth');
    expect(parts).not.toContain('clientCrl');
  });

  it("gives way to the user's own settings for TLS", () => {
    const plan = drawn('3.7.5', 1);
    const tlsWith = (path, value) =>
      besideDrawnTls(plan, [{path, value}], (one) => applyOverrides(one, [{path, value}])).tls;
    expect(tlsWith('cluster.snapshotCount', 50)).toEqual(plan.tls);
    expect(tlsWith('cluster.binaryFlags', {'peer-auto-tls': 'true'})).toBeUndefined();
    expect(tlsWith('tls.clientAuth', 'by-ca')).toEqual({clientAuth: 'by-ca'});
  });
});

describe('a plan with TLS', () => {
  it.each([
    ['3.7.5', {peerCrl: true}, 'tls.peerCrl: it has no effect without tls.peerAuth; add that'],
    ['3.7.5', {logins: true, clientAuth: 'by-ca'}, 'tls.logins: they need --client-cert-auth'],
    ['3.7.5', {minVersion: 'TLS1.3', maxVersion: 'TLS1.2'}, 'etcd does not start with this --tls-max-version'],
    ['3.7.5', {changes: [{kind: 'rotate', atUs: 1, holder: 'leader'}]}, 'driver'],
    ['3.5.0', {httpListener: true}, 'etcd 3.5.0 has no --listen-client-http-urls'],
    ['3.5.0', {peerAuth: 'required', peerCommonNames: ['a', 'b']}, 'etcd 3.5.0 takes only one name'],
  ])('is rejected for %s with %j', (release, tls, message) => {
    expect(() => planOf(release, {tls})).toThrow(message);
  });

  it('runs on the model without it, and says so', () => {
    const plain = {cluster: {release: '3.7.5', memberCount: 1}, safetyUs: 1_000_000};
    const record = runStored({...plain, tls: {peerAuth: 'required', httpListener: true}}, {seed: 1});
    expect(record.digest).toBe(runStored(plain, {seed: 1}).digest);
    expect(record.leftOut.map(({name}) => name)).toContain('tls');
  });
});
