// The options that say what fails, and the old names of all options.
import {expect, test} from 'vitest';
import {makeProgram} from '../program.ts';
import {asTyped} from './old-names.ts';

function parsed(line) {
  const [name, ...words] = line.split(' ');
  const command = makeProgram().commands.find((one) => one.name() === name);
  command.configureOutput({writeErr: () => {}}).parseOptions(words);
  const options = Object.entries(command.opts()).filter(([key]) => !key.endsWith('-text'));
  return {command, words, options: Object.fromEntries(options)};
}

test.each([
  ['run', '--fail-on warning,difference=a,b', '--fail-on-warning --fail-on-difference a,b'],
  [
    'run',
    '--accept warning=a --accept f.txt --accept warning=b',
    '--ignore-warning a --ignore-warning b --accept f.txt',
  ],
  ['run', '--real-time 1=a --real-time 2=b --put k=v', '--etcd 1=a --etcd 2=b --key k=v'],
  ['campaign', '--fail-on changed-behaviour --fail-on new', '--same-behaviour --fail-on new'],
  ['serve', '--fail-on warning --accept warning=a', '--fail-on-warning --ignore-warning a'],
  ['upgrade', '--accept config=a --accept config=b=c', '--harmless a --harmless b=c'],
  ['recover', '--recovery start', '--use start'],
])('%s %s is the same as %s', (name, now, before) => {
  expect(parsed(`${name} ${now}`).options).toEqual(parsed(`${name} ${before}`).options);
  expect(parsed(`${name} ${now}`).options).not.toEqual(parsed(name).options);
});

test('the causes and the costs are chosen separately, and a command takes only what it can act on', () => {
  expect(parsed('pull-request --fail-on undecided,cost').options).toMatchObject({
    failOn: 'undecided',
    failOnCost: true,
  });
  expect(() => parsed('pull-request --fail-on warning')).toThrow('Use any, new, undecided, cost, changed-behaviour.');
  expect(() => parsed('upgrade --accept warning=x')).toThrow('Use NAME, config=KEY.');
});

test.each([
  ['run --etcd=x', '--real-time x: write it as', '--etcd x: write it as'],
  ['run --real-time x', '--real-time x: write it as', '--real-time x: write it as'],
  ['run --ignore-warning x', '--accept warning=x is unknown', '--ignore-warning x is unknown'],
  ['run --from 3.5 --to 3.6', '--path: healthy has none', '--from and --to: healthy has none'],
  ['upgrade --path 3.5,9', '--to: no such release', '--path: no such release'],
])('after %s, an error names the option that was typed', (line, message, shown) => {
  const {command, words} = parsed(line);
  expect(asTyped(message, command, words)).toBe(shown);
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
