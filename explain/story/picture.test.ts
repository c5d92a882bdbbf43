// The picture of a failure has the arrows of the failing request, and the state that the finding is about.
import {expect, onTestFinished, test, vi} from 'vitest';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {plain, type Story} from '../../reports/story/story.ts';
import {storyLines} from '../../reports/story/story-text.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import {Lessor} from '../../server-core/lease/lessor.ts';
import {OLD_PEER_URL, REJECTED_WATCH, STALE_READ, storyAbout} from '../testing/pictured-failures.ts';
import {topicsOf} from './picture/topics.ts';

/** The cells of a member at the end, by their titles. */
const cellsOf = ({picture}: Story, name: string) =>
  Object.fromEntries(
    picture.states.findLast(({member}) => member === name)?.facts.map((one) => [one.title, one.lines]) ?? [],
  );
const redOf = ({picture}: Story) => [
  ...new Set(
    picture.states.flatMap(({member, facts}) => facts.flatMap(({wrong}) => wrong.map((line) => `${member}: ${line}`))),
  ),
];
/** The last request that shows the failure, and its arrows. */
function failingOf({events, picture}: Story) {
  const bar = picture.operations.findLast(({event}) => event !== undefined && events[event]?.isBad);
  const arrows = picture.messages.filter(
    ({from, to, event}) => event !== undefined && events[event]?.isBad && [from, to].includes(bar?.lane ?? ''),
  );
  return {bar, arrows, words: arrows.map(({from, to, text}) => `${from} > ${to}: ${text}`)};
}

test('a stale read: its request and response are arrows, and nothing reaches the member that is cut off in time', () => {
  const story = storyAbout(STALE_READ);
  const {messages, faults, showsLogs} = story.picture;
  const [old = ''] = faults[0]?.members ?? [];
  const {bar, arrows, words} = failingOf(story);
  expect(words).toEqual([`client 0 > ${old}: get`, expect.stringMatching(`^${old} > client 0: revision \\d+$`)]);
  const times = [bar?.fromUs, ...arrows.flatMap(({sentUs, receivedUs}) => [sentUs, receivedUs]), bar?.toUs];
  expect(times).toEqual(times.toSorted((a = 0, b = 0) => a - b));
  const held = messages.filter(
    ({from, to, sentUs}) => to === old && from !== 'client 0' && sentUs > (faults[0]?.fromUs ?? 0),
  );
  expect(held.length).toBeGreaterThan(0);
  expect(held.filter(({receivedUs, isDelayed}) => receivedUs !== undefined && !isDelayed)).toEqual([]);
  expect(arrows.filter(({isDelayed}) => isDelayed)).toEqual([]);
  expect(showsLogs).toBe(true);
  expect(Object.keys(cellsOf(story, old))).toEqual(['revision', 'keys']);
  expect(redOf(story)).toEqual([expect.stringMatching(`^${old}: \\d+$`), expect.stringMatching(`^${old}: .*k0`)]);
});

test('an old peer URL: the table has it, nothing else is red, and nothing speaks of another release', () => {
  const story = storyAbout(OLD_PEER_URL);
  expect(cellsOf(story, 'm7')).toEqual({'members, as it lists them': ['m7 voter http://m7:2380']});
  expect(story.picture.states.flatMap(({members}) => members)).toContain('m7 voter http://m7.moved:2380');
  expect(redOf(story)).toEqual(['m7: m7 voter http://m7:2380']);
  expect(story.picture.states.flatMap(({otherMembers}) => otherMembers)).toEqual([]);
  expect(story.picture.showsLogs).toBe(false);
  expect(failingOf(story).words).toEqual(['operator > m7: MemberList', 'm7 > operator: 1 member']);
  // Its only variant is the unchanged run.
  expect(storyLines(story, {reproduce: ''}).join('\n')).not.toContain('unchanged');
});

test('a rejected watch is not drawn as a success, and the table has users and tokens', () => {
  const story = storyAbout(REJECTED_WATCH);
  const {bar, words} = failingOf(story);
  expect(bar).toMatchObject({outcome: 'rejected', text: expect.stringMatching(/^watch .* → permission denied$/)});
  expect(words).toEqual([`${bar?.lane} > m1: watch`, `m1 > ${bar?.lane}: permission denied`]);
  expect(cellsOf(story, 'm1')).toMatchObject({
    users: ['root has role root'],
    tokens: [expect.stringContaining('root')],
  });
  expect(redOf(story)).toEqual([]);
});

/** A finding at the end of a run that has none of its own. */
const atEnd = (traffic: object, cluster: object, fields: Partial<Finding>): Story =>
  storyAbout({
    plan: {
      cluster: {release: '3.6.0', memberCount: 3, ...cluster},
      traffic: {clientCount: 1, ...traffic},
      safetyUs: 3_000_000,
      livenessUs: 10_000_000,
    },
    find: () => ({
      ...finding('member-exited', {member: 'm1', release: '3.6.0', error: '', atUs: 2_900_000}),
      ...fields,
    }),
  });

test('leases are in the table, and only the leader has their timers', () => {
  const {states} = atEnd({operationsPerSecond: 1, leaseHolderCount: 1}, {}, {error: 'lease not found'}).picture;
  const having = (title: string, pattern: RegExp) =>
    states.filter(({facts}) => facts.some((one) => one.title === title && pattern.test(one.lines.join())));
  expect(new Set(having('leases', /TTL \d+ s/).map(({member}) => member)).size).toBe(3);
  expect(new Set(having('lease timer', /expires at/).map(({role}) => role))).toEqual(new Set(['leader']));
});

test('an alarm is in the table, with the member that has raised it', () => {
  const traffic = {operationsPerSecond: 10, valueSizeBytes: 10_000, watcherCount: 0};
  const story = atEnd(
    traffic,
    {memberCount: 1, flags: {'quota-backend-bytes': '30000'}},
    {error: 'mvcc: database space exceeded'},
  );
  expect(cellsOf(story, 'm1')).toEqual({alarms: ['NOSPACE of m1']});
});

test('a member that has lost its leases in a restart has none in the table, and an open request is not blamed', () => {
  const spy = vi.spyOn(Lessor.prototype, 'read').mockImplementation(() => undefined);
  onTestFinished(() => spy.mockRestore());
  const story = storyAbout({
    plan: {
      cluster: {release: '3.6.0', memberCount: 1},
      traffic: {clientCount: 1, operationsPerSecond: 20, watcherCount: 0, leaseHolderCount: 1},
      faults: [{kind: 'kill', atUs: 2_000_000, durationUs: 300_000, target: {who: 'all'}}],
      safetyUs: 3_000_000,
    },
    find: ({findings}) => findings.find(({rule}) => rule === 'rebuilt-state-differs'),
  });
  expect(cellsOf(story, 'm1')).toMatchObject({leases: ['none']});
  expect(failingOf(story).bar).toBeUndefined();
});

test.each([
  [{check: 'lease', rule: 'lease-ended-early'}, ['leases']],
  [{check: 'login', rule: 'old-token-accepted'}, ['auth']],
  [{check: 'alarm', rule: 'write-during-alarm'}, ['alarms']],
  [{check: 'cluster-version', rule: 'version-above-member'}, ['versions']],
  [{check: 'watch-reliable', rule: 'event-missed'}, ['keys']],
  [{check: 'cluster-life', rule: 'step-rejected', step: 'promote'}, ['members']],
  [{check: 'panic', rule: 'member-exited', error: 'membership: too many learner members in cluster'}, ['members']],
  [{check: 'panic', rule: 'member-exited', error: 'tocommit(9) is out of range [lastIndex(0)]'}, ['logs']],
  [{check: 'expectation', rule: 'case-failed'}, []],
] as const)('%o is about %o', (fields, topics) => {
  expect(topicsOf({kind: 'violation', message: 'lease, token, alarm', ...fields})).toEqual(topics);
});

test('a long transaction has a short label, and a watch has arrows only to its own member', () => {
  const story = storyAbout({
    plan: {
      cluster: {release: '3.6.0', memberCount: 3},
      traffic: {
        clientCount: 2,
        keyCount: 2,
        operationsPerSecond: 30,
        watcherCount: 6,
        weights: {...NO_WEIGHTS, multiTxn: 1},
      },
      safetyUs: 2_000_000,
    },
    find: ({watches = []}) => {
      const {id, entries} = watches.findLast((one) => one.entries.some(({kind}) => kind === 'events'));
      const {atUs, events} = entries.findLast(({kind}) => kind === 'events');
      const revision = events[0].modRevision;
      return {
        check: 'watch-content',
        rule: 'event-differs',
        kind: 'violation',
        message: 'x',
        watch: id,
        atUs,
        revision,
      };
    },
  });
  const member = /watches .* through (m\d)/.exec(story.events.map(({text}) => plain(text)).join('\n'))?.[1];
  const {bar, arrows} = failingOf(story);
  expect(arrows.map(({from, to}) => [from, to])).toEqual([[member, bar?.lane]]);
  const labels = story.picture.operations.map(({text}) => text.replace(/ → .*/, ''));
  expect(labels).toContainEqual(expect.stringMatching(/^txn on k\d/));
  expect(labels.filter((label) => label.length > 36)).toEqual([]);
});
