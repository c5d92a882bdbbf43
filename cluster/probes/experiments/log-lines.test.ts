import {expect, test} from 'vitest';
import {logEntryOf, withoutDrawn, withoutNumbers} from './log-lines.ts';

test('a line says the same in JSON and for a console', () => {
  const entry = {message: 'warn: slow write #', fields: [['size', '12']]};
  const json = '{"level":"warn","ts":"2001-02-03T04:05:06.70Z","caller":"a/b.go:1","msg":"slow write 7","size":12}';
  expect(logEntryOf(json)).toEqual({...entry, timeFormat: '0000-00-00T00:00:00.00Z'});
  expect(logEntryOf('2001-02-03T04:05:06.70Z\twarn\ta/b.go:1\tslow write 7\t{"size": 12}')).toEqual(entry);
  expect(logEntryOf('panic: runtime error')).toBeUndefined();
});

test('times, ids and ports are removed, and the numbers of settings stay', () => {
  expect(withoutDrawn('8e9e05c52164694d at 10.0.0.1:51234 took 1.5ms of 100ms')).toBe(
    '# at 10.0.0.1:PORT took DURATION of 100ms',
  );
});

test('a JWT is masked, and the name of an API keeps its number', () => {
  expect(withoutNumbers('token eyJhbGc.eyJleHAi-x.c2ln_y in v2store at 17')).toBe('token TOKEN in v2store at #');
});
