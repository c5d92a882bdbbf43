// `etcdsim upgrade --endpoints` against a real member with TLS and users.
import {existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {writeCertificate} from '../../cluster/engines/real/certificate.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {listener, liveMember, PASSWORD, upgradeProcess, VALUE} from '../testing/live-member.ts';
import type {EndpointsGiven} from './upgrade-endpoints.ts';
import {withEndpoints} from './upgrade-endpoints.ts';

const binary = findRealBinaries().get('3.5.16');

describe.skipIf(binary === undefined)('a real member of 3.5.16', () => {
  let folder: string;
  let member: Awaited<ReturnType<typeof liveMember>>;
  let tls: EndpointsGiven;
  const read = (given: EndpointsGiven) => withEndpoints(given, async (_, live) => ({...live}));

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'etcdsim-endpoints-'));
    member = await liveMember(binary ?? '', folder, ['--bcrypt-cost=4']);
    const {cert, key} = member.files;
    tls = {endpoints: member.url, cacert: cert, cert, key, dialTimeout: '30s', commandTimeout: '30s'};
  });
  afterAll(async () => {
    await member.stop();
    rmSync(folder, {recursive: true});
  });

  test('shows whether authentication is on, also without a user', async () => {
    expect((await read(tls)).facts?.hasAuth).toBe(false);
    await member.enableAuth();
    expect((await read(tls)).facts?.hasAuth).toBe(true);
  });

  test('the command reads facts and a snapshot, contacts nothing else, changes nothing, and prints no secret', async () => {
    const proxy = await listener();
    const proxyUrl = `http://127.0.0.1:${proxy.port}`;
    const state = async () => {
      const {header, hash} = await member.send<{header: {revision: number}; hash: number}>('Maintenance/HashKV');
      return {revision: header.revision, hash, auth: await member.send('Auth/UserList')};
    };
    const before = await state();
    mkdirSync(join(folder, 'tmp'));
    const {status, stdout, stderr} = await upgradeProcess(
      [
        '--to',
        '3.5.17',
        '--endpoints',
        '--fetch-snapshot',
        '--json',
        '--steps',
        '--cluster-history=fresh',
        '--use=plain',
        '--jobs=1',
      ],
      {
        ETCDCTL_ENDPOINTS: member.url,
        ETCDCTL_CACERT: tls.cacert,
        ETCDCTL_CERT: tls.cert,
        ETCDCTL_KEY: tls.key,
        ETCDCTL_USER: `root:${PASSWORD}`,
        ETCDCTL_DIAL_TIMEOUT: '30s',
        TMPDIR: join(folder, 'tmp'),
        ...{https_proxy: proxyUrl, HTTPS_PROXY: proxyUrl, grpc_proxy: proxyUrl, no_proxy: '', NO_PROXY: ''},
        NODE_USE_ENV_PROXY: '1',
      },
    );
    expect(status, stderr).toBe(0);
    const {facts, upgrade} = JSON.parse(stdout);
    expect(upgrade.now).toBe('3.5.16');
    expect(facts).toMatchObject({
      sources: ['endpoints', 'snapshot'],
      members: [{name: 'one', isLearner: false, release: '3.5.16', clientUrls: [member.url]}],
      clusterVersion: '3.5.0',
      hasAuth: true,
      alarms: [],
    });
    for (const secret of [PASSWORD, VALUE, 'PRIVATE KEY']) expect(stdout + stderr).not.toContain(secret);
    expect(await state()).toEqual(before);
    expect(proxy.seen.count).toBe(0);
    expect(readdirSync(join(folder, 'tmp'))).toEqual([]);
  });

  test('a fetched snapshot is private, and is removed after an error, too', async () => {
    let path = '';
    const failing = withEndpoints({...tls, user: 'root', password: PASSWORD, fetchSnapshot: true}, async (given) => {
      path = (given as EndpointsGiven).snapshot ?? '';
      expect(statSync(path).mode & 0o077).toBe(0);
      throw new InputError('later');
    });
    await expect(failing).rejects.toThrow('later');
    expect(existsSync(path)).toBe(false);
  });

  test('an alarm is a fact', async () => {
    const {header} = await member.send<{header: {memberId: string}}>('Maintenance/Status');
    await member.send('Maintenance/Alarm', {action: 'activate', memberId: header.memberId, alarm: 'nospace'});
    const {facts} = await read({...tls, cacert: undefined, insecureSkipTlsVerify: true} as never);
    expect(facts?.alarms).toEqual([{member: facts?.members?.[0]?.id, alarm: 'NOSPACE'}]);
  });

  test('each wrong input gets its solution', async () => {
    const other = writeCertificate(folder, 'other', ['127.0.0.1']);
    const [closed, silent] = [await reservePorts(1), await listener(() => undefined)];
    onTestFinished(closed.release);
    const cases: [object, RegExp][] = [
      [{endpoints: `127.0.0.1:${closed.ports[0]}`}, /the connection is refused/],
      [{endpoints: `https://127.0.0.1:${silent.port}`, dialTimeout: '50ms'}, /no connection .* raise --dial-timeout/],
      [{endpoints: `http://127.0.0.1:${silent.port}`, commandTimeout: '50ms'}, /no answer .* --command-timeout/],
      [{endpoints: member.url.replace('https', 'http')}, /write https:\/\//],
      [{cacert: other.cert}, /not signed by the CA of --cacert/],
      [{cacert: undefined}, /not signed by a CA of this machine; give .* --cacert/],
      [{cert: undefined, key: undefined}, /give --cert and --key/],
      [other, /give --cert and --key/],
      [{key: other.key}, /not the key of/],
      [{cacert: other.key}, /not a certificate in PEM format/],
      [{user: `root:wrong-${PASSWORD}`}, /invalid user ID or password"; check --user and --password/],
      [{user: `alice:${PASSWORD}`, fetchSnapshot: true}, /permission denied"; this user has no permission to read it/],
    ];
    for (const [given, solution] of cases) {
      const error = await read({...tls, ...given}).catch((thrown) => thrown);
      expect(error, `${solution}`).toBeInstanceOf(InputError);
      expect(error.message).toMatch(solution);
      expect(error.message).not.toContain(PASSWORD);
    }
  });
});
