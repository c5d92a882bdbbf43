// The requests of the search reach their members.
import {expect, test} from 'vitest';
import {requestCountOf} from '../../../cluster/clients/requests/request-schema.ts';
import {TOO_LATE} from '../../../cluster/clients/requests/unsent-requests.ts';
import {notesAbout} from '../../../history/notes.ts';
import {planOf, runScenario} from '../../run-scenario.ts';

test('a plan ends after its requests, and few of them meet a member that is down', () => {
  const seeds = Array.from({length: 40}, (_, seed) => seed);
  const listedCount = seeds.reduce((sum, seed) => sum + requestCountOf(planOf('search', {seed}).requests), 0);
  const notes = seeds.flatMap((seed) => notesAbout(runScenario('search', {seed}).timeline, 'unsent-requests'));
  const partWith = (text) =>
    notes.reduce((sum, {about}) => sum + (about.reason.includes(text) ? about.count : 0), 0) / listedCount;
  expect(partWith(TOO_LATE)).toBeLessThan(0.02);
  expect(partWith('took no connection')).toBeLessThan(0.17);
});
