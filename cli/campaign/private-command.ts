// cli/campaign/private-command.ts: the command with which the owners of a public job see what it has withheld. It repeats the
// whole campaign, so it tells nobody which run has failed.
import {shellWord} from '../../reports/reproduce.ts';
import type {CampaignSpec} from '../../runs/spec.ts';

/** The options that divide the work, and those that the command gives again. Each has a value. */
const REPLACED: readonly string[] = ['--shard', '--queue', '--id', '--time'];

/** `words`: the arguments of the job. `userCommand`: those after `--`. */
export function privateCommand(
  program: string,
  words: readonly string[],
  {id, limits: {timeMs}, shard}: CampaignSpec,
  userCommand: readonly string[] | undefined,
): string {
  const isReplaced = (word: string, at: number): boolean =>
    REPLACED.includes(word.split('=', 1)[0] ?? '') || REPLACED.includes(words[at - 1] ?? '');
  const all = [
    ...words.filter((word, at) => !isReplaced(word, at)),
    ...['--id', id],
    // One machine makes the runs of all shards.
    ...(timeMs === undefined ? [] : ['--time', `${Math.ceil((timeMs * shard.count) / 60_000)}m`]),
    ...(userCommand === undefined ? [] : ['--', ...userCommand]),
  ];
  return `ETCDSIM_REPOSITORY=private ${program} ${all.map((word) => shellWord(word)).join(' ')}`;
}
