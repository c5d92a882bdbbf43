import {expect, test} from 'vitest';
import {selectionOf} from '../../history/counted-findings.ts';
import {inventedCrash} from '../../history/findings/testing/crashes.ts';
import {selectionOverrides} from './selection-options.ts';

test('--fail-on finding takes what a printed command has', () => {
  const {about} = selectionOf(inventedCrash('Add'));
  expect(selectionOverrides({failOnFinding: about})).toEqual([{path: 'engine:finding', value: about}]);
});

test.each(['intermediary-exited-grpc-proxy', 'linearizability: stale-read'])(
  '--fail-on finding=%s is refused, because it can select nothing',
  (failOnFinding) => expect(() => selectionOverrides({failOnFinding})).toThrow('names no finding'),
);
