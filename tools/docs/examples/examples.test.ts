// Each command of the manual is one that etcdsim accepts, and none in the README or a guide is left untested without a reason.

import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {isTestCode, markdownFiles, ROOT, sourceFiles} from '../../source-files.ts';
import {manualPages} from '../generated.ts';
import {OTHER_COMMANDS, treatmentOf} from './other-commands.ts';
import {commandsIn, withOutput} from './page-commands.ts';
import {differenceFrom, stepsOf} from './steps.ts';
import {callsIn, rejectionOf} from './testing/parse-command.ts';

/** The changelog names commands of earlier releases. */
const pages = manualPages().filter(({path}) => !/changelog/i.test(path));
const commands = pages.flatMap(commandsIn);

test('a command of the README or a guide is executed, or has a reason why not', () => {
  expect(new Set(commands.filter(({isOfGuide}) => isOfGuide).map(({path}) => path)).size).toBeGreaterThan(15);
  const executed = stepsOf(pages).map(({command}) => command);
  const untested = commands.filter(
    (one) => one.isOfGuide && treatmentOf(one) === undefined && !executed.includes(one.command),
  );
  expect(untested.map(({path, command}) => `${path}: ${command}`)).toEqual([]);
});

test('each entry of other-commands.ts applies to a command', () => {
  const unused = Object.entries(OTHER_COMMANDS).flatMap(([path, entries]) =>
    Object.keys(entries).filter((start) => !commands.some((one) => one.path === path && one.command.startsWith(start))),
  );
  expect(unused).toEqual([]);
});

test('etcdsim knows the commands and options of all pages', async () => {
  const inSentences = pages.flatMap(({path, text}) =>
    [...text.matchAll(/`([^`\n]+)`/g)].map(([, command]) => ({path, command, isInSentence: true})),
  );
  const rejected = [];
  let count = 0;
  for (const {path, command, isInSentence} of [...commands, ...inSentences]) {
    for (const args of command.includes('etcdsim ') ? callsIn(command) : []) {
      count++;
      const error = await rejectionOf(args);
      // A sentence can name a command or an option without its values.
      const isOnlyNamed = isInSentence && /missing|\.help$/i.test(error?.code ?? '');
      if (error !== undefined && !isOnlyNamed) rejected.push(`${path}: ${command}: ${error.message}`);
    }
  }
  expect(rejected).toEqual([]);
  expect(count).toBeGreaterThan(100);
});

test.each([
  ['etcdsim rnu swarm', "unknown command 'rnu'"],
  ['cat log | etcdsim diagnose --relase 3.5 > out', "unknown option '--relase'"],
  ["go test -exec 'etcdsim run clients --sedes 1..2 --' -v", "unknown option '--sedes'"],
  ['bin/etcdsim replay', "missing required argument 'run.json'"],
])('%s is rejected', async (line, message) => {
  expect((await rejectionOf(callsIn(line)[0]))?.message).toContain(message);
});

const PAGE = [
  '```',
  '$ etcdsim a',
  'FAILED  Lost.',
  '…',
  '$ etcdsim b',
  '```',
  '```sh',
  '# A comment',
  "etcdsim c '#1' \\",
  '  --long   # why',
  '```',
  '```ts',
  '    code();',
  '```',
  '    etcdsim d',
].join('\n');

test('the commands of a page are found, and an output is replaced in place', () => {
  const found = commandsIn({path: 'a.md', text: PAGE});
  expect(found.map(({command, shown}) => [command, shown])).toEqual([
    ['etcdsim a', ['FAILED  Lost.', '…']],
    ['etcdsim b', []],
    ["etcdsim c '#1' --long", undefined],
    ['etcdsim d', undefined],
  ]);
  expect(withOutput(PAGE, found[0], ['ok'])).toBe(PAGE.replace('FAILED  Lost.\n…', 'ok'));
});

test('what the README repeats from a guide runs once, and must match both', () => {
  const [step, ...others] = stepsOf([
    {path: 'README.md', text: '```\n$ etcdsim a\n…\n3 runs\n```'},
    {path: 'docs/a.md', text: '```\n$ etcdsim a\nFAILED\n…\n```'},
  ]);
  expect(others).toEqual([]);
  const difference = (status, stdout) => differenceFrom(step, {status, stdout, stderr: ''});
  expect(difference(1, 'FAILED\n3 runs\n')).toBeUndefined();
  expect(difference(0, 'FAILED\n3 runs\n')).toBe('exit code 0, expected 1');
  expect(difference(1, 'FAILED\n4 runs\n')).toContain('- 3 runs\n+ 4 runs');
});

test('no page and no message has a command that could fetch a package named etcdsim', () => {
  const templates = readdirSync(join(ROOT, 'docs/examples/ci')).map((path) => ({
    path,
    text: readFileSync(join(ROOT, 'docs/examples/ci', path), 'utf8'),
  }));
  const files = [...markdownFiles(), ...templates, ...sourceFiles().filter(({path}) => !isTestCode(path))];
  const fetching = /\b(?:npx|dlx|npm (?:exec|install|i))(?: (?!--no-install)-\S*)* etcdsim\b/;
  expect(files.filter(({text}) => fetching.test(text)).map(({path}) => path)).toEqual([]);
});
