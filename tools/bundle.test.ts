import {mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {bundle} from './bundle.ts';

async function bundled(source) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-bundle-'));
  const main = join(folder.path, 'main.ts');
  writeFileSync(main, `import {createRequire} from 'node:module';\n${source}\n`);
  return (await bundle({main})).code;
}

test.each([
  ["export const load = () => import('vitest');", /loads vitest, which users do not get/],
  ["export const load = () => createRequire(import.meta.url)(\n  'yaml/util',\n);", /loads yaml\/util, which users/],
  ["export * from 'no-such-package';", /no-such-package/],
])('the build fails for %j', async (source, message) => {
  await expect(bundled(source)).rejects.toThrow(message);
});

test.each(['age-encryption', 'pg', 'node:zlib'])('%s is loaded from outside when it is needed', async (name) => {
  expect(await bundled(`export const load = () => import('${name}');`)).toContain(`importOutside("${name}")`);
});
