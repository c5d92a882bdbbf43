// Which commit is named in toy repositories, and when only a range is.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {afterAll, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findCommit} from './find-commit.ts';
import {branchPointOf} from './history.ts';
import {makeRepository} from './testing/toy-repository.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-commits-'));
afterAll(() => rmSync(folder, {recursive: true}));

function toy(commits) {
  const repository = mkdtempSync(join(folder, 'toy-'));
  const hashes = makeRepository(repository, commits);
  const ancestors = [];
  for (const [at, {parents}] of commits.entries())
    ancestors.push(new Set([at, ...parents.flatMap((parent) => [...ancestors[parent]])]));
  /** `answerOf` gets the places of a commit's ancestors, and its own. */
  const find = (answerOf, options = {}) => {
    const judge = async (commit, purpose) => {
      const at = hashes.indexOf(commit);
      return answerOf(ancestors[at], at, purpose);
    };
    return findCommit({repository, from: hashes[0], to: 'main', judge, ...options});
  };
  return {repository, hashes, ancestors, find};
}

const since =
  (guilty, broken = []) =>
  (ancestors, at) => {
    if (broken.includes(at)) return 'unknown';
    return ancestors.has(guilty) ? 'present' : 'absent';
  };

const goMod = (gateway, other) =>
  `module a\n\nrequire (\n\tx.test/other ${other} // indirect\n\tx.test/same v1.0.0\n\tx.test/gateway/v2 ${gateway}\n)\n\nexclude x.test/same ${other}\n`;

// Main is 0, 1, 5, 6. The pull request is 2, 3, 4.
const {repository, hashes, find} = toy([
  {parents: [], files: {'api/go.mod': goMod('v2.32.0', 'v0.1.0')}, tag: 'v3.6.0'},
  {parents: [0], subject: 'Squashed (#6)', tag: 'v3.8.0-alpha.0'},
  {parents: [0]},
  {parents: [2], subject: 'Update', files: {'api/go.mod': goMod('v2.33.0', 'v0.2.0')}},
  {parents: [3]},
  {parents: [1, 4], subject: 'Merge pull request #7 from a/b'},
  {parents: [5]},
]);

test('names the commit within a merge, its pull request and its modules', async () => {
  expect(await find(since(3))).toEqual({
    kind: 'commit',
    commit: hashes[3],
    subject: 'Update',
    pullRequest: 7,
    modules: [
      {module: 'x.test/gateway/v2', from: 'v2.32.0', to: 'v2.33.0'},
      {module: 'x.test/other', from: 'v0.1.0', to: 'v0.2.0'},
    ],
  });
  expect(await find(since(1))).toEqual({kind: 'commit', commit: hashes[1], subject: 'Squashed (#6)', pullRequest: 6});
});

test('names the merge if two changes fail only together', async () => {
  const found = await find((ancestors) => (ancestors.has(1) && ancestors.has(3) ? 'present' : 'absent'));
  expect(found).toMatchObject({kind: 'commit', commit: hashes[5]});
});

test('keeps a range if the parent does not build', async () => {
  expect(await find(since(4, [3]))).toEqual({
    kind: 'range',
    from: hashes[2],
    to: hashes[4],
    pullRequest: 7,
    reason: '1 commit between them does not build, or gives no answer',
  });
});

test.each([
  ['present', 0, 'has'],
  ['absent', 6, 'lacks'],
])('names nothing if the failure is %s in all builds', async (answer, end, verb) => {
  const reason = expect.stringContaining(`${hashes[end].slice(0, 10)} ${verb} the failure too`);
  expect(await find(() => answer)).toEqual({kind: 'contradicted', reason});
});

test('names nothing that the time has not allowed to confirm', async () => {
  let isOver = false;
  const answerOf = (ancestors, at, purpose) => {
    if (purpose === 'step') return since(3)(ancestors, at);
    isOver = true;
    return 'unknown';
  };
  const found = await find(answerOf, {whyOver: () => (isOver ? 'the time is over' : undefined)});
  expect(found).toMatchObject({kind: 'range', to: hashes[3], reason: 'the time is over'});
});

test('a shallow clone says what it lacks', async () => {
  const shallow = join(folder, 'shallow');
  execFileSync('git', ['clone', '--quiet', '--depth=3', `file://${repository}`, shallow]);
  await expect(find(since(3), {repository: shallow})).rejects.toThrow(/has no commit .*git fetch --unshallow/);
  const found = await find(since(3), {repository: shallow, from: hashes[1]});
  expect(found).toMatchObject({kind: 'range', from: hashes[1], reason: expect.stringContaining('is shallow')});
  expect(branchPointOf(shallow, 'main')).toBeUndefined();
});

test('refuses a range without commits', async () => {
  await expect(find(since(3), {from: 'main', to: hashes[1]})).rejects.toThrow('the older one comes first');
});

test('a branch is compared with the last commit that it shares with an earlier release', () => {
  const released = toy([
    {parents: []},
    {parents: [0], tag: 'v3.6.0'},
    {parents: [1], tag: 'v3.6.1'},
    {parents: [0]},
    {parents: [3], tag: 'v3.7.0'},
    {parents: [3], tag: 'v3.8.0-alpha.0'},
    {parents: [5]},
  ]);
  expect(branchPointOf(released.repository, 'main')).toBe(released.hashes[3]);
  expect(branchPointOf(released.repository, 'v3.6.1')).toBe(released.hashes[1]);
});

/** Each commit has up to three parents among the five before it, and the last one merges what is left. */
const histories = fc
  .array(fc.uniqueArray(fc.integer({min: 1, max: 5}), {minLength: 1, maxLength: 3}), {minLength: 3, maxLength: 20})
  .map((steps) => {
    const parentLists = steps.map((back, at) => [...new Set(back.map((one) => Math.max(0, at + 1 - one)))]);
    const tips = [...steps.keys()].map((at) => at + 1).filter((at) => !parentLists.flat().includes(at));
    return [[], ...parentLists, tips].map((parents) => ({parents}));
  });

test('in any history, it names the right commit or a range with it, although builds fail and races pass', async () => {
  const places = fc.array(fc.nat(21), {maxLength: 4});
  const sought = fc.constantFrom('brought', 'fixed');
  const kinds = new Set();
  const property = fc.asyncProperty(
    histories,
    fc.nat(),
    places,
    places,
    sought,
    async (commits, drawn, broken, lucky, sought) => {
      const {hashes, ancestors, find} = toy(commits);
      const guilty = 1 + (drawn % (commits.length - 1));
      const answerOf = (own, at, purpose) => {
        if (broken.includes(at)) return 'unknown';
        if (lucky.includes(at) && purpose === 'step') return 'absent';
        return own.has(guilty) === (sought === 'brought') ? 'present' : 'absent';
      };
      const found = await find(answerOf, {sought});
      kinds.add(found.kind);
      if (found.kind === 'commit') return void expect(found.commit).toBe(hashes[guilty]);
      expect(broken.filter((at) => at < commits.length)).not.toEqual([]);
      const has = (commit) => ancestors[hashes.indexOf(commit)].has(guilty);
      expect([found.kind, has(found.from), has(found.to)]).toEqual(['range', false, true]);
    },
  );
  await fc.assert(property, {numRuns: isFullSweep ? 60 : 15});
  expect(kinds).toContain('commit');
});
