import {expect, test} from 'vitest';
import {settingsOfMember} from '../../setup/member-settings.ts';
import {pagesOf} from './http-routes.ts';

test('a member that serves the v2 API need not have the probes', () => {
  const pagesWith = (flags) => pagesOf('3.5.16', settingsOfMember('3.5.16', flags));
  expect(pagesWith({})).toContain('/livez');
  expect(pagesWith({'enable-v2': 'true'})).toEqual(['/health', '/version']);
});
