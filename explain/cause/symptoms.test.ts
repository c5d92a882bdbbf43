// The table of symptoms fits the catalogue and the rules. `npm run tool -- symptoms` adds to it.
import {expect, test} from 'vitest';
import {RULES} from '../../history/findings/rules.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isFixable} from '../../server-core/release/released.ts';
import {knownSymptoms} from './symptoms.ts';

test('exactly the bugs that can be switched off have an entry', () => {
  expect(Object.keys(knownSymptoms()).sort()).toEqual([...KNOWN_BUGS.keys()].filter(isFixable).sort());
});

test('each symptom begins with a rule and its check', () => {
  // The check of durability reports a wrong final state with the rules for reads.
  const rules = Object.entries(RULES).flatMap(([name, {check}]) => [`${check}: ${name}`, `durability: ${name}`]);
  const all = Object.values(knownSymptoms()).flat();
  expect(all.filter((symptom) => !rules.includes(symptom.split(': ', 2).join(': ')))).toEqual([]);
});
