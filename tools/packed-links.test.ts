// Every relative link of a page in the package leads to a file that is in the package too.
import {execSync} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {dirname, join} from 'node:path/posix';
import {expect, test} from 'vitest';
import {ROOT} from './source-files.ts';

test('the links of packed pages', () => {
  const listed = execSync('npm pack --dry-run --json --ignore-scripts', {cwd: ROOT, encoding: 'utf8'});
  const [{files}] = Object.values(JSON.parse(listed));
  const packed = files.map(({path}) => path);
  const links = packed
    .filter((path) => path.endsWith('.md'))
    .flatMap((page) => {
      const text = readFileSync(join(ROOT, page), 'utf8').replace(/^```[\s\S]*?^```|`[^`\n]*`/gm, '');
      const targets = [...text.matchAll(/\]\((?!\w+:|#)([^)#\s]+)/g)];
      return targets.map(([, target]) => ({page, target: join(dirname(page), target).replace(/\/$/, '')}));
    });
  expect(links.map(({page}) => page)).toContain('README.md');
  const isPacked = (target) => packed.some((path) => path === target || path.startsWith(`${target}/`));
  // The pages for contributors are only in the repository, and the README says so.
  expect(links.filter(({target}) => !isPacked(target))).toEqual([{page: 'README.md', target: 'CONTRIBUTING.md'}]);
  expect(packed.filter((path) => /architecture|contributors|decisions/.test(path))).toEqual([]);
});
