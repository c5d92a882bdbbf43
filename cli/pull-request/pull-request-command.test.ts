// Mistakes in the arguments of `pull-request` end it before any build.
import {expect, test} from 'vitest';
import {pullRequestCommand} from './pull-request-command.ts';

test('a number is not taken for the name of a scenario', async () => {
  const given = {build: 'false', heads: ['1'], realTime: []};
  await expect(pullRequestCommand(['2'], given)).rejects.toThrow('2: give pull requests with --heads');
});
