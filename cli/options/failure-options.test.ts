// The options that say what fails.
import {expect, test} from 'vitest';
import {makeProgram} from '../program.ts';
import {withTypedPath} from './typed-path.ts';

function parsed(line) {
  const [name, ...words] = line.split(' ');
  const command = makeProgram().commands.find((one) => one.name() === name);
  command.configureOutput({writeErr: () => {}}).parseOptions(words);
  const options = Object.entries(command.opts()).filter(([key]) => !key.endsWith('-text'));
  return Object.fromEntries(options);
}

test.each([
  ['run --fail-on warning,difference=a,b', {failOnWarning: true, failOnDifference: 'a,b'}],
  ['run --accept warning=a --accept f.txt --accept warning=b', {acceptedWarnings: ['a', 'b'], accept: 'f.txt'}],
  ['campaign --fail-on changed-behaviour --fail-on new', {failOnChangedBehaviour: true, failOn: 'new'}],
  ['upgrade --accept config=a --accept config=b=c', {acceptedConfig: ['a', 'b=c']}],
])('%s', (line, options) => expect(parsed(line)).toMatchObject(options));

test('the causes and the costs are chosen separately, and a command takes only what it can act on', () => {
  expect(parsed('pull-request --fail-on undecided,cost')).toMatchObject({
    failOn: 'undecided',
    failOnCost: true,
  });
  expect(() => parsed('pull-request --fail-on warning')).toThrow('Use any, new, undecided, cost, changed-behaviour.');
  expect(() => parsed('upgrade --accept warning=x')).toThrow('Use NAME, config=KEY.');
});

test.each([
  ['run --from 3.5 --to 3.6', '--path: healthy has none', '--from and --to: healthy has none'],
  ['upgrade --path 3.5,9', '--to: no such release', '--path: no such release'],
])('after %s, an error names the option that was typed', (line, message, shown) => {
  expect(withTypedPath(message, parsed(line))).toBe(shown);
});

test('an option that the help lists takes the same kind of value in every command', () => {
  const values = new Map();
  for (const command of makeProgram().commands.flatMap((one) => [one, ...one.commands]))
    for (const {long, flags} of command.options.filter(({hidden}) => !hidden))
      values.set(long, new Set([...(values.get(long) ?? []), flags]));
  // Each command has its own range of these.
  const differing = ['--accept', '--cluster-history', '--from', '--members', '--out', '--to', '--wal-dir'];
  expect([...values].flatMap(([long, forms]) => (forms.size > 1 ? [long] : [])).toSorted()).toEqual(differing);
});
