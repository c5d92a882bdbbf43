// cli/diagnose/diagnose-command.ts: `etcdsim diagnose`: from a message or logs to the causes that fit.
import {existsSync, readdirSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {isFolder} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {fittingCauses} from '../../commands/diagnose/rank.ts';
import {allPhrases, readSignatures} from '../../commands/diagnose/signatures.ts';
import {situationOf, withRelease} from '../../commands/diagnose/situation.ts';
import {asMessage, evidenceIn} from '../../deployment/examination/logs/evidence.ts';
import {fileSource, type LogSource} from '../../deployment/examination/logs/log-source.ts';
import {numbersOf, parseRelease} from '../../server-core/release/release.ts';
import {normalizeRelease} from '../../server-core/release/released.ts';
import {EXIT_OK} from '../exit-code.ts';
import {diagnosisLines, diagnosisOf} from './diagnosis.ts';
import type {ReproduceGiven} from './reproduce.ts';

interface DiagnoseGiven extends ReproduceGiven {
  readonly release?: string;
  readonly json?: boolean;
}

const MESSAGE = 'the message';
const STANDARD_INPUT: LogSource = {name: 'standard input', open: () => process.stdin};
const LIKE_PATH = /^\S*(?:[/\\]\S*|\.(?:log|txt|gz|json|out))$/;
const IN_DATA_DIR = /(?:^|[/\\])member[/\\](?:snap|wal)$/;

function sourcesOf(word: string): LogSource[] {
  if (word === '-') return [STANDARD_INPUT];
  if (!existsSync(word)) throw new InputError(`${word}: no such file; check the path, or put a message in quotes`);
  if (isFolder(word) !== true) return [fileSource(word)];
  const paths = readdirSync(word, {recursive: true, encoding: 'utf8'}).map((name) => join(word, name));
  const inData = paths.find((path) => IN_DATA_DIR.test(path));
  if (inData !== undefined)
    throw new InputError(
      `${dirname(dirname(inData))}: is a data directory, and etcd keeps no log of its messages there. \`etcdsim recover DIRS… BACKUPS…\` says whether each member would start, and tries the recoveries on copies`,
    );
  return paths
    .filter((path) => isFolder(path) === false)
    .sort()
    .map(fileSource);
}

/** Undefined: the words name files. A message can have a path among its words, but a list of files has nothing else. */
function messageIn(words: readonly string[]): string | undefined {
  const isFile = (word: string): boolean => word === '-' || existsSync(word) || LIKE_PATH.test(word);
  return words.every(isFile) || existsSync(words[0] ?? '') ? undefined : words.join(' ');
}

function releaseOf(text: string): string {
  const release = normalizeRelease(text);
  if (parseRelease(numbersOf(release)) !== undefined) return release;
  throw new InputError(`--release ${text}: give it with its patch, as in 3.5.16; \`etcd --version\` prints it`);
}

/** That nothing known fits is an answer too, so the exit code is 0 unless the input is bad. */
export async function diagnoseCommand(typed: readonly string[], given: DiagnoseGiven): Promise<number> {
  const release = given.release === undefined ? undefined : releaseOf(given.release);
  const isReproduced = (given.reproduce ?? given.binary?.[0] ?? given.out) !== undefined;
  const words = isReproduced ? [await (await import('./reproduce.ts')).reproduce(typed, given)] : typed;
  if (words.length === 0 && process.stdin.isTTY)
    throw new InputError('diagnose: give a message or files, or pipe a log in: journalctl -u etcd | etcdsim diagnose');
  const text = messageIn(words);
  const sources =
    text === undefined
      ? (words.length === 0 ? ['-'] : words).flatMap(sourcesOf)
      : [{name: MESSAGE, open: () => [Buffer.from(text)]}];
  const signatures = readSignatures();
  const wanted = allPhrases(signatures);
  const read = await evidenceIn(sources, wanted);
  if (read.lineCount === 0)
    throw new InputError(
      `${words.join(' ') || STANDARD_INPUT.name}: is empty; etcd logs to standard error, so add 2>&1 to the command that prints the log`,
    );
  const seen = text === undefined ? read : asMessage(read, {source: MESSAGE, number: 1, text}, wanted);
  if (text !== undefined && !/\s/.test(text) && seen.phrases.size === 0)
    throw new InputError(`${text}: no such file; check the path, or give the whole message in quotes`);
  const situation = release === undefined ? situationOf(seen) : withRelease(seen, release);
  const diagnosis = diagnosisOf(situation, fittingCauses(situation, signatures));
  console.log(given.json === true ? JSON.stringify(diagnosis, undefined, 2) : diagnosisLines(diagnosis).join('\n'));
  return EXIT_OK;
}
