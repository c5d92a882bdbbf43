// cli/diagnose/diagnose-program.ts: the command `diagnose`.
import type {Command} from 'commander';
import type {Exits} from '../data-dir/data-dir-program.ts';
import {binaryOption} from '../options/options.ts';

export function addDiagnose(program: Command, exits: Exits): void {
  program
    .command('diagnose')
    .description('name the known bugs and ordinary causes that fit an error message or the logs of real members')
    .argument('[log...]', 'a message, or files and folders with logs, also gzipped (default: standard input)')
    .option('--release <x.y.z>', 'the release of the members, if the log does not show it')
    .option('--json', 'print one JSON document')
    .option('--reproduce <cause>', 'provoke an ordinary cause on real binaries, and save and diagnose their logs')
    .addOption(binaryOption('for --reproduce: the etcd to run'))
    .option('--out <dir>', 'for --reproduce: the folder for the logs (default: etcdsim-out)')
    .addHelpText('after', '\nExample: etcdsim diagnose etcd.log\nFrom systemd: journalctl -u etcd | etcdsim diagnose')
    .action(
      exits(async (logs: string[], given) => (await import('./diagnose-command.ts')).diagnoseCommand(logs, given)),
    );
}
