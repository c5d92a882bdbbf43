// cli/case/new-command.ts: `etcdsim new "title"`: a first case that runs and passes, to be edited.

import {existsSync} from 'node:fs';
import {relative} from 'node:path';
import {fileURLToPath} from 'node:url';
import {writeText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';
import {InputError} from '../../base/input-error.ts';
import {programName} from '../program-name.ts';

const NAME_LENGTH_MAX = 60;

/** Writes the file next to the user and prints the commands that run it. */
export function newCommand(title: string, {yaml = false}: {readonly yaml?: boolean}): number {
  const words = title.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  const name = words.join('-').slice(0, NAME_LENGTH_MAX);
  if (name === '') throw new InputError('new: give the case a title, as in: new "a key survives a leader change"');
  const path = `${name}.case.${yaml ? 'yaml' : 'ts'}`;
  if (existsSync(path)) throw new InputError(`${path} already exists`);
  writeText(path, caseText(title, yaml));
  console.log(`${path}\n\nRun it:                     ${programName()} run ${path}`);
  console.log(`Find the affected releases: ${programName()} bisect ${path}`);
  return 0;
}

/** A case that passes: it writes a key, kills the leader, and reads the key. */
export const caseText = (title: string, isYaml: boolean): string => (isYaml ? yamlCase(title) : typescriptCase(title));

const typescriptCase = (title: string): string => `import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(${JSON.stringify(title)}, {members: 3}, async ({cluster, client}) => {
  await client.put('a', '1');
  const old = await cluster.leader();
  await old.kill();
  assert.equal((await client.get('a')).kvs[0]?.value, '1');
  await old.start();
});
`;

/** The schema of case files in this package, for the YAML extension of the editor. */
function schemaPath(): string {
  const path = relative(process.cwd(), fileURLToPath(new URL('docs/case.schema.json', ROOT)));
  const local = path.replaceAll('\\', '/');
  return local.startsWith('.') ? local : `./${local}`;
}

const yamlCase = (title: string): string => `# yaml-language-server: $schema=${schemaPath()}
title: ${JSON.stringify(title)}
cluster: {members: 3}
steps:
  - put: {key: a, value: '1'}
  - {leader: {}, as: old}
  - kill: $old
  - {get: {key: a}, expect: {kvs: [{value: '1'}]}}
  - start: $old
`;
