// deployment/config/testing/real-start.ts: starts a real etcd with one row of the table, until it exits or begins to serve.

import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {startEtcd} from '../../../cluster/engines/real/start-etcd.ts';
import type {Given} from './rule-table.ts';

const PLACE = Object.entries({
  'data-dir': 'd',
  'listen-client-urls': 'http://127.0.0.1:0',
  'advertise-client-urls': 'http://127.0.0.1:0',
  'listen-peer-urls': 'http://127.0.0.1:0',
});

export async function realStart(
  binary: string,
  {flags, variable, keys}: Given,
): Promise<{starts: boolean; log: string}> {
  const cwd = mkdtempSync(join(tmpdir(), 'config-'));
  writeFileSync(join(cwd, 'keys'), `${PLACE.map((pair) => `${pair.join(': ')}\n`).join('')}${keys}\n`);
  const place = keys === undefined ? PLACE.map((pair) => `--${pair.join('=')}`) : ['--config-file=keys'];
  const variables = Object.fromEntries(variable === undefined ? [] : [variable.split('=')]);
  const child = startEtcd(binary, [...place, ...(flags === undefined ? [] : [flags])], {cwd, variables, log: 'pipe'});
  let [log, starts] = ['', false];
  child.stderr?.on('data', (chunk) => {
    log += chunk;
    starts ||= /starting etcd server|starting server\.\.\./.test(log);
    if (starts) child.kill('SIGKILL');
  });
  await new Promise((resolve, reject) => child.on('close', resolve).on('error', reject));
  rmSync(cwd, {recursive: true});
  return {starts, log};
}
