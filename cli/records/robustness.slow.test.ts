// A run that is written as a report of etcd's robustness tests and read again has the same verdict, and a report with one wrong response has
// a violation. etcd's own checker judges such reports in the same way; docs/contributors/measurements.md has the method.
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {afterAll, describe, expect, onTestFinished, test} from 'vitest';
import {limitParsing} from '../../base/parse-memory.ts';
import {checkRobustnessReport} from '../../deployment/files/robustness-check.ts';
import {readWal} from '../../deployment/files/robustness-log.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {readJsonDocuments} from '../../history/readers/json-documents.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {reportableOverrides, writeRobustnessReport} from '../../runs/jobs/robustness-write.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {LAGGING_FOLLOWERS} from '../../scenarios/testing/plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-robustness-'));
afterAll(() => rmSync(folder, {recursive: true}));

const SHORT: readonly PlanOverride[] = [
  {path: 'safetyUs', value: 1_500_000},
  {path: 'cluster.walSegmentBytes', value: 2_000_000},
  {path: 'traffic.watcherCount', value: 3},
];

interface Given {
  readonly seed: number;
  readonly plant?: string;
  readonly set?: readonly PlanOverride[];
}

let count = 0;

function written(scenario: string, {seed, plant, set = []}: Given) {
  const overrides = reportableOverrides(scenario, seed, [...SHORT, ...set]);
  const record = runScenario(scenario, {seed, plant, overrides});
  const path = join(folder, `report-${count++}`);
  const job = {scenario, seed, plant, overrides, twice: false, wantRecord: true};
  const lines = writeRobustnessReport(job, encodeRunRecord(record), path);
  return {record, path, lines};
}

const HEALTHY = written('healthy', {
  seed: 4,
  set: [
    {path: 'cluster.flags', value: {}},
    {path: 'traffic.watcherCount', value: 3},
  ],
});

test.each([
  ['healthy', 2, '3.4.45'],
  ['crash-restart', 3, '3.5.33'],
  ['partition-leader', 4, '3.7.1'],
])('%s, seed %i, etcd %s: the report of a clean run is clean', (scenario, seed, release) => {
  const {record, path} = written(scenario, {seed, set: [{path: 'cluster.release', value: release}]});
  expect(record.findings).toEqual([]);
  const {verdict, findings, operationCount} = checkRobustnessReport(path);
  expect([verdict, findings]).toEqual(['ok', []]);
  expect(operationCount).toBeGreaterThan(record.operations.length / 2);
});

test('a stale read of a run is a violation in its report', () => {
  const {cluster, world, traffic} = LAGGING_FOLLOWERS;
  // One by one: the weights of requests must stay those that a report can have.
  const set = Object.entries({cluster, world, traffic}).flatMap(([part, settings]) =>
    Object.entries(settings).map(([name, value]) => ({path: `${part}.${name}`, value})),
  );
  const {record, path} = written('healthy', {seed: 1, plant: 'stale-read', set});
  expect(record.findings[0]?.check).toBe('linearizability');
  expect(checkRobustnessReport(path).findings[0]).toMatchObject({check: 'linearizability', kind: 'violation'});
});

// biome-ignore lint/suspicious/noExplicitAny: the tests change any part of a document
type Document = any;

/** A copy of the report in which the first document that `edit` changes is different: it returns whether it did. */
function changed(file: 'operations.json' | 'watch.json', edit: (document: Document) => boolean): string {
  const path = join(folder, `report-${count++}`);
  cpSync(HEALTHY.path, path, {recursive: true});
  for (const client of readdirSync(path).filter((name) => name.startsWith('client-'))) {
    const target = join(path, client, file);
    if (!readdirSync(join(path, client)).includes(file)) continue;
    const documents = readJsonDocuments(readFileSync(target, 'utf8'), target).map(({value}) => value);
    if (!documents.some(edit)) continue;
    writeFileSync(target, documents.map((document) => JSON.stringify(document, undefined, 2)).join('\n'));
    return path;
  }
  throw new Error('no document was changed');
}

const operationsIn = (path: string, client: string): string => join(path, client, 'operations.json');

/** The clients of a report that have sent a put. */
const writersIn = (path: string): string[] =>
  readdirSync(path).filter(
    (name) =>
      existsSync(operationsIn(path, name)) && readFileSync(operationsIn(path, name), 'utf8').includes('put-operation'),
  );
const LAST_WRITER = writersIn(HEALTHY.path).at(-1) ?? '';

function copyOf(source: string): string {
  const path = join(folder, `report-${count++}`);
  cpSync(source, path, {recursive: true});
  return path;
}

/** A copy of the report without the operations of a client. */
function without(source: string, client: string): string {
  const path = copyOf(source);
  rmSync(operationsIn(path, client));
  return path;
}

const eventsOf = ({Responses}: Document): Document[] =>
  Responses.flatMap((response: Document) => response.Events ?? []);

test('a progress notification below the start of a watch names the known bug', () => {
  const path = changed('watch.json', (document) => {
    document.Request.Revision = 1_000_000;
    document.Responses = [{...document.Responses[0], Events: null, IsProgressNotify: true, Revision: 1}];
    return true;
  });
  expect(checkRobustnessReport(path)).toMatchObject({
    verdict: 'violation',
    notes: [expect.stringMatching(/^1 finding matches known bug 20221-progress \(.*3\.5\.21/)],
  });
  expect(checkRobustnessReport(HEALTHY.path).notes).toEqual([]);
});

describe('one wrong response in a report', () => {
  test.each<[string, 'operations.json' | 'watch.json', (document: Document) => boolean, string]>([
    [
      'a read returns a value that was never written',
      'operations.json',
      ({Output}) => {
        const [pair] = Output.Range?.KVs ?? [];
        if (pair !== undefined) pair.Value = {Value: 'never'};
        return pair !== undefined;
      },
      'linearizability',
    ],
    [
      'a read returns the version before',
      'operations.json',
      ({Output}) => {
        const [pair] = Output.Range?.KVs ?? [];
        if (pair !== undefined) pair.Version++;
        return pair !== undefined;
      },
      'linearizability',
    ],
    [
      'an event is missing',
      'watch.json',
      (document) => {
        const response = document.Responses.find((one: Document, i: number) => i > 2 && one.Events?.length === 1);
        response?.Events.pop();
        return response !== undefined;
      },
      'watch-',
    ],
    [
      'an event says that it created a key that existed',
      'watch.json',
      (document) => {
        const event = eventsOf(document).find(({Type, IsCreate}) => Type === 'put-operation' && IsCreate === false);
        if (event !== undefined) event.IsCreate = true;
        return event !== undefined;
      },
      'watch-',
    ],
    [
      'an event does not say that it created its key',
      'watch.json',
      (document) => {
        const event = eventsOf(document).find(({IsCreate}) => IsCreate);
        if (event !== undefined) event.IsCreate = false;
        return event !== undefined;
      },
      'watch-',
    ],
    [
      'an event has a wrong previous value',
      'watch.json',
      (document) => {
        const event = eventsOf(document).find(({PrevValue}) => PrevValue !== undefined);
        if (event !== undefined) event.PrevValue.ModRevision--;
        return event !== undefined;
      },
      'watch-',
    ],
  ])('%s', (_name, file, edit, check) => {
    const path = changed(file, edit);
    const complete = checkRobustnessReport(path).findings;
    const [finding] = complete;
    expect(complete.map((one) => one.check)).not.toContain('missing-client');
    expect(finding?.kind).toBe('violation');
    expect(finding?.check).toContain(check);
    // No missing client explains it.
    const {verdict, findings} = checkRobustnessReport(without(path, LAST_WRITER));
    expect([verdict, findings[0]?.check, findings.at(-1)?.check]).toEqual([
      'violation',
      finding?.check,
      'missing-client',
    ]);
  });
});

describe('a report without one of its clients is incomplete, and no violation', () => {
  test.each(writersIn(HEALTHY.path))('%s', (client) => {
    expect(() => checkRobustnessReport(without(HEALTHY.path, client))).toThrow(
      /has a .* sent( it)?; add the missing client/,
    );
  });

  test('a client that only deletes', () => {
    const path = copyOf(HEALTHY.path);
    for (const client of writersIn(path)) {
      const lines = readFileSync(operationsIn(path, client), 'utf8').split('\n');
      const isKept = (line: string) => !line.includes('delete-operation') || line.includes('put-operation');
      writeFileSync(operationsIn(path, client), lines.filter(isKept).join('\n'));
    }
    expect(() => checkRobustnessReport(path)).toThrow(/a deletion of .* that no client has sent/);
  });
});

test('files with the names of clients and servers are ignored', () => {
  const path = copyOf(HEALTHY.path);
  for (const name of ['client-77', 'server-m1.log']) writeFileSync(join(path, name), '');
  expect(checkRobustnessReport(path).verdict).toBe('ok');
});

test('a write whose response was lost is found in the log', () => {
  const path = changed('operations.json', (document) => {
    const isPut = document.Input.Txn?.OperationsOnSuccess[0]?.Type === 'put-operation';
    if (isPut) document.Output = {Error: 'context deadline exceeded'};
    return isPut;
  });
  expect(checkRobustnessReport(path).findings).toEqual([]);
});

/** The report of a case with these steps. It has no client-9. */
async function reportOf(steps: readonly object[], members = 1): Promise<string> {
  const path = join(folder, `report-${count++}`);
  const scenario = `${path}.case.yaml`;
  writeFileSync(scenario, JSON.stringify({title: 'steps', cluster: {members}, steps}));
  const record = await runCaseFile(scenario, {seed: 1, overrides: []});
  writeRobustnessReport(
    {scenario, seed: 1, overrides: [], twice: false, wantRecord: true},
    encodeRunRecord(record),
    path,
  );
  return path;
}

/** A copy of the report with one more client. */
function withClient(report: string, operations: readonly object[]): string {
  const path = copyOf(report);
  mkdirSync(join(path, 'client-9'));
  writeFileSync(operationsIn(path, 'client-9'), operations.map((one) => JSON.stringify(one)).join('\n'));
  return path;
}

const compact = (Revision: number, Output: object, callUs: number, returnUs: number) => ({
  ClientId: 9,
  Input: {Type: 'compact', Compact: {Revision}},
  Output,
  Call: callUs * 1000,
  Return: Math.floor(returnUs) * 1000,
});

const put = (value: string) => ({put: {key: 'a', value}});

test.each([
  ['deletion', [put('1'), {delete: {key: 'a'}}, put('2'), {delete: {key: 'a'}}]],
  ['put', [put('1'), put('2'), put('3'), put('2')]],
])('a missing client has sent the same %s as another one', async (name, steps) => {
  const path = await reportOf(steps);
  const file = operationsIn(path, 'client-0');
  writeFileSync(file, readFileSync(file, 'utf8').split('\n').toSpliced(1, 1).join('\n'));
  expect(() => checkRobustnessReport(path)).toThrow(`a ${name} of a more often than the clients have sent it`);
});

describe('a read at a revision that is compacted in the log', async () => {
  const report = await reportOf([put('1'), put('2'), {get: {key: 'a', revision: 2}}, {compact: {revision: 3}}]);

  const readUs = JSON.parse(readFileSync(operationsIn(report, 'client-0'), 'utf8').split('\n')[2] ?? '').Call / 1000;
  test.each([
    ['no client has requested the compaction', [], []],
    ['the compaction returns after the read', [compact(3, {}, 1, 1e9)], []],
    ['the compaction has returned before the read', [compact(3, {}, 1, readUs - 2)], ['compaction']],
  ])('%s', (_name, calls, checks) => {
    expect(checkRobustnessReport(withClient(report, calls)).findings.map(({check}) => check)).toEqual(checks);
  });
});

describe('responses to Compact', async () => {
  const FUTURE = {ClientError: 'mvcc: required revision is a future revision'};
  const COMPACTED = {ClientError: 'mvcc: required revision has been compacted'};
  const report = await reportOf([
    put('1'),
    {compact: {revision: 4}, expect: {error: 'future revision'}},
    put('2'),
    put('3'),
    {compact: {revision: 3}},
  ]);
  test.each([
    ['a success that is in the log', compact(3, {}, 1, 1e9), 0],
    ['a revision that was compacted', compact(2, COMPACTED, 1e9, 2e9), 0],
    ['a revision that did not exist yet', compact(4, FUTURE, 1, 1e9), 0],
    ['a success that is not in the log', compact(2, {}, 1, 1e9), 1],
    ['a success of a request that the log has before its revision', compact(4, {}, 1, 1e9), 1],
    ['a success before the first write', compact(3, {}, 1, 2), 1],
    ['"compacted" before the first write', compact(1, COMPACTED, 1, 2), 1],
    ['"future revision" after the last write', compact(4, FUTURE, 1e9, 2e9), 1],
  ])('%s', (_name, call, findingCount) => {
    const {findings} = checkRobustnessReport(withClient(report, [call]));
    expect(findings.map(({check}) => check)).toEqual(Array(findingCount).fill('compaction'));
  });
});

const serversOf = (path: string): string[] => readdirSync(path).filter((name) => name.startsWith('server-'));

/** A copy of the report in which `edit` has changed the first segment of these servers. */
function withWals(report: string, servers: readonly string[], edit: (segment: string) => void): string {
  const path = copyOf(report);
  for (const server of servers) {
    const wal = join(path, server, 'member', 'wal');
    edit(join(wal, readdirSync(wal)[0] ?? ''));
  }
  return path;
}

const damage = (segment: string) => writeFileSync(segment, readFileSync(segment).fill(0xff, 2000, 2100));

/** Cuts the segment within the record of an entry after two thirds of them. */
function cut(segment: string): void {
  const {entries} = readWal(new Map([[segment, readFileSync(segment)]]));
  truncateSync(segment, (entries[Math.floor((entries.length * 2) / 3)]?.place.offset ?? 0) + 12);
}

describe('logs that are incomplete', () => {
  const set = [
    {path: 'cluster.flags', value: {}},
    {path: 'cluster.memberCount', value: 3},
  ];
  const report = written('healthy', {seed: 4, set}).path;
  const [M1 = '', M2 = '', M3 = ''] = serversOf(report);
  const remove = (path: string) => rmSync(path, {recursive: true});
  const checksOf = (path: string) => checkRobustnessReport(path).findings.map(({check, kind}) => `${check} ${kind}`);

  test.each<[string, (segment: string) => void]>([
    ['damaged', damage],
    ['an empty folder', remove],
    ['an empty file', (segment) => truncateSync(segment)],
    ['missing', (segment) => remove(dirname(dirname(segment)))],
  ])('one of three is %s: a warning', (_name, edit) => {
    const {verdict, warnings} = checkRobustnessReport(withWals(report, [M1], edit));
    expect([verdict, warnings]).toEqual(['ok', [expect.stringContaining(M1)]]);
  });

  test('one of three is short', () => expect(checksOf(withWals(report, [M1], cut))).toEqual([]));

  test('one of three is left, and has all entries', () => {
    expect(checksOf(withWals(report, [M1, M2], damage))).toEqual([]);
  });

  test.each<[string, (segment: string) => void]>([
    ['damaged', damage],
    ['not in the report', (segment) => remove(join(segment, '../../..'))],
  ])('one is short and the others are %s: no violation', (_name, edit) => {
    expect(checksOf(withWals(withWals(report, [M3], cut), [M1, M2], edit))).toEqual(['missing-server unknown']);
  });

  test('all are short: one finding with both revisions', () => {
    const {findings, coverage} = checkRobustnessReport(withWals(report, [M1, M2, M3], cut));
    const message = /clients received revision \d+, but the log ends at revision \d+; the WAL of m1, m2, m3 ends/;
    expect(findings).toMatchObject([{check: 'durability', message: expect.stringMatching(message)}]);
    expect(coverage?.notChecked[0]).toContain('responses after revision');
  });
});

describe('an acknowledged write that is in no log', async () => {
  const report = await reportOf([put('1'), put('2')]);
  const lostPut = (Revision: number) => ({
    ClientId: 9,
    Input: {Type: 'txn', Txn: {OperationsOnSuccess: [{Type: 'put-operation', Put: {Key: 'b', Value: {Value: 'x'}}}]}},
    Output: {Txn: {Results: [{}]}, Revision},
    Call: 1e12,
    Return: 2e12,
  });
  const messagesOf = (path: string) => checkRobustnessReport(path).findings.map(({message}) => message);

  test('after the end of the log (etcd #14370)', () => {
    expect(messagesOf(withClient(report, [lostPut(4)]))).toEqual([
      expect.stringMatching(/^acknowledged write lost: .* the log ends at revision 3$/),
    ]);
  });

  test('its revision was used again by a write that no client has recorded', () => {
    const path = withClient(report, [lostPut(3)]);
    const file = operationsIn(path, 'client-0');
    writeFileSync(file, readFileSync(file, 'utf8').split('\n')[0] ?? '');
    expect(messagesOf(path)).toEqual([expect.stringMatching(/lost: .* the log has another write at revision 3$/)]);
  });
});

describe('what cannot be used gives one message with its place', () => {
  const withText = (text: string): string => {
    const path = join(folder, `report-${count++}`);
    cpSync(HEALTHY.path, path, {recursive: true});
    writeFileSync(join(path, 'client-0', 'operations.json'), text);
    return path;
  };
  const operation = (input: object, output: object = {}) =>
    JSON.stringify({ClientId: 0, Input: input, Call: 1, Output: output, Return: 2});
  test.each([
    ['{"ClientId": 0}', 'client-0/operations.json: line 1: Input'],
    [`${operation({Type: 'defragment'})}\n{"ClientId": 1,`, 'client-0/operations.json: line 2: the object that begins'],
    [`${operation({Type: 'defragment'})}\n{"ClientId": x}`, 'client-0/operations.json: line 2: not JSON'],
    ['[]', 'client-0/operations.json: line 1: not a JSON object'],
    [operation({Type: 'snapshot'}), 'client-0/operations.json: line 1: Input.Type'],
    [operation({Type: 'range', Range: {Start: 'a'}}), 'line 1: Output has no response to a request of type range'],
  ])('%s', (text, message) => {
    expect(() => checkRobustnessReport(withText(text))).toThrow(message);
  });
  test('a report without the log of a server', () => {
    const path = join(folder, `report-${count++}`);
    mkdirSync(join(path, 'client-0'), {recursive: true});
    expect(() => checkRobustnessReport(path)).toThrow('the report has no server-NAME/member/wal');
  });
  test('all logs are damaged', () => {
    expect(() => checkRobustnessReport(withWals(HEALTHY.path, serversOf(HEALTHY.path), damage))).toThrow(
      '.wal: offset ',
    );
  });
  test('a run with writes that the format does not have', () => {
    const set = [{path: 'traffic.weights.deleteRange', value: 50}];
    expect(() => written('healthy', {seed: 1, set})).toThrow(
      "etcd's robustness checker cannot judge this run: a write in its log has deletions of a range",
    );
  });
});

test('the files of all clients must fit into memory together', () => {
  onTestFinished(() => limitParsing(() => Number.POSITIVE_INFINITY));
  const path = join(folder, 'many-clients');
  cpSync(HEALTHY.path, path, {recursive: true});
  const addClient = (client) => {
    mkdirSync(join(path, `client-${client}`));
    writeFileSync(join(path, `client-${client}`, 'watch.json'), ' '.repeat(5e6));
  };
  limitParsing(() => 100e6);
  addClient(100);
  expect(checkRobustnessReport(path).verdict).toBe('ok');
  for (let client = 101; client < 111; client++) addClient(client);
  expect(() => checkRobustnessReport(path)).toThrow(/many-clients: reading it needs at least/);
});
