// The help, and the forms in which releases, paths and seeds can be given.
import type {Command} from 'commander';
import {expect, test} from 'vitest';
import {PLANTS} from '../../cluster/plants.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {makeProgram} from '../program.ts';
import {wholeHelpOf as helpOf} from '../testing/whole-help.ts';
import {withEnds, withPath} from './release-path.ts';
import {oneSeedNote, parseBinary, parseRelease, parseSeedsOrCount} from './values.ts';

const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)];
const named = (name: string) => makeProgram().commands.find((command) => command.name() === name);

test('the help lists values and `demo`, and names no folder of a checkout', () => {
  for (const {name} of PLANTS) expect(helpOf(named('run'))).toContain(name);
  expect(helpOf(makeProgram())).toMatch(/^ {2}demo /m);
  for (const command of all(makeProgram())) expect(helpOf(command)).not.toContain('../shared');
});

test('no list of options is longer than 10', () => {
  const lists = all(makeProgram()).flatMap((command) =>
    helpOf(command)
      .split('\n\n')
      .map((list) => ({command: command.name(), count: list.match(/^ {2}--/gm)?.length ?? 0})),
  );
  expect(lists.filter(({count}) => count > 10)).toEqual([]);
});

test('the help omits tools for maintenance and empty defaults', () => {
  const shown = ['run', 'campaign', 'known-bugs'].map((name) => helpOf(named(name)));
  expect(helpOf(makeProgram()) + shown.join()).not.toMatch(/verify|--twice|default: \[\]/);
});

test('a minor is its newest patch, or that of the binary', () => {
  const newest = newestOf('3.5');
  expect(['3.5', 'v3.5', 'v3.5.16', '3.5+13766'].map((text) => parseRelease(text))).toEqual([
    newest,
    newest,
    '3.5.16',
    `${newest}+13766`,
  ]);
  expect(parseRelease('3.5', ['3.4.23', '3.5.16'])).toBe('3.5.16');
  expect(() => parseRelease('3', ['3.5.16'])).toThrow('--release');
  expect(() => parseBinary('3.5=etcd')).toThrow('add the patch of the binary');
});

test('both forms of a path', () => {
  expect(withPath({from: '3.4.23', to: '3.6.0'})).toEqual({path: `3.4.23,${newestOf('3.5')},3.6.0`});
  expect(withPath({path: '3.4.23,3.5'})).toEqual({path: `3.4.23,${newestOf('3.5')}`});
  expect(withEnds({path: '3.4.23,3.5.16,3.6'})).toMatchObject({from: '3.4.23', via: '3.5.16', to: '3.6'});
  expect(() => withPath({from: '3.4.23'})).toThrow('both --from and --to');
  expect(() => withEnds({path: '3.4.23'})).toThrow('at least 2 releases');
  for (const form of [withPath, withEnds]) expect(() => form({path: '3.4,3.5', to: '3.6'})).toThrow('not both');
});

test('one number after --seeds', () => {
  expect(['20', '21..40'].map((text) => parseSeedsOrCount(text, 20))).toEqual([
    {first: 1, last: 20},
    {first: 21, last: 40},
  ]);
  expect(() => parseSeedsOrCount('1..21', 20)).toThrow('at most 20 seeds');
  expect(['20', '1..20'].map(oneSeedNote)).toEqual([
    '--seeds 20 is seed 20 alone; for 20 seeds, use --seeds 1..20',
    undefined,
  ]);
});
