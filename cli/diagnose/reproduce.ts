// cli/diagnose/reproduce.ts: `etcdsim diagnose --reproduce`: the logs of real members with an ordinary cause.
import {must} from '../../base/assert.ts';
import {requireFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {provoke} from '../../commands/diagnose/provoke.ts';
import {canRunOn, TROUBLES} from '../../commands/diagnose/troubles.ts';
import {saveLogs} from '../../commands/upgrade/saved-logs.ts';
import {compareReleases, releaseOf} from '../../server-core/release/release.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {buildsAt} from '../options/binary-option.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';

export interface ReproduceGiven {
  readonly reproduce?: string;
  readonly binary?: readonly string[];
  readonly out?: string;
}

/** Returns the folder with the logs. Throws InputError. */
export async function reproduce(
  logs: readonly string[],
  {reproduce: id, binary = [], out = DEFAULT_OUT}: ReproduceGiven,
): Promise<string> {
  if (id === undefined) throw new InputError('--binary and --out are for --reproduce; add it, or omit them');
  const provocations = TROUBLES.get(id)?.provocations;
  if (provocations === undefined) {
    const ids = [...TROUBLES].flatMap(([one, trouble]) => (trouble.provocations === undefined ? [] : one));
    throw new InputError(`--reproduce ${id}: use one of ${ids.join(', ')}`);
  }
  if (logs.length > 0) throw new InputError('--reproduce makes its own logs; omit the other arguments');
  if (binary.length === 0) throw new InputError('--reproduce runs real etcd; add --binary with a release or a path');
  requireFolder(out, '--out');
  const binaries = new Map((await buildsAt(binary, '--binary')).map(([release, {file}]) => [release, file]));
  const release = must(
    [...binaries.keys()].sort((a, b) => compareReleases(releaseOf(a), releaseOf(b))).at(-1),
    'there is a binary',
  );
  const possible = provocations.filter((one) => canRunOn(one, release));
  if (possible.length === 0)
    throw new InputError(`--reproduce ${id}: ${release} cannot have it; use ${provocations[0]?.since ?? newestOf()}`);
  const texts: [string, string][] = [];
  for (const [i, provocation] of possible.entries())
    for (const [member, text] of await provoke(provocation, release, binaries))
      texts.push([`run${i + 1}-${member}`, text]);
  const folder = saveLogs(out, id, texts);
  console.error(`The logs are in ${folder}.`);
  return folder;
}
