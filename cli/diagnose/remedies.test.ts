// No advice destroys data, and etcdsim has the commands that it recommends.
import {expect, test} from 'vitest';
import {COPY_FIRST} from '../../base/copy-first.ts';
import {makeProgram} from '../program.ts';
import {commandsOf, REMEDIES} from './testing/advice.ts';

const DESTRUCTIVE =
  /\b(?:remove|delete|wipe|erase|discard|overwrite|restore|rm|force-new-cluster|cluster-reset|empty (?:directory|volume)|replace (?!(?:a )?binar))\b/i;
/** These words destroy nothing. */
const HARMLESS = /Never delete|remove the flags|after a restore/gi;

const isUnguarded = (remedy) => DESTRUCTIVE.test(remedy.split(COPY_FIRST)[0].replace(HARMLESS, ''));

test('what removes or overwrites says to copy first', () => {
  expect(['Replace the member.', `Delete its data. ${COPY_FIRST}`].every(isUnguarded)).toBe(true);
  expect(REMEDIES.filter(isUnguarded)).toEqual([]);
});

async function parsed(words) {
  const program = makeProgram();
  let hasAction = false;
  const silence = (command) => {
    command.configureOutput({writeErr: () => undefined});
    // With an action, a group would accept any word. This one has an action of its own.
    if (command.commands.length === 0 || command.name() === 'known-bugs') command.action(() => (hasAction = true));
    command.commands.forEach(silence);
  };
  silence(program);
  await program.parseAsync(words, {from: 'user'});
  return hasAction;
}

test.each(
  commandsOf('etcdsim')
    .filter((words) => words.length > 1)
    .map((words) => words.join(' ')),
)('etcdsim %s is a command', async (command) => expect(await parsed(command.split(' '))).toBe(true));

test('inspect points to recover if it gets several directories', () =>
  expect(makeProgram().parseAsync(['data-dir', 'inspect', 'm1', 'm2'], {from: 'user'})).rejects.toThrow(
    'etcdsim recover m1 m2',
  ));
