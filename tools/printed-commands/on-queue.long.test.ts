// The command that a campaign prints for its workers works in a shell.
import {rmSync} from 'node:fs';
import {test} from 'vitest';
import {findPostgres} from '../../base/testing/outside.ts';
import {PASSWORD, PostgresServer} from '../../commands/campaign/queue/testing/postgres-server.ts';
import {Terminal} from './testing/terminal.ts';
import {ON_QUEUE} from './treatments.ts';

const programs = findPostgres();

test.runIf(programs).for(Object.entries(ON_QUEUE))('%s', async ([, treatment], {onTestFinished}) => {
  const server = await PostgresServer.start(programs);
  const terminal = new Terminal({QUEUE: await server.newDatabase(), PGPASSWORD: PASSWORD});
  onTestFinished(() => server.stop().finally(() => rmSync(terminal.folder, {recursive: true, maxRetries: 5})));
  terminal.expectToWork(treatment);
});
