// tools/upgrade-truth/upgrade-truth.test.ts: the parts of the measurement that need no real server.
import {expect, test} from 'vitest';
import {judge} from './judge.ts';
import {drawPast, minorIn, presentRelease, settingsOn} from './past.ts';
import {paragraphsOf, patched} from './printed-plan.ts';
import {reduced} from './reduce.ts';
import {CannotGoOn} from './waiting.ts';

const DEBIAN = ['3.3.25', '3.4.23', '3.5.16'];
const EXIT = {kind: 'exit', message: 'panic'} as const;
const ALARM = {kind: 'alarm', alarm: 'NOSPACE', preventsVerdict: true};

test('a past has only the given releases, and skips no minor', () => {
  for (let seed = 1; seed <= 60; seed++) {
    const past = drawPast(seed, DEBIAN);
    const upgrades = past.events.flatMap((event) => (event.kind === 'upgrade' ? [event.release] : []));
    expect(DEBIAN.join()).toContain([past.created, ...upgrades, ...past.route].join());
    expect(minorIn(past.route[0] ?? '')).toBe(minorIn(presentRelease(past)) + 1);
    expect(drawPast(seed, DEBIAN)).toEqual(past);
  }
});

test('a release of the past gets only the settings that it has', () => {
  expect(settingsOn('3.6.14', {'enable-v2': 'true', logger: 'zap'})).toEqual({logger: 'zap'});
});

test.each([
  ['no-problem-found', [], [], 'passes', 'passes', 'right'],
  ['no-problem-found', [], [], EXIT, 'passes', 'wrong NO PROBLEM FOUND'],
  ['no-problem-found', [], [], 'passes', EXIT, 'the plan fails'],
  ['not-safe', [], [], EXIT, 'passes', 'right'],
  ['not-safe', [], [], EXIT, EXIT, 'the plan fails'],
  ['not-safe-if', [], [], 'passes', 'passes', 'wrong NOT SAFE'],
  ['undecided', [], [], 'passes', 'none', 'no verdict'],
  ['undecided', [ALARM], ['NOSPACE'], 'passes', 'none', 'right'],
  ['undecided', [ALARM], [], 'passes', 'none', 'wrong state'],
  ['not-safe', [], ['NOSPACE'], 'passes', 'none', 'wrong state'],
] as const)(
  '%s with the states %j, where real members have %j, %j and %j',
  (safety, states, alarms, plain, plan, is) => {
    expect(judge({safety, states, problems: [], plan: []}, {alarms, plain}, plan)).toBe(is);
  },
);

test('a plan is read as prose with commands, work by hand and diffs', () => {
  const plan = [
    '   For each member:',
    '    begin 2 &&',
    '      stop; end',
    '    # edit',
    '    #   @@ a, b',
    '    #   -x',
    '    #   +y',
  ];
  expect(paragraphsOf(plan)).toEqual([
    {
      prose: 'For each member:',
      actions: [
        {kind: 'step', text: 'begin 2 &&  stop; end'},
        {kind: 'by-hand', text: 'edit'},
        {kind: 'diff', paths: ['a', 'b'], lines: ['-x', '+y']},
      ],
    },
  ]);
});

test('a diff changes the lines that it names, and fails if one is missing', () => {
  const pod = '- etcd\n- --a\n- --b\nimage: x\n';
  expect(patched(pod, ['+- --c', '-image: x', '+image: y'])).toBe('- etcd\n- --a\n- --b\n- --c\nimage: y\n');
  expect(() => patched(pod, ['-- --c'])).toThrow(CannotGoOn);
});

test('a past is reduced to what the disagreement needs', async () => {
  const events = [{kind: 'auth'}, {kind: 'upgrade', release: '3.4.23'}, {kind: 'restore'}, {kind: 'restart'}] as const;
  const rest = {form: 'environment', route: ['3.5.16']} as const;
  const past = {...rest, created: '3.3.25', size: 5, events, settings: {logger: 'zap'}, hasWalDir: true};
  const smallest = await reduced(past, async (one) => one.size > 1 && one.events.some(({kind}) => kind === 'restore'));
  expect(smallest).toEqual({...rest, created: '3.4.23', size: 3, events: [events[2]], settings: {}, hasWalDir: false});
});

test('a wrong member list makes NO PROBLEM FOUND a wrong answer', () => {
  const truth = {alarms: [], plain: {kind: 'members', message: 'a member is listed with no client URL'}};
  expect(judge({safety: 'no-problem-found', states: []}, truth, 'passes')).toBe('wrong NO PROBLEM FOUND');
});
