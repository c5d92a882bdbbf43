// Go compiles the tests that `bug-report` writes, against etcd's e2e framework. The scripts are made from the API's schema, so
// they have every RPC with every field. Each is a file of its own, because a file has only the helpers and imports that it uses.
import {spawnSync} from 'node:child_process';
import {cpSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findGo} from '../../base/testing/outside.ts';
import {attemptsOf} from '../../cluster/clients/tls/attempts.ts';
import {Holders} from '../../cluster/clients/tls/holders.ts';
import {CALLER_NAMES} from '../../cluster/clients/tls/tls-schema.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {MODEL} from '../../history/engine.ts';
import {TLS_RULES} from '../../history/findings/rules/tls.ts';
import {CHOSEN} from '../script/chosen-values.ts';
import {requestTypeOf, responseTypeOf} from '../script/messages.ts';
import {idOf} from '../script/script.ts';
import {eventsFact, factsOf} from './facts.ts';
import {PROMISES} from './go-client-helpers.ts';
import {mainWithClient} from './go-package.ts';
import {JUDGES} from './go-race-judges.ts';
import {goTest} from './go-test.ts';
import {tlsScript} from './tls-script.ts';

const go = findGo();
const MODULE = join(import.meta.dirname, '../../.ci/etcd/3.7.5');

/** It needs escapes and a repetition, and looks like code. */
const TEXT = `"fmt.Print" \`\\\n\u00ff${'v'.repeat(100)}`;
/** A transaction can contain itself. */
const DEPTH_MAX = 5;
/** No enum and no oneof has more alternatives. */
const VARIANTS = [0, 1, 2, 3, 4];

/** A message with all its fields. `variant` chooses among the values of each enum and the members of each oneof. */
function filled(type, variant, depth = 0) {
  const fields = [...sharedCodec().fieldsOf(type)];
  const chosen = (alternatives) => alternatives[variant % alternatives.length];
  const isSet = ([name, {oneof, message}]) =>
    (message === undefined || depth < DEPTH_MAX) &&
    (oneof === undefined || chosen(fields.filter(([, other]) => other.oneof === oneof))[0] === name);
  const entries = fields.filter(isSet).map(([name, {kind, message, values, isRepeated}]) => {
    expect(values.length).toBeLessThanOrEqual(VARIANTS.length);
    const scalar = {bool: true, bytes: TEXT, string: TEXT, int64: '-1', uint64: '1', uint32: 1, enum: chosen(values)};
    const value = message === undefined ? scalar[kind] : filled(message, variant, depth + 1);
    return [name, isRepeated ? [value] : value];
  });
  return Object.fromEntries(entries);
}

const ok = (facts = []) => ({kind: 'ok', facts});
const call = (rpc, request, more = {}) => ({do: 'call', member: 'm1', rpc, request, ...more});
const answered = (rpc, variant, named = (value) => value) =>
  ok(factsOf(rpc, filled(responseTypeOf(rpc === 'KV/RangeStream' ? 'KV/Range' : rpc), variant), named));
const spec = {
  release: '3.7.5',
  flags: {'snapshot-count': '5'},
  initialCluster: [{name: 'm1', peerUrl: 'http://m1:2380'}],
  initialClusterState: 'new',
  forceNewCluster: false,
};
const START = {do: 'start', starts: [{member: 'm1', spec}]};
const script = (actions, expected = ok()) => ({
  actions: [START, ...actions],
  correct: [ok(), ...actions.map((_, at) => (at % 2 === 0 ? ok() : undefined))],
  expected,
  got: {kind: actions.length % 2 === 0 ? 'exited' : 'rejected'},
});

/** As in write-script.ts: scripts leave out gRPC's health service, and the streams that never end. */
const RPCS = sharedCodec().names.filter(
  (rpc) =>
    !rpc.startsWith('Health/') && (!sharedCodec().rpc(rpc).streaming || /KeepAlive|RangeStream|Snapshot/.test(rpc)),
);

/** Some calls come twice, because only the first declares `err`. With a revision, a change of members is repeated. */
const ofCalls = () =>
  RPCS.flatMap((rpc) =>
    VARIANTS.map((variant) => {
      const one = call(rpc, filled(requestTypeOf(rpc), variant), variant % 2 === 0 ? {} : {revision: 2});
      return script(variant < 2 ? [one] : [one, one], answered(rpc, variant));
    }),
  );

/** For each kind of value that a cluster chooses: calls that use it. */
const USES = {
  lease: (lease) => [call('KV/Put', {key: 'a', lease}), call('Lease/LeaseRevoke', {ID: lease})],
  member: (ID) => [call('Cluster/MemberUpdate', {ID, peerURLs: [{$: 'url', name: 'm2.moved'}]}, {revision: 2})],
  token: (token) => [call('KV/Range', {key: 'a'}, {token, requiresLeader: true})],
  key: (key) => [call('Lock/Unlock', {key})],
};

function ofVariables() {
  const binding = (rpc) => {
    const variable = {$: CHOSEN[rpc].kind, name: 'chosen1'};
    return [call(rpc, {}, {revision: 2, binds: {variable, path: CHOSEN[rpc].path}}), variable];
  };
  const inRequests = Object.keys(CHOSEN).map((rpc) => {
    const [bind, variable] = binding(rpc);
    return script([bind, ...USES[variable.$](variable)]);
  });
  const inResponses = [
    ['Lease/LeaseGrant', 'Lease/LeaseLeases', '-1'],
    ['Lease/LeaseGrant', 'KV/Range', '-1'],
    ['Lock/Lock', 'Lease/LeaseTimeToLive', TEXT],
    ['Lock/Lock', 'KV/Range', TEXT],
  ].map(([from, rpc, chosen]) => {
    const [bind, variable] = binding(from);
    const named = (value) => (value === chosen ? variable : value);
    return script([bind, call(rpc, {})], answered(rpc, 0, named));
  });
  return [...inRequests, ...inResponses];
}

function ofOtherActions() {
  const watch = (variant) => ({
    ...call('Watch/Watch', filled('WatchRequest', variant), {token: 'text'}),
    do: 'watch',
    stream: 1,
  });
  const ofMember = (what, more = {}) => ({do: what, member: 'm1', ...more});
  return [
    script([]),
    script([...VARIANTS.map(watch), {do: 'events', stream: 1}], ok([eventsFact([filled('WatchResponse', 0)])])),
    script([{...watch(0), count: 600}, ofMember('is-running')]),
    script([watch(0), {do: 'close', stream: 1}, ofMember('is-running')]),
    script([ofMember('stop', {signal: 'SIGKILL'}), START, ofMember('stop', {signal: 'SIGTERM'}), START]),
    script([ofMember('identify', {variable: idOf('m1')}), ofMember('lead', {among: ['m1']}), ofMember('is-running')]),
    script([{do: 'sleep', us: 2_000_000}, {do: 'sleep', us: 5_000}, ofMember('await')]),
    script([call('KV/Put', {})], {kind: 'rejected', error: 'etcdserver: key is not provided'}),
  ];
}

const page = (more = {}) => ({
  do: 'http',
  member: 'm1',
  method: 'POST',
  path: '/v3/kv/range',
  headers: {},
  body: [],
  ...more,
});

function ofPages() {
  const withVariables = Object.values(CHOSEN).map(({kind, path}) => {
    const variable = {$: kind, name: 'chosen1'};
    const user = page({headers: {authorization: [variable]}, body: [TEXT, variable, {$: 'url', name: 'm2'}]});
    return script([page({binds: {variable, path}}), user], ok([{path, kind: 'number', value: variable}]));
  });
  return [
    ...withVariables,
    script([page(), page(), page()], answered('KV/Range', 0)),
    script([page()], answered('Auth/UserGet', 0)),
    script([page()], {kind: 'rejected', error: TEXT, httpStatus: 400}),
  ];
}

function ofFaultsAndRaces() {
  const load = (rpc) => ({...call(rpc, {}, {token: 'text'}), do: 'load'});
  const proxy = {do: 'start-proxy', through: {program: 'grpc-proxy'}, members: ['m1']};
  const older = {do: 'start', starts: [{member: 'm2', spec: {...spec, release: '3.6.14'}}]};
  return [
    script([{do: 'signal', member: 'm1', signal: 'SIGSTOP'}, older]),
    script([
      {do: 'cut', links: [['m1', 'm2']]},
      {do: 'cut', links: []},
    ]),
    script([{do: 'unpack', member: 'm1', files: [{path: 'member/snap/db', size: 1, packed: ''}]}, START]),
    script([proxy, {do: 'is-running', member: 'proxy'}]),
    script([
      load('KV/Range'),
      load('Maintenance/Snapshot'),
      {do: 'rounds', count: 2},
      call('KV/Put', {}),
      {do: 'no-crash', sign: TEXT},
    ]),
  ];
}

function ofClientAndConnections() {
  const client = {do: 'start-proxy', through: {program: 'clientv3', flags: {package: 'leasing'}}, members: ['m1']};
  const burst = (more) => ({...call('Lock/Lock', {lease: '1'}), do: 'burst', member: 'proxy', count: 9, ...more});
  const connect = {do: 'connect', member: 'm1', listener: 'peer', sends: [TEXT, {text: 'a', count: 9}], then: 'reset'};
  const revision = {$: 'revision', name: 'revision1'};
  return [
    ...Object.keys(PROMISES).map((rule) => script([client, {do: 'promise', rule}])),
    script([client, burst({counted: 'lease'}), burst({losesResponse: true}), call('KV/Range', {})]),
    script([client, ...[true, false].map((isOn) => ({do: 'isolate', isOn})), call('KV/Range', {})]),
    script([
      call('KV/Put', {}, {binds: {variable: revision, path: ['header', 'revision']}}),
      call('KV/Compact', {revision}),
    ]),
    ...Object.keys(JUDGES).map((judge) => script([{...call('KV/RangeStream', {key: 'a'}), do: 'judge', judge}])),
    script([connect, call('KV/Range', {})]),
  ];
}

/** Each caller, and each rule at least once. */
function ofTls() {
  const tls = {clientAuth: 'required', peerAuth: 'required', clientCrl: true, secondCa: true, clientCertFiles: true};
  const holders = new Holders({...tls, addresses: true}, () => '10.0.0.1');
  const rules = Object.keys(TLS_RULES).filter(
    (rule) => !['old-certificate-presented', 'invalid-crl-used'].includes(rule),
  );
  return attemptsOf(tls, holders, {member: 'm1', callers: CALLER_NAMES, isBrief: true}, false)
    .filter(({listener}) => listener.name === 'client')
    .map((attempt, at) => {
      const attempts = [{message: '', attempt, revoked: [10], wallMs: 0, isBesideSilent: at === 0}];
      const finding = {rule: rules[at % rules.length], member: 'm1', message: ''};
      return tlsScript(tls, {starts: [{atUs: 0, member: 'm1', spec}], attempts}, finding);
    });
}

const fileOf = (one, at) =>
  goTest(one, {name: `TestScript${at}`, suffix: `N${at}`, comment: ['A comment.'], engine: MODEL});

/** The compiler's errors. The files are not named as tests, because a test would also be linked, which takes longer. */
function errorsIn(files) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-go-tests-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  for (const name of ['go.mod', 'go.sum']) cpSync(join(MODULE, name), join(folder, name));
  for (const [at, text] of files.entries()) writeFileSync(join(folder, `script${at}.go`), text);
  // As in .ci/install-etcd, or its build cache would be of no use. -N and -l spare the optimizer.
  const env = {...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off'};
  const args = ['build', '-trimpath', '-buildvcs=false', '-gcflags=-N -l -e'];
  const {status, stderr} = spawnSync(go, args, {cwd: folder, env, encoding: 'utf8'});
  return status === 0 ? '' : `exit code ${status}\n${stderr}`;
}

test.skipIf(go === undefined)('every call, variable, action and assertion compiles', {timeout: 600_000}, () => {
  expect(RPCS).toEqual(expect.arrayContaining(['KV/Txn', 'Auth/RoleGrantPermission', 'Election/Proclaim']));
  // Most RPCs have no alternatives, so their variants give the same file.
  const texts = new Map(
    [
      ...ofCalls(),
      ...ofVariables(),
      ...ofOtherActions(),
      ...ofPages(),
      ...ofFaultsAndRaces(),
      ...ofClientAndConnections(),
      ...ofTls(),
    ].map((one) => [fileOf(one, 0), one]),
  );
  const application = mainWithClient({flags: {package: 'naming'}}, ['downgrade', 'rangestream', 'resolver']);
  expect(errorsIn([...[...texts.values()].map(fileOf), application])).toBe('');
});

test.skipIf(go === undefined)('an unused variable and a wrong field do not compile', {timeout: 600_000}, () => {
  const unused = fileOf(script([{do: 'identify', member: 'm1', variable: idOf('m1')}]), 0);
  const misspelled = fileOf(script([call('KV/Put', {key: 'a'})]), 1).replace('{Key:', '{Kee:');
  const errors = errorsIn([unused, misspelled]);
  expect(errors).toContain('declared and not used: m1ID');
  expect(errors).toContain('unknown field Kee');
});
