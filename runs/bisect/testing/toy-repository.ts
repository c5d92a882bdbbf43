// runs/bisect/testing/toy-repository.ts: a git repository with a given history, made by one process of git.
import {execFileSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';

export interface ToyCommit {
  /** Their places in the list, which come earlier. */
  readonly parents: readonly number[];
  readonly subject?: string;
  /** Those that differ from the first parent's. */
  readonly files?: Readonly<Record<string, string>>;
  readonly tag?: string;
}

const data = (text: string): string => `data ${Buffer.byteLength(text)}\n${text}\n`;

/** Returns the hashes. The last commit is main, and is checked out. */
export function makeRepository(folder: string, commits: readonly ToyCommit[]): string[] {
  const git = (args: string[], input = ''): Buffer => execFileSync('git', ['-C', folder, ...args], {input});
  const stream = commits.map(({parents, subject, files = {}, tag}, index) =>
    [
      `reset refs/heads/main\ncommit refs/heads/main\nmark :${index + 1}\n`,
      `committer a <a@example.test> ${1_700_000_000 + index} +0000\n`,
      data(subject ?? `commit ${index}`),
      ...parents.map((parent, at) => `${at === 0 ? 'from' : 'merge'} :${parent + 1}\n`),
      ...Object.entries(files).map(([name, text]) => `M 644 inline ${name}\n${data(text)}`),
      tag === undefined ? '' : `reset refs/tags/${tag}\nfrom :${index + 1}\n`,
    ].join(''),
  );
  const marks = join(folder, '.git', 'marks');
  git(['init', '--quiet', '--initial-branch=main']);
  git(['fast-import', '--quiet', `--export-marks=${marks}`], stream.join(''));
  git(['reset', '--quiet', '--hard']);
  const hashes = new Map(
    readFileSync(marks, 'utf8')
      .split('\n')
      .map((line) => line.split(' ') as [string, string]),
  );
  return commits.map((_, index) => hashes.get(`:${index + 1}`) as string);
}
