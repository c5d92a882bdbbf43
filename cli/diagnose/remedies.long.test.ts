// etcd's tools have the commands and flags that our advice names.
import {spawnSync} from 'node:child_process';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {commandsOf} from './testing/advice.ts';

/** Only 3.5.18 and later patches have it, and no such binary is installed. etcd: etcdutl/check_command.go. */
const UNTESTED = 'check v2store';
const FOLDER = findRealBinaries().get('3.5.16');
const COMMANDS = ['etcdctl', 'etcdutl']
  .flatMap((tool) => commandsOf(tool).map((words) => [tool, words.join(' ')]))
  .filter(([, command]) => command !== UNTESTED);

test.skipIf(FOLDER === undefined).each(COMMANDS)('%s %s', (tool, command) => {
  const [, names, rest] = /^([a-z][a-z\d -]*?)?((?:(?:^| )[-A-Z].*)?)$/.exec(command);
  const help = spawnSync(join(FOLDER, tool), [...(names?.split(' ') ?? []), '--help'], {encoding: 'utf8'});
  const text = help.stdout + help.stderr;
  // For a command that it does not know, it prints the help of the group.
  expect(text).toMatch(new RegExp(`^\\s*${tool} ${names ?? ''}`, 'm'));
  for (const flag of rest.match(/(?<=^| )-[\w-]+/g) ?? []) expect(text).toMatch(new RegExp(`\\s${flag}[\\s,=[]`));
});
