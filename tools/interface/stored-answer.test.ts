// Answers of `recover --json` that releases printed for real members and a backup. Programs of users read
// their fields, so today's answer for such an outage must have them all.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {etcdsim, jsonIn, unpackStored} from '../../cli/testing/stored.ts';
import {missingEntries} from './list.ts';
import {fieldsOf} from './outputs.ts';

const listOf = (document: unknown) => new Map([['recover', fieldsOf(document, '$', '')]]);

test('recover prints each field of the answers of 0.5.0 and 0.6.0, with its type', async () => {
  const at = unpackStored();
  const inputs = ['m1.tar.gz', 'm3.tar.gz', 'backup.db.gz'].map((name) => join(import.meta.dirname, 'inputs', name));
  const printed = listOf(JSON.parse((await etcdsim('recover', ...inputs, '--json')).stdout));
  const missingOf = (version: string): string[] =>
    missingEntries(listOf(jsonIn(at(`${version}/recover.json`))), printed);
  expect(missingOf('0.5.0')).toEqual([]);
  // The directories of that outage were old. These are not, so two lists are empty.
  expect([...new Set(missingOf('0.6.0'))]).toEqual([
    'recover | $.inputs[]: problems[] string',
    'recover | $.recoveries[]: doubts[] string',
  ]);
});
