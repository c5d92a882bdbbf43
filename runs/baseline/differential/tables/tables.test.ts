// The tables are complete by construction, and each of their scripts can be stored in a plan.
import {expect, test} from 'vitest';
import {subcommandsOf} from '../../../../cluster/engines/binary/tool-help.ts';
import {experimentProblems, experimentsSchema} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {sharedCodec} from '../../../../cluster/protocol/generator/codec.ts';
import {CALLERS, callsOf} from '../../experiments/actions/action.ts';
import {experimentOf} from '../../experiments/draft.ts';
import {allActionsOf, draftOf} from '../script.ts';
import {CHANNELS, startOfServer} from '../server-start.ts';
import {scriptsOfMixedCluster, scriptsOfMixtures} from './of-change.ts';
import {allForms, allPairs, bySubject, scriptsOfCallers, scriptsOfEach, scriptsOfTokens} from './requests.ts';
import {scriptsOfRoutes} from './routes.ts';
import {groupsOfFlags} from './starts.ts';
import {STATES, scriptsOfState} from './states.ts';

const codec = sharedCodec();
const ofCallers = [...bySubject(allForms()).values()].flatMap(scriptsOfCallers);

/** Each field that a message sets, at any depth, as `Type.field`. */
const fieldsIn = (type, message) =>
  [message].flat().flatMap((one) =>
    Object.entries(one).flatMap(([name, value]) => {
      const inner = codec.fieldsOf(type).get(name)?.message;
      return [`${type}.${name}`, ...(inner === undefined || value.$ ? [] : fieldsIn(inner, value))];
    }),
  );

test('each field of each request is sent', () => {
  const sent = new Set(
    allForms()
      .flatMap(callsOf)
      .flatMap(({rpc, request = {}}) => fieldsIn(codec.rpc(rpc).requestType, request)),
  );
  const types = new Set(codec.names.map((rpc) => codec.rpc(rpc).requestType));
  for (const type of types) for (const {message} of codec.fieldsOf(type).values()) if (message) types.add(message);
  const all = [...types].flatMap((type) => [...codec.fieldsOf(type).keys()].map((name) => `${type}.${name}`));
  // A leader's key comes whole from the response to a campaign.
  expect(all.filter((field) => !sent.has(field) && !field.startsWith('LeaderKey.'))).toEqual([]);
});

test.each(CALLERS)('%s makes each RPC', (caller) => {
  const own = ofCallers.flatMap(({actions}) => actions).filter((action) => action.caller === caller);
  const ofRoot = caller === 'root' ? allForms().filter(({subjects}) => subjects.includes('users')) : [];
  const sent = new Set([...own, ...ofRoot].flatMap(callsOf).map(({rpc}) => rpc));
  expect(codec.names.filter((rpc) => !sent.has(rpc))).toEqual([]);
});

test('a request that executes the change meets each state with each pair of its fields', () => {
  const reaching = allForms().filter(({kind, rank}) => kind === 'KV/Range' && rank === 0);
  const fieldCount = codec.fieldsOf('RangeRequest').size;
  for (const state of STATES.filter(({isOnlyForMembers}) => !isOnlyForMembers)) {
    const pairs = scriptsOfState(state, reaching, new Set())[0].actions.filter(({fields}) => fields?.length === 2);
    expect(new Set(pairs.map(({fields}) => fields.join())).size).toBe((fieldCount * (fieldCount - 1)) / 2);
  }
});

const executionsOf = (...kinds) =>
  kinds.map((kind) => ({action: allForms().find((one) => one.kind === kind), names: ['kv.go:1']}));

test('while a changed line has not run, the requests that come near it get several other fields at once', () => {
  const actions = scriptsOfMixtures(executionsOf('KV/Range'), false).flatMap((script) => script.actions);
  const isDeep = ({request}) => request.keys_only && request.limit > 0 && request.sort_order === 'DESCEND';
  expect([new Set(actions.map(({kind}) => kind)), actions.flatMap(callsOf).some(isDeep)]).toEqual([
    new Set(['KV/Range']),
    true,
  ]);
  expect(scriptsOfMixtures(executionsOf('KV/Range'), true)).toEqual([]);
});

test('an old and a new member each get the requests that execute the change, also with users', () => {
  const scripts = scriptsOfMixedCluster(executionsOf('Auth/UserAdd'));
  const own = scripts.filter(({actions}) => actions.some(({kind}) => kind === 'Auth/UserAdd'));
  const replaced = ({setup}) =>
    setup[0].moves.filter(({step}) => step?.kind === 'replace-binary').map(({step}) => step.member);
  expect(own.map((script) => [script.site.firstBinary, script.site.member, replaced(script)])).toEqual([
    ['baseline', 'm2', ['m2']],
    ['baseline', 'm1', ['m2']],
  ]);
});

test('the actions of a script have different names, and a plan can have it', () => {
  const scripts = [
    ...scriptsOfEach([...allForms(), ...allPairs()]),
    ...ofCallers,
    ...scriptsOfTokens(),
    ...scriptsOfRoutes(),
    ...scriptsOfMixtures(executionsOf('KV/Txn', 'Watch/Watch create_request'), false),
  ];
  for (const script of scripts)
    expect(new Set(allActionsOf(script).map(({name}) => name)).size).toBe(allActionsOf(script).length);
  const stored = JSON.parse(
    JSON.stringify({opening: [], list: scripts.map((script) => experimentOf(draftOf(script)))}),
  );
  expect(experimentProblems(experimentsSchema.parse(stored))).toEqual([]);
});

const FLAGS = [
  {of: 'flag', name: 'new-switch', byDefault: 'false', description: ''},
  {of: 'flag', name: 'new-interval', byDefault: '1m', description: ''},
  {of: 'flag', name: 'new-text', byDefault: 'some', description: ''},
  {of: 'flag', name: 'cert-file', byDefault: '', description: ''},
  {of: 'gate', name: 'NewGate', byDefault: 'true', description: ''},
];

test('a flag that is in no table gets a value, in each of the three ways', () => {
  const options = groupsOfFlags(FLAGS).flat();
  const [line, environment, file] = CHANNELS.map(
    (channel) => startOfServer({options, channel, release: '3.6.18'}).moves[0],
  );
  expect(line.args).toEqual(
    expect.arrayContaining(['--new-switch=true', '--new-text=some', '--feature-gates=NewGate=false']),
  );
  expect(environment.variables).toMatchObject({ETCD_NEW_INTERVAL: '2s', ETCD_CERT_FILE: '/server.crt'});
  expect(JSON.parse(file.files['/etcd.yaml'])).toMatchObject({
    'new-switch': true,
    'new-interval': 2e9,
    'client-transport-security': {'cert-file': '/server.crt'},
  });
});

test.each([
  [
    'cobra',
    {
      '': 'Usage:\n  tool [command]\n\nSome commands\n  box   Boxes\n  help  Help\n\nUse "tool [command] --help" for commands\n',
      box: 'Usage:\n  tool box [command]\n\nAvailable Commands:\n  fill  Fills\n',
      'box fill':
        'Usage:\n  tool box fill [options] <box name> [end] [flags]\n\nFlags:\n  -h, --help   help\n      --all          all of it\n      --limit int    so many\n\nGlobal Flags:\n      --debug   logs\n',
    },
  ],
  [
    'etcd 3.5',
    {
      '': 'USAGE:\n\ttool [flags]\n\nCOMMANDS:\n\tbox fill\t\tFills\n\thelp\t\tHelp\n',
      'box fill':
        'USAGE:\n\ttool box fill [options] <box name> [end] [flags]\n\nOPTIONS:\n      --all[=false]\tall of it\n  -h, --help[=false]\thelp\n      --limit=0\tso many\n\nGLOBAL OPTIONS:\n      --debug[=false]\tlogs\n',
    },
  ],
])('subcommands are read from help in the form of %s', (_, pages) => {
  expect(subcommandsOf((words) => pages[words.join(' ')])).toEqual([
    {
      words: ['box', 'fill'],
      placeholders: ['box name'],
      flags: [
        {name: 'all', takesValue: false},
        {name: 'limit', takesValue: true},
      ],
    },
  ]);
});
