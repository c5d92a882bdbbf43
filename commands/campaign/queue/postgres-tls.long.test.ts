// With each sslmode, etcdsim connects exactly if psql does, and uses TLS exactly if psql does.
import {spawnSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, beforeAll, describe, expect, test, vi} from 'vitest';
import {findPostgres} from '../../../base/testing/outside.ts';
import {makeCertificate} from '../../../cluster/engines/real/certificate.ts';
import {parseAddress} from './postgres-address.ts';
import {Database} from './postgres-database.ts';
import {Fleet} from './testing/fleet.ts';
import {PASSWORD, PostgresServer} from './testing/postgres-server.ts';

const programs = findPostgres();
const home = mkdtempSync(join(tmpdir(), 'etcdsim-tls-'));
afterAll(() => rmSync(home, {recursive: true}));
afterEach(() => vi.unstubAllEnvs());

const HAS_TLS = 'select ssl from pg_stat_ssl where pid = pg_backend_pid()';
const MODES = ['', 'disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
const certificate = makeCertificate('localhost', ['localhost']);
const [ownCa, otherCa] = [certificate, makeCertificate('other', ['other'])].map(({cert}, at) => {
  writeFileSync(join(home, `${at}.crt`), cert);
  return join(home, `${at}.crt`);
});

function withPsql(url: string): string {
  const {stdout, error} = spawnSync(join(programs, 'psql'), ['-XAtwc', HAS_TLS, url], {encoding: 'utf8'});
  if (error !== undefined) throw error;
  return {t: 'TLS', f: 'plain'}[stdout.trim()] ?? 'refused';
}

async function withEtcdsim(url: string): Promise<string> {
  const database = await Database.open(parseAddress(url), {warn: expect.fail}).catch((error) => {
    expect(error.name, error.stack).toBe('InputError');
  });
  if (database === undefined) return 'refused';
  const [{ssl}] = await database.rows(HAS_TLS).finally(() => database.close());
  return ssl ? 'TLS' : 'plain';
}

describe.skipIf(programs === undefined).for([
  ['without TLS', undefined, 'plain'],
  ['with a self-signed certificate', {certificate, isRequired: false}, 'TLS'],
  ['that demands TLS', {certificate, isRequired: true}, 'TLS'],
])('a server %s', ([_, tls, usual]) => {
  let server: PostgresServer;
  let url: string;
  beforeAll(async () => {
    server = await PostgresServer.start(programs, tls);
    url = await server.newDatabase();
  });
  afterAll(() => server.stop());

  test('parameters of the URL', async () => {
    vi.stubEnv('HOME', home);
    expect(withPsql(url)).toBe(usual);
    for (const host of ['127.0.0.1', 'localhost'])
      for (const mode of MODES)
        for (const ca of ['', ownCa, otherCa]) {
          const query = [mode && `sslmode=${mode}`, ca && `sslrootcert=${ca}`].filter(Boolean).join('&');
          const given = `${url.replace('127.0.0.1', host)}?${query}`;
          expect(await withEtcdsim(given), `${host} ${query}`).toBe(withPsql(given));
        }
  });

  test('variables, and the root certificate in the home folder', async () => {
    const folder = mkdtempSync(join(home, 'home-'));
    mkdirSync(join(folder, '.postgresql'));
    writeFileSync(join(folder, '.postgresql/root.crt'), certificate.cert);
    vi.stubEnv('HOME', folder);
    for (const mode of MODES.slice(1)) {
      vi.stubEnv('PGSSLMODE', mode);
      for (const given of [url, `${url}?sslmode=require`]) expect(await withEtcdsim(given), mode).toBe(withPsql(given));
    }
  });

  test('a worker prints no warning of pg, also with a password file', async () => {
    const fleet = new Fleet();
    const PGPASSFILE = join(fleet.folder, 'passwords');
    writeFileSync(PGPASSFILE, `*:*:*:etcdsim:${PASSWORD}\n`, {mode: 0o600});
    const shown = `${url.replace(/:[^:]*@/, '@')}?sslmode=prefer&application_name=night`;
    const worker = fleet.start(['worker', '--wait', '1s', '--queue', shown], {PGPASSFILE, HOME: home});
    const exitCode = await worker.exitCode.finally(() => fleet.close());
    expect([exitCode, ...worker.output().trim().split('\n')]).toEqual([
      0,
      expect.stringContaining(`worker of ${shown} `),
      expect.stringMatching(/^no campaign is running/),
      expect.stringMatching(/^no campaign for 1s/),
    ]);
  });
});
