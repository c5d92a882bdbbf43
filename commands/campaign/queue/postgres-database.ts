// commands/campaign/queue/postgres-database.ts: the connection to PostgreSQL and to pg-boss, and the versions of both
// schemas. Guarantee: what is wrong with the database is one InputError. After the start, a database that is down is
// waited for.

import {createHash} from 'node:crypto';
import {createRequire} from 'node:module';
import {setTimeout as sleep} from 'node:timers/promises';
import type {Pool, PoolClient, QueryConfig} from 'pg';
import type {PgBoss} from 'pg-boss';
import {must} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Address} from './postgres-address.ts';
import {JOBS_SCHEMA, SCHEMA, SCHEMA_VERSION, TABLES} from './postgres-schema.ts';
import {type Connection, connectionsTo} from './postgres-tls.ts';

/** Runs statements: on any connection, or in one transaction. The form is that of pg-boss. */
export interface Statements {
  executeSql<Row>(text: string, values?: unknown[]): Promise<{rows: Row[]}>;
}

export interface DatabaseOptions {
  /** Shows a line to the user. */
  readonly warn: (line: string) => void;
  /** True: a database that is down is not waited for. */
  readonly isEnding?: () => boolean;
}

const CONNECT_MS_MAX = 10_000;
/** Without a limit, a statement waits for hours if the machine of the database loses power. */
const STATEMENT_MS_MAX = 60_000;
const OUTAGE_MS_MAX = 300_000;
const RETRY_MS = 500;
/** Two, so that one large record does not delay all else. More would leave room for fewer workers. */
const CONNECTION_COUNT = 2;

/** What the user must change about the database. */
export class DatabaseProblem extends InputError {}

/** One statement has failed in the database or the network. */
class DatabaseFailure extends Error {
  readonly code: string;
  /** No connection to the host came about. */
  readonly isUnreachable: boolean;

  constructor(cause: unknown) {
    // Node reports a host with several addresses as an AggregateError without a message.
    const error: NodeJS.ErrnoException = cause instanceof AggregateError ? cause.errors[0] : cause;
    super(error.message);
    this.code = error.code ?? '';
    this.isUnreachable = error.syscall === 'connect' || error.syscall === 'getaddrinfo';
  }

  /** The server does not take this kind of connection: it has no TLS, or its pg_hba.conf has no entry for it. */
  get isRefusal(): boolean {
    return this.code === '28000' || /does not support SSL/.test(this.message);
  }

  /** Could the other way to connect, with or without TLS, succeed? PgBouncer reports every refusal as 08P01. */
  get dependsOnTls(): boolean {
    return isSqlState(this.code) ? ['28000', '08P01'].includes(this.code) : !this.isUnreachable;
  }

  /**
   * By SQLSTATE: lost connections, deadlocks, too many connections, timeouts, shutdown, and a standby during a
   * failover.
   */
  get mayPass(): boolean {
    return !isSqlState(this.code) || /^(?:08|40|53300|55P03|57|25P03|25006)/.test(this.code);
  }
}

const isSqlState = (code: string): boolean => /^(?:\d|P0|XX)[\dA-Z]+$/.test(code);

/** Call close() at the end. */
export class Database implements Statements {
  readonly boss: PgBoss;
  readonly shown: string;
  private readonly pool: Pool;
  private readonly options: DatabaseOptions;
  private isDown = false;
  /** False behind a pooler such as PgBouncer, where each transaction can get another session of the server. */
  private keepsSession = false;

  /** Connects, and creates the tables if they are missing. Throws InputError. */
  static async open(address: Address, options: DatabaseOptions): Promise<Database> {
    const {PgBoss: Boss} = await loadBoss();
    const {pool, keepsSession} = await openPool(address);
    const database = new Database(address.shown, pool, Boss, options);
    database.keepsSession = keepsSession;
    try {
      await database.prepare();
      return database;
    } catch (error) {
      await database.close();
      throw error instanceof DatabaseFailure ? explained(address.shown, error) : error;
    }
  }

  private constructor(shown: string, pool: Pool, Boss: typeof PgBoss, options: DatabaseOptions) {
    this.shown = shown;
    this.pool = pool;
    this.options = options;
    this.boss = new Boss({
      db: {executeSql: (text, values) => this.executeSql(text, values)},
      schema: JOBS_SCHEMA,
      // The coordinator of a campaign calls supervise() for its own queue.
      supervise: false,
      monitorIntervalSeconds: 1,
      schedule: false,
      registerInstance: false,
      monitorVacuum: false,
      reindex: false,
      openTelemetry: {enabled: false},
    });
    // Of its timers, while the database is down. Our next statement reports that.
    this.boss.on('error', () => {});
  }

  /** One statement, tried once. */
  executeSql<Row>(text: string, values?: unknown[]): Promise<{rows: Row[]}> {
    return this.connected((db) => db.executeSql<Row>(text, values));
  }

  /** The rows of a statement that may be repeated. */
  async rows<Row>(text: string, values?: unknown[]): Promise<Row[]> {
    return (await this.retried(() => this.executeSql<Row>(text, values))).rows;
  }

  /** All of `act` or nothing. It may be repeated, also after it was committed: the answer to a commit can be lost. */
  transaction<T>(act: (db: Statements) => Promise<T>): Promise<T> {
    return this.retried(() => this.committed(act));
  }

  /** Repeats `act` until the database is back. Throws InputError. */
  async retried<T>(act: () => Promise<T>): Promise<T> {
    const {warn} = this.options;
    for (const startedMs = performance.now(); ; await sleep(RETRY_MS)) {
      try {
        const result = await act();
        if (this.isDown) warn(`${this.shown} answers again`);
        this.isDown = false;
        return result;
      } catch (error) {
        const failure = error instanceof Error && error.cause instanceof DatabaseFailure ? error.cause : error;
        if (!(failure instanceof DatabaseFailure)) throw error;
        const isTooLong = performance.now() - startedMs > OUTAGE_MS_MAX;
        if (!failure.mayPass || isTooLong || this.isEnding) throw explained(this.shown, failure);
        if (!this.isDown)
          warn(`${this.shown} does not answer (${failure.message}); waiting at most ${OUTAGE_MS_MAX / 60_000} minutes`);
        this.isDown = true;
      }
    }
  }

  get isEnding(): boolean {
    return this.options.isEnding?.() === true;
  }

  warn(line: string): void {
    this.options.warn(line);
  }

  async close(): Promise<void> {
    await this.boss.stop({graceful: false});
    await this.pool.end();
  }

  private committed<T>(act: (db: Statements) => Promise<T>): Promise<T> {
    return this.connected(async (db) => {
      // A machine that stops in a transaction must not keep its locks.
      await db.executeSql("begin; set local idle_in_transaction_session_timeout = '20s'");
      const result = await act(db);
      await db.executeSql('commit');
      return result;
    });
  }

  /** After an error the connection is closed, which also rolls its transaction back. */
  private async connected<T>(act: (db: Statements) => Promise<T>): Promise<T> {
    const client: PoolClient = await failing(() => this.pool.connect());
    let isBroken = true;
    try {
      const result = await act({
        executeSql: (text, values) =>
          failing(() =>
            client.query({text, values, name: this.keepsSession ? nameOf(text, values) : undefined} as QueryConfig),
          ),
      } as Statements);
      isBroken = false;
      return result;
    } finally {
      client.release(isBroken);
    }
  }

  private async prepare(): Promise<void> {
    const {pgboss} = createRequire(import.meta.url)('pg-boss/package.json');
    await this.committed(async (db) => {
      // Many workers can start at once on an empty database.
      await db.executeSql('select pg_advisory_xact_lock(hashtext($1))', [SCHEMA]);
      const own = await this.versionOf(db, SCHEMA, SCHEMA_VERSION);
      const ofJobs = await this.versionOf(db, JOBS_SCHEMA, pgboss.schema);
      if (own === undefined) await db.executeSql(TABLES);
      // Not left to pg-boss: this connection remembers that the schema is missing, also after it has waited for pg-boss
      // in another process.
      if (ofJobs === undefined) await db.executeSql(`create schema if not exists ${JOBS_SCHEMA}`);
    });
    await this.boss.start();
  }

  /** Undefined: the schema is missing. Throws if it is newer than `newest`. */
  private async versionOf(db: Statements, schema: string, newest: number): Promise<number | undefined> {
    const table = `${schema}.version`;
    const found = await db.executeSql('select where to_regclass($1) is not null', [table]);
    if (found.rows.length === 0) return undefined;
    const version = (await db.executeSql<{version: number}>(`select version from ${table}`)).rows[0]?.version ?? 0;
    if (version <= newest) return version;
    throw new InputError(
      `--queue ${this.shown}: a newer etcdsim has used this database (its schema ${schema} has version ${version}, this one ` +
        `supports ${newest}). Update etcdsim, or use another database`,
    );
  }
}

interface OpenPool {
  readonly pool: Pool;
  readonly keepsSession: boolean;
}

/** Tries the ways to connect that the sslmode has, and keeps the first that works. Throws InputError. */
async function openPool({shown, secret}: Address): Promise<OpenPool> {
  const failures: DatabaseFailure[] = [];
  try {
    for (const connection of connectionsTo(secret())) {
      const opened = await tryPool(connection).catch((error: unknown) => new DatabaseFailure(error));
      if (!(opened instanceof DatabaseFailure)) return opened;
      failures.push(opened);
      if (!opened.dependsOnTls) break;
    }
  } catch (error) {
    throw error instanceof InputError ? new DatabaseProblem(`--queue ${shown}: ${error.message}`) : error;
  }
  // If the server refuses one way, the failure of the other one says what is wrong.
  const telling = failures.findLast(({isRefusal}) => !isRefusal) ?? failures.find(({code}) => isSqlState(code));
  throw explained(shown, must(telling ?? failures[0], 'each sslmode has an attempt'));
}

async function tryPool(connection: Connection): Promise<OpenPool> {
  const {default: pg} = await import('pg');
  // pg tells programmers that its next version will not read ~/.pgpass. Users can do nothing about that.
  process.noDeprecation ||= true;
  const pool = new pg.Pool({
    ...connection,
    application_name: 'etcdsim',
    max: CONNECTION_COUNT,
    connectionTimeoutMillis: CONNECT_MS_MAX,
    query_timeout: STATEMENT_MS_MAX,
  });
  // The next statement reports a broken connection.
  pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
  try {
    const client: PoolClient & {readonly processID?: number} = await pool.connect();
    const {rows} = await client.query('select pg_backend_pid() as pid').finally(() => client.release());
    // At the start of a connection, PostgreSQL announces the id of its process. A pooler announces an invented one.
    return {pool, keepsSession: rows[0]?.pid === client.processID};
  } catch (error) {
    await pool.end();
    throw error;
  }
}

function explained(shown: string, failure: DatabaseFailure): DatabaseProblem {
  return new DatabaseProblem(`--queue ${shown}: ${problemOf(failure)}`);
}

function problemOf({code, message, isRefusal}: DatabaseFailure): string {
  if (code === '28P01') return 'wrong user or password. Give the password in PGPASSWORD, or in the URL';
  if (/client password must be/.test(message)) return 'a password is required. Give it in PGPASSWORD, or in the URL';
  if (code === '3D000') return `${message}. Create it with createdb`;
  if (code === '42501')
    return `${message}. The user must own the schemas ${SCHEMA} and ${JOBS_SCHEMA}, or may create them`;
  if (isSqlState(code) && !code.startsWith('57P')) return `the database reports: ${message}`;
  if (isRefusal) return 'the server does not support SSL. Enable it there, or choose another sslmode';
  if (/CERT|SIGNATURE|CRL|SSL/.test(code))
    return `TLS has failed (${message}). Check sslmode, and that sslrootcert has the CA of the server's certificate`;
  return `the database cannot be reached (${message}). Check host and port, and that PostgreSQL is running`;
}

/**
 * A statement with a name is prepared once for each connection. Without that, planning takes half of the database's
 * time.
 */
const nameOf = (text: string, values: unknown[] | undefined): string | undefined =>
  values === undefined || text.includes(';') ? undefined : createHash('sha1').update(text).digest('hex');

async function failing<T>(act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    throw new DatabaseFailure(error);
  }
}

/** pg-boss is an optional dependency, because only a queue needs it. Throws InputError. */
async function loadBoss(): Promise<typeof import('pg-boss')> {
  try {
    return await import('pg-boss');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new InputError('--queue needs the optional package pg-boss. Install etcdsim again without --omit=optional');
  }
}
