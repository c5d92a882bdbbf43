import {expect, test} from 'vitest';
import {withoutOldNights} from './forget.ts';
import {pastOf} from './state.ts';

test('the state stops growing, and open causes keep their first date', () => {
  const cause = (name) => ({name, formerNames: []});
  let state = {causes: [cause('daily'), cause('once')], nights: []};
  const sizes = [];
  for (let day = 100; day < 400; day++) {
    const causes = {daily: 1, [`brief-${day}`]: 1, ...(day === 105 && {once: 1})};
    const night = {date: String(day), causes, resolved: [`brief-${day - 1}`]};
    state = withoutOldNights({causes: [...state.causes, cause(`brief-${day}`)], nights: [...state.nights, night]});
    sizes.push(JSON.stringify(state).length);
  }
  expect(new Set(sizes.slice(100)).size).toBe(1);
  expect(['daily', 'once', 'brief-105', 'brief-339'].map((name) => pastOf([name], state.nights))).toEqual([
    {firstSeen: '100'},
    {firstSeen: '105'},
    undefined,
    {firstSeen: '339', resolvedOn: '340'},
  ]);
});
