// The published types of faults are written by hand, for their comments. They must say what the table of settings says.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {FAULT_SETTINGS, type FaultSetting} from '../../cluster/control/faults/fault-settings.ts';
import type {FaultKind} from '../api/faults.ts';
import {faultOf} from './faults.ts';

test('the published types name the defaults of the table', () => {
  const blocks = readFileSync(new URL('../api/faults.ts', import.meta.url), 'utf8').split('export interface');
  for (const [kind, settings] of Object.entries(FAULT_SETTINGS)) {
    const block = blocks.find((one) => one.includes(`readonly kind: '${kind}';`)) ?? '';
    for (const [name, {byDefault}] of Object.entries<FaultSetting>(settings)) {
      if (!byDefault) continue; // absent, 0 and false need no mention
      const comment = block
        .split(`readonly ${name.replace(/Us$/, '')}?:`)[0]
        ?.split('/**')
        .at(-1);
      expect(comment, `${kind} ${name}`).toMatch(
        new RegExp(
          `Default: ${name.endsWith('Us') ? `${Number(byDefault) / 1000} ms` : String(byDefault).replace('*', '\\*')}[.,]`,
        ),
      );
    }
  }
});

test.each<[FaultKind, object]>([
  [{kind: 'bad-link'}, {latencyUs: 50_000, lossOneIn: 0}],
  [
    {kind: 'clock', step: '-10s'},
    {stepUs: -10_000_000, driftPpm: 0},
  ],
  [
    {kind: 'failpoint', name: 'afterCommit'},
    {name: 'afterCommit', how: 'kill', afterHits: 1},
  ],
  [
    {kind: 'failpoint', name: 'afterCommit', how: 'delay'},
    {name: 'afterCommit', how: 'delay', afterHits: 1, delayUs: 100_000},
  ],
])('%j gets the names, units and defaults of plans', (given, settings) => {
  expect(faultOf(given)).toStrictEqual({atUs: 0, durationUs: 0, target: {who: 'all'}, kind: given.kind, ...settings});
});
