import {expect, test} from 'vitest';
import {unexaminedIn} from './changelog-entries.ts';

test('an entry is listed unless the ledger has its pull request, or its release was read as a whole', () => {
  const changelog = `## v3.6.99 (TBC)
- Fix [one](https://example.com/pull/99999)
- Fix [two](https://example.com/pull/23097)
- Bump a library
- Three
## v3.6.14 (2026-07-01)
- Fix [four](https://example.com/pull/99998)
`;
  expect(unexaminedIn(changelog)).toEqual([
    {release: '3.6.99', text: 'Fix [one](https://example.com/pull/99999)'},
    {release: '3.6.99', text: 'Three'},
  ]);
});
