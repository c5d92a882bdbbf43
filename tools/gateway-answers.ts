// tools/gateway-answers.ts: `npm run tool -- gateway-answers FOLDER`: sends the table of commands/fidelity/gateway to each FOLDER/RELEASE/etcd, and writes the
// answers to commands/fidelity/gateway/recorded.json. Use builds of etcd's own sources: those of Debian have other versions of grpc-gateway.
import {existsSync, readdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {transcriptOf} from '../commands/fidelity/gateway/testing/transcript.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined || !existsSync(folder)) {
  console.error('usage: npm run tool -- gateway-answers FOLDER, where FOLDER has RELEASE/etcd for some releases');
  process.exit(2);
}
const recorded: Record<string, readonly string[]> = {};
for (const release of readdirSync(folder).sort())
  recorded[release] = await transcriptOf(release, {etcd: join(folder, release, 'etcd')});
writeFileSync(
  new URL('../commands/fidelity/gateway/recorded.json', import.meta.url),
  `${JSON.stringify(recorded, null, 2)}\n`,
);
