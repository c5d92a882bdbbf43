// Which lines of a trace --member, --kind and --last select, and the errors for values that select nothing.
import {expect, test} from 'vitest';
import {traceFilter} from './trace-filter.ts';

const lines = [
  ['m1', 'disk write /etcd/member/wal/0.wal 0+104'],
  ['net', 'send m1:2380>m2:40101 45B MsgApp'],
  ['net', 'arrive m1:2380>m2:40101 45B MsgApp'],
  ['net', 'send m2:40101>m1:2380 45B MsgAppResp'],
  ['m3', 'disk sync /etcd/member/wal/0.wal'],
  ['net', 'send m12:2380>m3:40101 45B MsgApp'],
].map(([subject = '', text = ''], event) => ({event, atUs: event, subject, text}));
const members = ['m1', 'm2', 'm3', 'm12'];
const selected = (given: Parameters<typeof traceFilter>[0]) =>
  traceFilter({trace: true, ...given}, members)(lines).map(({event}) => event);

test('lines of a member, of a kind, and the last ones', () => {
  expect(selected({})).toEqual([0, 1, 2, 3, 4, 5]);
  expect(selected({member: 'm1'})).toEqual([0, 1, 2, 3]);
  expect(selected({member: 'm2'})).toEqual([1, 2, 3]);
  expect(selected({kind: 'msgapp'})).toEqual([1, 2, 5]);
  expect(selected({kind: 'disk sync'})).toEqual([4]);
  expect(selected({member: 'm1', kind: 'MsgApp', last: '1'})).toEqual([2]);
});

test('a value that selects nothing is an error that names what there is', () => {
  expect(() => selected({member: 'm9'})).toThrow('--member m9: the members of this run are m1, m2, m3, m12');
  expect(() => selected({kind: 'MsgFoo'})).toThrow(/--kind MsgFoo: no line of this trace has it; .*MsgApp/);
  expect(() => selected({last: '0'})).toThrow('--last 0: takes a whole number from 1');
  expect(() => traceFilter({last: '3'}, members)).toThrow('--last selects lines of the trace: add --trace');
});
