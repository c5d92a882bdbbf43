// Which rule an outcome breaks that the baseline never has.
import {expect, test} from 'vitest';
import {severityOf} from '../../../history/findings/severity.ts';
import {draftOf} from '../differential/script.ts';
import {asCaller, scriptsOfTokens, usualForms} from '../differential/tables/requests.ts';
import {unexpectedOf} from './comment.ts';
import {ONE} from './draft.ts';

const LOCK = usualForms().find(({kind}) => kind === 'Lock/Lock');
const EXPIRY = scriptsOfTokens().at(-1).setup;
const [DENIED, INVALID] = ['permission denied', 'invalid auth token'].map((error) => ({error: `etcdserver: ${error}`}));

function ruleOf(caller, setup, before, now) {
  const action = asCaller(LOCK, caller);
  const [{name}] = action.moves;
  const novelty = {[name]: JSON.stringify(now)};
  const draft = draftOf({site: ONE, setup, actions: [action]});
  const others = [{[name]: JSON.stringify(before)}];
  return unexpectedOf({draft, novelty, others, result: {outcome: novelty, problems: []}, baselineLineCount: 0}, true)
    .rule;
}

test.each([
  ['alice', EXPIRY, INVALID, {}, 'refusal-lifted'],
  ['forged', [], INVALID, {}, 'refusal-lifted'],
  ['dave', [], DENIED, {}, 'refusal-lifted'],
  // She has a valid token and rights, so the baseline may have been wrong.
  ['alice', [], DENIED, {}, 'changed-outcome'],
  ['dave', [], DENIED, INVALID, 'changed-outcome'],
  ['dave', [], {}, DENIED, 'changed-outcome'],
])('a lock by %s, case %#', (caller, setup, before, now, rule) => {
  expect(ruleOf(caller, setup, before, now)).toBe(rule);
});

test('a refusal that is gone is a vulnerability', () => {
  expect(severityOf({check: 'baseline-outcomes', rule: 'refusal-lifted', message: ''})).toBe('security');
});
