// commands/campaign/queue/testing/pgbouncer.ts: a PgBouncer in transaction mode in front of a database of a test: on
// loopback and a free port, never as root.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {chmodSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {reservePorts} from '../../../../cluster/engines/real/free-ports.ts';
import {PASSWORD, serverUser, sql} from './postgres-server.ts';

export interface PgBouncer {
  /** Of the same database. */
  readonly url: string;
  close(): Promise<void>;
}

export async function startPgBouncer(program: string, databaseUrl: string): Promise<PgBouncer> {
  const reserved = await reservePorts(1);
  const url = new URL(databaseUrl);
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-pgbouncer-'));
  chmodSync(folder, 0o755);
  const settings = `[databases]
* = host=127.0.0.1 port=${url.port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${reserved.ports[0]}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users.txt
pool_mode = transaction
`;
  writeFileSync(join(folder, 'pgbouncer.ini'), settings);
  writeFileSync(join(folder, 'users.txt'), `"${url.username}" "${PASSWORD}"\n`);
  url.port = String(reserved.ports[0]);
  const child = spawn(program, ['pgbouncer.ini'], {...serverUser(), cwd: folder, stdio: 'ignore'});
  const ended = once(child, 'exit');
  while (!(await sql(url.href, 'select').catch(() => false))) {
    if (child.exitCode !== null) throw new Error(`PgBouncer has exited with ${child.exitCode}`);
    await sleep(100);
  }
  return {
    url: url.href,
    async close() {
      child.kill('SIGKILL');
      await ended;
      reserved.release();
      rmSync(folder, {recursive: true});
    },
  };
}
