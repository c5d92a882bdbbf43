// tools/boundaries.ts: `npm run tool -- boundaries FOLDER [NAME…]`: runs the probes of the ledger on real servers, FOLDER/RELEASE/etcd, and writes
// their answers to commands/fidelity/boundaries/recorded.json. A release is used if it is next to a boundary of the change, or if it is given: `NAME@3.7.1`.
import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {InputError} from '../base/input-error.ts';
import type {Probe} from '../commands/fidelity/boundaries/probe.ts';
import {answerOf, boundariesOf} from '../commands/fidelity/boundaries/probe.ts';
import {PROBES} from '../commands/fidelity/boundaries/tables.ts';
import {NeedsSimulation} from '../library/run/errors.ts';
import type {Change} from '../server-core/release/ledger/change.ts';
import type {Part} from '../server-core/release/ledger/ledger.ts';
import {LEDGER} from '../server-core/release/ledger/ledger.ts';

/** Steps that only simulated members can do, or that need a tool which is missing. */
function reasonToSkip(error: unknown): Error {
  if (error instanceof NeedsSimulation || error instanceof InputError) return error;
  throw error;
}

const PATH = fileURLToPath(new URL('../commands/fidelity/boundaries/recorded.json', import.meta.url));
const [folder, ...names] = process.argv.slice(2);
if (folder === undefined || !existsSync(folder)) {
  console.error('usage: npm run tool -- boundaries FOLDER [NAME…], where FOLDER has RELEASE/etcd for some releases');
  process.exit(2);
}
const recorded = JSON.parse(readFileSync(PATH, 'utf8')) as Record<string, Record<string, string>>;
for (const part of Object.keys(LEDGER) as Part[]) {
  // The client of a case is simulated, whatever the members are.
  if (part === 'client') continue;
  const probes: Readonly<Record<string, object>> = PROBES[part];
  for (const [name, change] of Object.entries<Change>(LEDGER[part])) {
    const probe = probes[name];
    if (
      probe === undefined ||
      !('show' in probe) ||
      (names.length > 0 && !names.some((one) => one.split('@')[0] === name))
    )
      continue;
    const {others = []} = probe as Probe;
    const given = names.filter((one) => one.startsWith(`${name}@`)).map((one) => one.slice(name.length + 1));
    for (const release of new Set(given.length > 0 ? given : boundariesOf(change).flat())) {
      const binaries = Object.fromEntries([release, ...others].map((one) => [one, join(folder, one, 'etcd')]));
      if (!Object.values(binaries).every((path) => existsSync(path))) continue;
      const real = await answerOf(probe as Probe, release, binaries).catch(reasonToSkip);
      if (real instanceof Error) {
        console.log(`skipped   ${release.padEnd(7)} ${name}: ${real.message}`);
        continue;
      }
      const simulated = await answerOf(probe as Probe, release);
      recorded[name] = {...recorded[name], [release]: real};
      console.log(`${real === simulated ? 'equal    ' : 'DIFFERENT'} ${release.padEnd(7)} ${name}: ${real}`);
      if (real !== simulated) console.log(`          simulated: ${simulated}`);
    }
  }
}
const sorted = Object.fromEntries(Object.entries(recorded).sort(([a], [b]) => (a < b ? -1 : 1)));
writeFileSync(PATH, `${JSON.stringify(sorted, null, 2)}\n`);
