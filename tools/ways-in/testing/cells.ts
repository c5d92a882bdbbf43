// tools/ways-in/testing/cells.ts: makes a test of each cell of the table.
import {describe, expect, test} from 'vitest';
import type {VirtualEngine} from '../../../history/engine.ts';
import {withChangedWire} from './changed-wire.ts';
import type {Change} from './changes.ts';
import {CASES, CASES_WITH_WATCH_RESPONSES, CASES_WITH_WATCH_STREAM, SERVED_CLIENTS} from './in-cases.ts';
import {LISTED_REQUESTS, STEADY_CLIENTS} from './in-plans.ts';
import {hasWatches, paced} from './script.ts';
import {MORE_FORMS} from './table/protocol.ts';
import type {TestedRow, WayName} from './table/row.ts';
import {TABLE} from './table.ts';
import type {Way} from './way.ts';

export const WAYS_WITHOUT_GO: Readonly<Record<Exclude<WayName, 'Go programs'>, Way>> = {
  'steady clients': STEADY_CLIENTS,
  'listed requests': LISTED_REQUESTS,
  cases: CASES,
  'cases with watchStream': CASES_WITH_WATCH_STREAM,
  'cases with watchResponses': CASES_WITH_WATCH_RESPONSES,
  'served clients': SERVED_CLIENTS,
};

const hasCell = (name: WayName, {except = {}, script}: TestedRow): boolean =>
  except[name] === undefined && (!name.startsWith('cases with') || hasWatches(script));

/** `engineOf`: undefined for the rows that another file tests. */
export function testWay(name: WayName, way: Way, engineOf: (row: TestedRow) => VirtualEngine | undefined): void {
  const cells = [...Object.entries(TABLE), ...MORE_FORMS].flatMap(([rule, row]) => {
    if (typeof row === 'string' || !hasCell(name, row)) return [];
    const engine = engineOf(row);
    return engine === undefined ? [] : [{rule, ...row, engine}];
  });
  for (const [scriptName, same] of Map.groupBy(
    cells,
    ({script, engine}) => `${script.name}, on the ${engine.program}`,
  )) {
    const [first] = same;
    if (first === undefined) continue;
    const play = (changes: readonly Change[]) =>
      withChangedWire(way.hosts, changes, () => way.play(paced(first.script), first.engine));
    describe(`${name}: ${scriptName}`, () => {
      test('the unchanged responses break no rule', async () => {
        expect((await play([])).map(({message}) => message).join('\n')).toBe('');
      });
      for (const {rule, changes} of same)
        test(rule, async () => {
          const rules = (await play(changes)).map((found) => found.rule);
          expect(rules, `found: ${rules.join(', ')}`).toContain(rule);
        });
    });
  }
}
