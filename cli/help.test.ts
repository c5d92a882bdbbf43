// `--help` stays short, and `--help-all` has the rest.
import {expect, test} from 'vitest';
import {SHORT_HELP} from './help.ts';
import {makeProgram} from './program.ts';
import {withProgramName} from './program-name.ts';

function helpOf(name, option) {
  const program = makeProgram();
  const command = program.commands.find((one) => one.name() === name);
  let text = '';
  command.configureOutput({writeOut: (part) => (text += part)});
  expect(() => program.parse([name, option], {from: 'user'})).toThrow('(outputHelp)');
  const shown = [...text.matchAll(/^ {2}(--[a-z-]+)/gm)].map(([, long]) => long);
  return {text, shown, all: command.options.filter(({hidden}) => !hidden).map(({long}) => long)};
}

const program = makeProgram();
const listed = program.commands.filter((one) => program.createHelp().visibleCommands(program).includes(one));

test.each(listed.map((one) => one.name()))('%s --help has about twelve options at most', (name) => {
  expect(helpOf(name, '--help').shown.length).toBeLessThanOrEqual(14);
});

test.each(Object.entries(SHORT_HELP))('%s has two examples, and all options in --help-all', (name, {options}) => {
  const [short, whole] = [helpOf(name, '--help'), helpOf(name, '--help-all')];
  expect(short.shown).toEqual([...options.split(' '), 'help-all'].map((one) => `--${one}`));
  expect(short.text.match(/^Example: /gm)).toHaveLength(2);
  expect(whole.shown.toSorted()).toEqual(whole.all.toSorted());
});

test('pull-request does not offer the options that it rejects', () => {
  const {shown} = helpOf('pull-request', '--help-all');
  expect(['--diff', '--real-time', '--ports'].filter((long) => shown.includes(long))).toEqual(['--diff']);
});

test('the help of the program fits a screen, and --help-all has every command of the manual', () => {
  const textOf = (option) => {
    let text = '';
    const fresh = makeProgram().configureOutput({writeOut: (part) => (text += part), getOutHelpWidth: () => 80});
    expect(() => fresh.parse([option], {from: 'user'})).toThrow('(outputHelp)');
    return text;
  };
  expect(textOf('--help').split('\n').length).toBeLessThan(40);
  expect(textOf('--help')).not.toContain('compare');
  for (const command of listed) expect(textOf('--help-all')).toContain(`\n  ${command.name()} `);
});

test('every command is printed under the name by which the user starts etcdsim', () => {
  const unchanged = listed.map((one) => `etcdsim ${one.name()}`).filter((text) => withProgramName(text) === text);
  expect(unchanged).toEqual([]);
});
