// The manual matches the code, its links work, and it describes today's product only.
import {expect, test} from 'vitest';
import {makeProgram} from '../../cli/program.ts';
import {wholeHelpOf} from '../../cli/testing/whole-help.ts';
import {sourceFiles} from '../source-files.ts';
import {CHAPTERS} from './contents.ts';
import {generatedFiles, manualPages, readIfThere as read, readFromRoot} from './generated.ts';
import {deadLinks} from './links.ts';
import {withSections} from './markdown.ts';
import {diaryIn} from './testing/rules.ts';

const pages = manualPages();
const found = (files, find) => files.flatMap((file) => find(file).map((what) => `${file.path}: ${what}`));
const isDead = (link) => deadLinks({path: 'README.md', text: `[link](${link})`}, read).length > 0;

test('no page or schema is stale: `npm run docs` writes them', async () => {
  const stale = (await generatedFiles()).filter(({path, text}) => readFromRoot(path) !== text);
  expect(stale.map(({path}) => path)).toEqual([]);
});

test('no link or anchor is dead', () => {
  expect(found(pages, (page) => deadLinks(page, read))).toEqual([]);
});

test('pages that the code names exist', () => {
  const code = sourceFiles().filter(({path}) => !path.endsWith('.test.ts'));
  const named = ({text}) => text.match(/(?<![\w/])docs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? [];
  const isMissing = (link) => link !== 'docs/track-record.md' && isDead(link);
  expect(found(code, (file) => named(file).filter(isMissing))).toEqual([]);
});

test('the sidebar has every page for users, and the README every page outside the folder of the reference', () => {
  const paths = pages.map(({path}) => path).filter((path) => /^docs\/(reference\/)?[^/]+$/.test(path));
  const listed = CHAPTERS.flatMap((chapter) => chapter.pages).filter((path) => path.startsWith('docs/'));
  expect(paths.sort()).toEqual([...listed, 'docs/architecture.md'].sort());
  const readme = readFromRoot('README.md');
  expect(listed.filter((path) => !path.includes('reference/') && !readme.includes(`](${path})`))).toEqual([]);
});

test('pages, changelog and help have no date, commit or path outside the repository', () => {
  const helpOf = (command) => [
    {path: `${command.name()} --help`, text: wholeHelpOf(command)},
    ...command.commands.flatMap(helpOf),
  ];
  expect(pages.map(({path}) => path)).toContain('CHANGELOG.md');
  expect(found([...pages, ...helpOf(makeProgram())], diaryIn)).toEqual([]);
});

test('the rules find what they are for', () => {
  const files = {'docs/b.md': '# Is `it` safe?\n```\n# comment\n```'};
  const text = '# Top\n[1](b.md#is-it-safe) [2](b.md#comment) [3](c.md) [4](#top) [5](#end) `[6](d.md)`';
  expect(deadLinks({path: 'docs/a.md', text}, (path) => files[path])).toEqual(['b.md#comment', 'c.md', '#end']);
  const diary = 'On 3 May, 2020-01-02 (December), 12ab34c read ../shared. Member e8dc87f1a5f81381 defaced 1000000.';
  expect(diaryIn({path: 'a.md', text: diary})).toEqual(['3 May', '2020-01-02', 'December', '../shared', '12ab34c']);
});

test('a count is filled within its line, and an unknown name is an error', () => {
  const page = {path: 'a.md', text: 'has <!-- generated: n -->1<!-- end --> bugs'};
  expect(withSections(page, {n: 1200})).toBe('has <!-- generated: n -->1,200<!-- end --> bugs');
  expect(() => withSections(page, {})).toThrow("a.md: tools/docs/ generates no 'n'");
});
