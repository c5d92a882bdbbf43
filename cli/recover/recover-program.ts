// cli/recover/recover-program.ts: the command `recover`.
import type {Command} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {addAccept} from '../options/failure-options.ts';
import {binaryOption} from '../options/options.ts';
import {collect} from '../options/values.ts';

const AFTER = `
Example: etcdsim recover m1 m2 m3 backup.db
Exit codes: 0 the recovery provably loses nothing, 1 it loses something or may, 3 none was found, or you must choose a side`;

export function addRecover(program: Command, exits: Exits): void {
  const recover = program
    .command('recover')
    .description('try the recoveries of a broken cluster on copies, and print the steps of the one that loses least')
    .argument('<path...>', "the members' data directories, backups and logs, or archives of them. They are only read")
    .option(
      '--config <file>',
      'how the members are started, as for upgrade, so that the steps match your deployment. You can repeat the option',
      collect,
      [],
    )
    .option('--without <names>', 'leave out these members, whose machines are gone, as in m2,m3', collect, [])
    .option('--release <x.y.z>', 'release of the members (default: what the logs, the image or the data show)')
    .addOption(binaryOption('try the recoveries with the etcd binary of your members, in place of the model'))
    .option('--rehearse', 'also execute the steps on real servers, with isolated copies; needs --binary')
    .option(
      '--recovery <name>',
      'print the steps of this recovery; if members have diverged, this chooses whose data to keep',
    );
  addAccept(recover, ['config'])
    .option('--out <file|dir>', 'also write a page (FILE.html, or DIR/recover.html)')
    .option('--json', 'print one JSON document')
    .addHelpText('after', AFTER)
    .action(
      exits(async (paths: string[], given) => {
        const {recoverCommand} = await import('./recover-command.ts');
        const {orUndecided} = await import('../data-dir/unsimulated-data.ts');
        return orUndecided(() => recoverCommand(paths, given), given, {verdict: 'none-found'});
      }),
    );
}
