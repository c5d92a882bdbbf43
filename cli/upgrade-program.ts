// cli/upgrade-program.ts: the command `upgrade`.
import type {Command} from 'commander';
import type {Exits} from './data-dir-program.ts';
import {jobsOption} from './options.ts';
import {collect} from './values.ts';

export function addUpgrade(program: Command, exits: Exits): void {
  program
    .command('upgrade')
    .description('is this upgrade or downgrade safe? Tries it on many simulated clusters')
    .option('--from <x.y.z>', 'release of the cluster now')
    .option('--to <x.y.z>', 'release that it should have')
    .option('--data-dir <dir,…>', 'data directories of your members; they are only read')
    .option('--via <a,b,…>', 'releases on the way (default: the newest patch of each minor between)')
    .option('--was <a,b,…>', 'earlier releases of the cluster, the oldest first')
    .option('--by <way>', 'in-place (new binaries on the old data) or replacing (new machines)', 'in-place')
    .option('--members <n,…>', 'sizes of the cluster: 1, 3, 5 (default: all)')
    .option('--history <name,…>', 'what the cluster has been through (default: everything that is possible)')
    .option('--use <name,…>', 'what clients do: plain, health, users, tokens, auth-status, leases (default: all)')
    .option('--flags <flags>', "flags of your members, as in '--quota-backend-bytes=8000000000 --pre-vote'")
    .option('--seeds <n>', 'try each kind of cluster with this number of seeds', '1')
    .addOption(jobsOption())
    .option('--plan', 'also print the steps: commands, health checks, and the way back from each step')
    .option('--check', 'also run the upgrade on real servers; needs --etcd')
    .option('--etcd <release=path>', 'a real binary for --check; repeat it for each release', collect, [])
    .option('--json', 'print one JSON document')
    .addHelpText('after', '\nExample: etcdsim upgrade --from 3.5.9 --to 3.6.14')
    .action(exits(async (given) => (await import('./upgrade-command.ts')).upgradeCommand(given)));
}
