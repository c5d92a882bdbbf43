// Each thread of a campaign loads its code again, so a simulated run must not load what only real members or the build of a page need.
import {execFileSync} from 'node:child_process';
import {expect, test} from 'vitest';

test('`run` loads neither gRPC nor vite', () => {
  const code = `
    import {registerHooks} from 'node:module';
    registerHooks({resolve: (name, context, next) => (console.log(name), next(name, context))});
    await import('./run/run-command.ts');
    await import('../reports/build-template.ts');`;
  const names = execFileSync(process.execPath, ['--input-type=module', '-e', code], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
  }).split('\n');
  expect(names).toContain('fast-check');
  expect(names.filter((name) => /^(@grpc\/|vite|node:http)/.test(name))).toEqual([]);
});
