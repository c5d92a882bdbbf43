import {expect, test} from 'vitest';
import {newestOf} from '../../server-core/release/released.ts';
import {buildsAt} from './binary-option.ts';
import {releaseBefore} from './previous-minor.ts';

test.each([
  ['3.8.0-alpha.0', newestOf('3.7')],
  ['3.6.2', newestOf('3.5')],
  ['3.40.0-alpha.0', '3.39.0'],
])('the minor before %s is %s', (newest, release) => {
  expect(releaseBefore(newest, '--binary previous')).toBe(release);
});

test('--binary previous needs another binary', async () => {
  await expect(buildsAt(['previous'], '--binary')).rejects.toThrow('--binary previous: it means the minor before');
});
