// commands/campaign/queue/testing/postgres-server.ts: a PostgreSQL for tests and benchmarks: on loopback and a free
// port, in a temporary folder, never as root.

import type {ChildProcess} from 'node:child_process';
import {execFile, execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {promisify} from 'node:util';
import pg from 'pg';
import type {CertificateFiles} from '../../../../cluster/engines/real/certificate.ts';
import type {ReservedPorts} from '../../../../cluster/engines/real/free-ports.ts';
import {reservePorts} from '../../../../cluster/engines/real/free-ports.ts';

/** With every kind of character that a URL must encode. */
export const PASSWORD = 'Zebra@9/k#w&q%';
const START_SECONDS_MAX = 90;

export interface ServerTls {
  readonly certificate: CertificateFiles;
  /** Clients without TLS are refused. */
  readonly isRequired: boolean;
}

/** Call stop() at the end. */
export class PostgresServer {
  private readonly reserved: ReservedPorts;
  private readonly programs: string;
  private readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-postgres-'));
  private readonly user = serverUser();
  private readonly atExit = (): void => void this.server?.kill('SIGQUIT');
  private server: ChildProcess | undefined;
  private databaseCount = 0;
  private hasTls = false;

  /** `programs`: the folder with initdb and postgres. */
  static async start(programs: string, tls?: ServerTls): Promise<PostgresServer> {
    const made = new PostgresServer(programs, await reservePorts(1));
    try {
      await made.create();
      if (tls !== undefined) made.enableTls(tls);
      await made.restart();
    } catch (error) {
      await made.stop();
      throw error;
    }
    return made;
  }

  private constructor(programs: string, reserved: ReservedPorts) {
    this.programs = programs;
    this.reserved = reserved;
    process.on('exit', this.atExit);
  }

  /** The URL of a new, empty database, with the password. */
  async newDatabase(): Promise<string> {
    const name = `trial${++this.databaseCount}`;
    await sql(this.ownUrl, `create database ${name}`);
    return this.urlOf(name);
  }

  /** `kill -9` of the server and of all its processes. */
  async kill(): Promise<void> {
    const {server} = this;
    if (server?.pid === undefined) return;
    // Each child has a process group of its own. The stopped server cannot start another one after this list.
    server.kill('SIGSTOP');
    const children = readFileSync(`/proc/${server.pid}/task/${server.pid}/children`, 'utf8').match(/\d+/g) ?? [];
    for (const child of children) process.kill(Number(child), 'SIGKILL');
    await this.end('SIGKILL');
  }

  /** Starts the server on its data, and waits until it answers. */
  async restart(): Promise<void> {
    const args = ['-D', 'data', '-h', '127.0.0.1', '-p', String(this.reserved.ports[0]), '-k', ''];
    let log = '';
    for (const deadline = Date.now() + START_SECONDS_MAX * 1000; Date.now() < deadline; await sleep(100)) {
      // It exits at once as long as processes of a killed server still exist.
      if (this.server === undefined) {
        const server = spawn(join(this.programs, 'postgres'), args, {...this.user, cwd: this.folder, stdio: 'pipe'});
        server.stderr.on('data', (data) => {
          log = `${log}${data}`.slice(-2_000);
        });
        server.on('exit', () => {
          this.server = undefined;
        });
        this.server = server;
      }
      if (await sql(this.ownUrl, 'select').catch(() => false)) return;
    }
    throw new Error(`PostgreSQL did not start:\n${log}`);
  }

  /** Ends the server, and removes its data. */
  async stop(): Promise<void> {
    await this.end('SIGQUIT');
    process.off('exit', this.atExit);
    this.reserved.release();
    rmSync(this.folder, {recursive: true, force: true});
  }

  private get ownUrl(): string {
    return `${this.urlOf('postgres')}${this.hasTls ? '?sslmode=no-verify' : ''}`;
  }

  private urlOf(database: string): string {
    return `postgres://etcdsim:${encodeURIComponent(PASSWORD)}@127.0.0.1:${this.reserved.ports[0]}/${database}`;
  }

  private async create(): Promise<void> {
    const {folder, user} = this;
    writeFileSync(join(folder, 'password'), PASSWORD, {mode: 0o644});
    chownSync(folder, user.uid ?? -1, user.gid ?? -1);
    const args = ['-D', 'data', '-U', 'etcdsim', '-A', 'scram-sha-256', '--pwfile', 'password', '-E', 'UTF8'];
    await promisify(execFile)(join(this.programs, 'initdb'), [...args, '--no-locale', '--no-sync'], {
      ...user,
      cwd: folder,
    });
  }

  private enableTls({certificate, isRequired}: ServerTls): void {
    const {uid = -1, gid = -1} = this.user;
    const files = {
      'server.crt': certificate.cert,
      'server.key': certificate.key,
      'postgresql.auto.conf': 'ssl = on\n',
      'pg_hba.conf': `${isRequired ? 'hostssl' : 'host'} all all 127.0.0.1/32 scram-sha-256\n`,
    };
    for (const [name, text] of Object.entries(files)) {
      const path = join(this.folder, 'data', name);
      writeFileSync(path, text, {mode: 0o600});
      chownSync(path, uid, gid);
    }
    this.hasTls = true;
  }

  private async end(signal: NodeJS.Signals): Promise<void> {
    if (this.server === undefined) return;
    const ended = once(this.server, 'exit');
    this.server.kill(signal);
    await ended;
  }
}

/** The rows of one statement, on a connection of its own. */
export async function sql<Row extends object>(url: string, text: string, values: unknown[] = []): Promise<Row[]> {
  const client = new pg.Client({connectionString: url});
  client.on('error', () => {}); // the statement fails too
  try {
    await client.connect();
    return (await client.query<Row>(text, values)).rows;
  } finally {
    await client.end();
  }
}

const idOfNobody = (which: '-u' | '-g'): number => Number(execFileSync('id', [which, 'nobody'], {encoding: 'utf8'}));

/** The options of spawn() for a server: PostgreSQL and PgBouncer do not run as root. */
export const serverUser = (): {readonly uid?: number; readonly gid?: number} =>
  process.getuid?.() === 0 ? {uid: idOfNobody('-u'), gid: idOfNobody('-g')} : {};
