// The commands that etcdsim prints for binaries work in a shell, and so do those of the manual for `git bisect`.

import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {commandsIn} from '../docs/examples/page-commands.ts';
import {ROOT} from '../source-files.ts';
import {Terminal} from './testing/terminal.ts';
import {FAILURE_OF_BINARY, ON_BINARY} from './treatments.ts';

const binaries = findRealBinaries();
const [BROKEN, FIXED] = ['3.4.23', '3.5.16'].map((release) => binaries.get(release));
const GIT = {
  GIT_CONFIG_GLOBAL: '/dev/null',
  EMAIL: 'test@example.com',
  GIT_AUTHOR_NAME: 'test',
  GIT_COMMITTER_NAME: 'test',
};
const terminal = new Terminal({BROKEN, FIXED, ...GIT});
afterAll(() => rmSync(terminal.folder, {recursive: true}));

/** Each commit has another binary, and each build overwrites the one before. */
const BUILD = 'mkdir -p bin && . ./source && cp "$RELEASE/etcd" bin/etcd && git rev-parse HEAD >>bin/etcd';
/** The tag of each commit, and what it builds. */
const HISTORY = {
  older: FIXED,
  before: FIXED,
  introduces: BROKEN,
  broken: BROKEN,
  still: BROKEN,
  fixes: FIXED,
  newer: FIXED,
};
const WORDS = {BUILD: 'sh build.sh', OLDER_COMMIT: 'older', BROKEN_COMMIT: 'broken', FIXED_COMMIT: 'newer'};

const page = 'docs/reference/explanations.md';
const text = readFileSync(join(ROOT, page), 'utf8');
const ofManual = commandsIn({path: page, text})
  .filter(({command}) => command.startsWith('git bisect'))
  .map(({command}) => command.replace(/\b[A-Z_]{5,}\b/g, (word) => WORDS[word]));
const [FOR_CAUSE, FOR_FIX] = [ofManual.slice(0, 2), ofManual.slice(2)].map((lines) => lines.join(' && '));

function succeeds(line) {
  const {status, output} = terminal.run(line);
  expect(status, `${line}\n${output}`).toBe(0);
  return output.trim();
}

describe.runIf(BROKEN && FIXED)('a failure of a binary', () => {
  beforeAll(() => {
    writeFileSync(join(terminal.folder, 'build.sh'), BUILD);
    succeeds('git init --quiet');
    for (const [tag, folder] of Object.entries(HISTORY))
      succeeds(
        `echo "RELEASE='${folder}' # ${tag}" >source && git add source && git commit -m ${tag} && git tag ${tag}`,
      );
    succeeds('git checkout broken && sh build.sh');
    terminal.outputOf(FAILURE_OF_BINARY);
    succeeds("cp 'one run'/*/run.json 'one run'/*/small.json .");
  });

  test.each(Object.entries(ON_BINARY))('%s', (_kind, treatment) => terminal.expectToWork(treatment));

  describe('and git bisect', () => {
    const bisect = (line) => terminal.run(`git bisect reset; ${line}`);
    const finds = (tag, term) => ({
      status: 0,
      output: expect.stringContaining(`${succeeds(`git rev-parse ${tag}`)} is the first ${term} commit`),
    });
    const stops = (message) => expect.stringMatching(new RegExp(`${message}[^]*exit code 128`));

    test('finds the commit that has fixed it', () => {
      expect(bisect(FOR_FIX)).toEqual(finds('fixes', 'fixed'));
    });

    test('stops at the first commit without --binary, and if the binary of run.json is overwritten', () => {
      expect(bisect(FOR_FIX.replace(' --binary bin/etcd', '')).output).toEqual(stops('--bisect needs --binary'));
      expect(bisect(FOR_CAUSE.replace('small.json', 'run.json')).output).toEqual(stops('keep a copy'));
    });

    test.runIf(isFullSweep)('finds the commit that has introduced it, with run.json and a copy of its binary', () => {
      const [, keep, option] = /So run `(.*?)` before you start, and add `(.*?)`/.exec(text);
      succeeds(`git bisect reset && sh build.sh && ${keep}`);
      expect(bisect(FOR_CAUSE.replace('small.json', `run.json ${option}`))).toEqual(finds('introduces', 'bad'));
    });
  });
});
