// tools/mutate-histories.ts: `npm run tool -- mutate-histories`: changes recorded runs and prints how many changes the checks find: of the illegal
// ones all, of the legal ones none. Exit code 1: something was missed or wrongly reported; 3: a kind of change was never possible.
import {parseArgs} from 'node:util';
import {InputError} from '../base/input-error.ts';
import {EXIT_INPUT, EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseSeeds} from '../cli/options/values.ts';
import {tableLines} from '../cli/output/table.ts';
import type {RunRecord} from '../history/run-record.ts';
import {LEASE_MUTATIONS, recordLeases} from './mutated-histories/leases.ts';
import {MAINTENANCE_MUTATIONS, recordMaintenance} from './mutated-histories/maintenance.ts';
import type {Mutation} from './mutated-histories/mutation.ts';
import {recordSessions, SESSION_MUTATIONS} from './mutated-histories/sessions.ts';
import {type MutationCount, recordRun, tryMutations} from './mutated-histories/try-mutations.ts';
import {recordUsers, USER_MUTATIONS} from './mutated-histories/users.ts';
import {recordV2, V2_MUTATIONS} from './mutated-histories/v2.ts';

const HELP = `npm run tool -- mutate-histories [--seeds 1..16] [--json]

Changes recorded runs, and counts how many illegal changes the checks find, and how many legal ones they report.
A seed takes about 15 s. Exit code 1: a change was missed or wrongly reported; 3: a kind of change was never possible.`;

async function main(): Promise<number> {
  const {values} = parseArgs({
    options: {seeds: {type: 'string', default: '1..16'}, json: {type: 'boolean'}, help: {type: 'boolean'}},
  });
  if (values.help) {
    console.log(HELP);
    return EXIT_OK;
  }
  const {first, last} = parseSeeds(values.seeds);
  const counts = new Map<string, MutationCount>();
  const skipped: string[] = [];
  const tryRun = (record: RunRecord, mutations?: readonly Mutation[]): void => {
    const {seed, scenario, verdict, findings} = record;
    if (verdict === 'ok') tryMutations(record, counts, mutations);
    else skipped.push(`seed ${seed} (${scenario}) is not clean: ${findings[0]?.message ?? verdict}`);
  };
  for (let seed = first; seed <= last; seed++) {
    if (process.stderr.isTTY) console.error(`seed ${seed} of ${values.seeds}`);
    tryRun(recordRun(seed));
    tryRun(await recordLeases(seed), LEASE_MUTATIONS);
    tryRun(await recordUsers(seed), USER_MUTATIONS);
    tryRun(recordSessions(seed), SESSION_MUTATIONS);
    tryRun(recordMaintenance(seed), MAINTENANCE_MUTATIONS);
    tryRun(recordV2(seed), V2_MUTATIONS);
  }
  const rows = [...counts.values()];
  if (values.json) console.log(JSON.stringify({mutations: rows, skipped}));
  else print(rows, skipped);
  if (skipped.length > 0 || rows.some(({wrongSeeds}) => wrongSeeds.length > 0)) return EXIT_VIOLATION;
  return rows.length === 0 || rows.some(({tried}) => tried === 0) ? EXIT_UNKNOWN : EXIT_OK;
}

function print(rows: readonly MutationCount[], skipped: readonly string[]): void {
  const columns = ['found by the run', 'found by check', 'by check, from client data'];
  for (const line of tableLines(['illegal change', 'histories', ...columns, 'missed in seeds'], cells(rows, false)))
    console.log(line);
  console.log('');
  for (const line of tableLines(['legal change', 'histories', ...columns, 'wrong in seeds'], cells(rows, true)))
    console.log(line);
  console.log('');
  for (const isLegal of [false, true]) {
    const own = rows.filter((row) => row.isLegal === isLegal);
    const sum = (of: (row: MutationCount) => number) => own.reduce((total, row) => total + of(row), 0);
    const found = `${sum((row) => row.foundByRun)} by the run, ${sum((row) => row.foundByCheck)} by check`;
    const tried = sum((row) => row.tried);
    if (isLegal) console.log(`${own.length} kinds of legal changes, ${tried} histories, false alarms: ${found}`);
    else console.log(`${own.length} kinds of illegal changes, ${tried} histories, found: ${found}`);
  }
  const undecided = rows.reduce((total, row) => total + row.undecidedByClients, 0);
  console.log(`from client data alone, ${undecided} histories are unknown: too many writes have no response`);
  for (const {name, isLegal, wrongSeeds} of rows) {
    if (wrongSeeds.length === 0) continue;
    console.log(`${isLegal ? 'wrongly reported' : 'missed'} in seeds ${wrongSeeds.join(', ')}: ${name}`);
  }
  for (const line of skipped) console.log(line);
}

function cells(rows: readonly MutationCount[], isLegal: boolean): string[][] {
  return rows
    .filter((row) => row.isLegal === isLegal)
    .map(({name, tried, foundByRun, foundByCheck, foundByClients, wrongSeeds}) => {
      const found = [foundByRun, foundByCheck, foundByClients].map((count) => {
        return isLegal || tried === 0 ? `${count}` : `${Math.floor((count * 100) / tried)} %`;
      });
      return [name, `${tried}`, ...found, wrongSeeds.join(', ')];
    });
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof InputError) && !(error instanceof TypeError)) throw error;
  console.error(`mutate-histories: ${(error as Error).message}`);
  process.exitCode = EXIT_INPUT;
}
