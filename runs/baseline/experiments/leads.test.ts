// Which of the actions that reach a line are held there. The surveys are made up here.
import {expect, test} from 'vitest';
import {allRequests} from './actions/catalog.ts';
import {eventActions} from './actions/events.ts';
import {ONE} from './draft.ts';
import {Leads, nearActions} from './leads.ts';

const line = (name, distance) => [name, {name, function: 'f', distance, isNoticeable: true}];
const places = new Map([line('a.go:1', 'changed'), line('a.go:9', 'file'), line('b.go:1', 'package')]);
const reach = (name, ...lines) => ({
  site: ONE,
  action: allRequests().find((one) => one.name === name),
  at: 0,
  lines: lines.map((one) => ({line: one, member: 'm1', hitCount: 1})),
});

test('a line is held at once in a write, in a read and in a watch', () => {
  const reaches = ['a put', 'a deletion', 'a read', 'a new watch'].map((name) => reach(name, 'a.go:1'));
  const leads = new Leads(() => true).choose(reaches, places, {rankMax: 0, countMax: 0});
  expect(leads.map((lead) => lead.reach.action.name).sort()).toEqual(['a new watch', 'a put', 'a read']);
});

test('an action is near the change if it runs rare code in its file', () => {
  const common = ['a put', 'a deletion', 'a read', 'a new watch'].map((name) => reach(name, 'a.go:1'));
  const rare = [reach('a defragmentation', 'a.go:9'), reach('a backup', 'b.go:1')];
  expect([...nearActions([...common, ...rare], places)]).toEqual(['a defragmentation']);
});

test('a lock does not lead where one of its own requests does', () => {
  const lock = reach('a call of Lock/Lock', 'a.go:1');
  const reaches = [{...lock, lines: [{...lock.lines[0], hitCount: 3}]}, reach('a read', 'a.go:1')];
  const leads = new Leads(() => true).choose(reaches, places, {rankMax: 0, countMax: 0});
  expect(leads.map((lead) => lead.reach.action.name)).toEqual(['a read']);
});

test.each([
  ['read.init', 5, []],
  ['read.New', 1, [1]],
  ['read.New', 5, [0]],
])('a start that alone runs %s, with %i of the changed lines, has the ranks %j', (name, count, ranks) => {
  const names = (file, length) => Array.from({length}, (_, at) => `${file}:${at + 1}`);
  const [common, own] = [names('a.go', 10), names('b.go', count)];
  const all = new Map([...common, ...own].map((one) => line(one, 'changed')));
  for (const one of own) all.get(one).function = name;
  const kill = {...reach('', ...own), action: eventActions(1, 'm1').find(({kind}) => kind === 'kill')};
  const leads = new Leads(() => true).choose([reach('a read', ...common), kill], all, {rankMax: 0, countMax: 0});
  expect(leads.filter((lead) => lead.reach === kill).map(({rank}) => rank)).toEqual(ranks);
});
