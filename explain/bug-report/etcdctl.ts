// explain/bug-report/etcdctl.ts: the etcdctl command that sends exactly a given request, if there is one.

import {type Fields, fieldsOf, textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {bytesOfText, listAt, messagesAt} from '../script/messages.ts';
import {variableOf} from '../script/script.ts';
import {bytesWord, expansionOf, idWord} from './shell-words.ts';

/** Linux limits each argument to 128 KiB. */
const ARGUMENT_BYTES_MAX = 100_000;

export interface EtcdctlCommand {
  /** For the shell. */
  readonly words: readonly string[];
  /** For its standard input, each as a word for the shell. */
  readonly lines?: readonly string[];
}

class Inexpressible extends Error {}

/** Reads the fields of a request, and knows which ones no command has taken. */
class Reader {
  private readonly fields: Fields;
  private readonly left: Set<string>;
  /** Makes a word of bytes. */
  private readonly quote: (bytes: string) => string;

  constructor(fields: Fields, quote = bytesWord) {
    this.fields = fields;
    this.left = new Set(Object.keys(fields));
    this.quote = quote;
  }

  take(name: string): Plain | undefined {
    this.left.delete(name);
    return this.fields[name];
  }

  /** An argument. etcdctl would take one that begins with a dash for a flag, and asks for an empty one or rejects it. */
  bytes(name: string, encode = (text: string) => text): string {
    const value = this.take(name);
    demand(typeof value === 'string' && /^[^-\0][^\0]*$/.test(value) && value.length < ARGUMENT_BYTES_MAX);
    return this.quote(encode(`${value}`));
  }

  text(name: string): string {
    return this.bytes(name, bytesOfText);
  }

  id(name: string): string {
    const value = this.take(name);
    demand(!textOf(value).startsWith('-'));
    return idWord(value);
  }

  /** The key with the end of its range. */
  range(): string[] {
    const {key, range_end: end} = this.fields;
    if (end !== '\0') return [this.bytes('key'), ...(end === undefined ? [] : [this.bytes('range_end')])];
    this.take('range_end');
    return ['--from-key', key === '\0' && this.take('key') !== undefined ? this.quote('') : this.bytes('key')];
  }

  /** For each field that is set, its flag. One that ends with `=` gets the value. */
  flags(names: Readonly<Record<string, string>>): string[] {
    return Object.entries(names).flatMap(([name, flag]) => {
      const value = this.take(name);
      return value === undefined ? [] : [flag.endsWith('=') ? `${flag}${value}` : flag];
    });
  }

  peek(name: string): Plain | undefined {
    return this.fields[name];
  }

  has(name: string): boolean {
    return name in this.fields;
  }

  urls(): string {
    const urls = listAt({urls: this.take('peerURLs') ?? []}, 'urls').flatMap((url) => variableOf(url) ?? []);
    demand(urls.length > 0 && urls.length === listAt(this.fields, 'peerURLs').length);
    return `--peer-urls="${urls.map(expansionOf).join(',')}"`;
  }

  /** The words of `write`, which must have taken every field. */
  all(write: (reader: Reader) => string[]): string[] {
    const words = write(this);
    demand(this.left.size === 0);
    return words;
  }
}

function demand(isPossible: boolean): void {
  if (!isPossible) throw new Inexpressible();
}

function get(r: Reader): string[] {
  const [order, target] = [r.take('sort_order'), r.take('sort_target')];
  demand(typeof order !== 'number' && typeof target !== 'number');
  const countsOnly = r.take('count_only') !== undefined;
  demand(!countsOnly || !r.has('keys_only'));
  return [
    'get',
    ...r.range(),
    ...r.flags({revision: '--rev=', limit: '--limit=', keys_only: '--keys-only', serializable: '--consistency=s'}),
    ...(order === undefined ? [] : [`--order=${order}`]),
    ...(target === undefined ? [] : [`--sort-by=${target === 'MOD' ? 'MODIFY' : target}`]),
    ...(countsOnly ? ['--count-only', '--write-out=fields'] : []),
  ];
}

const put = (r: Reader): string[] => [
  'put',
  r.bytes('key'),
  ...(r.has('ignore_value') ? [] : [r.bytes('value')]),
  ...(r.has('lease') ? [`--lease=${r.id('lease')}`] : []),
  ...r.flags({prev_kv: '--prev-kv', ignore_value: '--ignore-value', ignore_lease: '--ignore-lease'}),
];

const del = (r: Reader): string[] => ['del', ...r.range(), ...r.flags({prev_kv: '--prev-kv'})];

function watch(r: Reader): string[] {
  const flags = {start_revision: '--rev=', prev_kv: '--prev-kv', progress_notify: '--progress-notify'};
  const isOfAll = r.peek('key') === '\0' && r.peek('range_end') === '\0';
  const range = r.range();
  // etcdctl watch has no flag --from-key.
  demand(isOfAll || !range.includes('--from-key'));
  return ['watch', ...(isOfAll ? range.with(0, '--prefix') : range), ...r.flags(flags)];
}

function addUser(r: Reader): string[] {
  const hasNoPassword = fieldsOf(r.take('options'))?.['no_password'] === true;
  const name = r.text('name');
  demand(!name.includes(':'));
  return ['user add', name, hasNoPassword ? '--no-password' : `--new-user-password=${r.text('password')}`];
}

function grantPermission(r: Reader): string[] {
  const permission = new Reader(fieldsOf(r.take('perm')) ?? {}).all((perm) => {
    const type = perm.take('permType') ?? 'READ';
    demand(typeof type === 'string');
    return [`${type}`.toLowerCase(), ...perm.range()];
  });
  return ['role grant-permission', r.text('name'), ...permission];
}

function positive(value: Plain | undefined): string {
  demand(Number(value) > 0);
  return `${value}`;
}

const COMMANDS: Readonly<Record<string, (r: Reader) => string[]>> = {
  'KV/Range': get,
  'KV/RangeStream': (r) => [...get(r), '--stream'],
  'KV/Put': put,
  'KV/DeleteRange': del,
  'KV/Compact': (r) => ['compaction', positive(r.take('revision')), ...r.flags({physical: '--physical'})],
  'Watch/Watch': (r) => new Reader(fieldsOf(r.take('create_request')) ?? {}).all(watch),
  'Lease/LeaseGrant': (r) => ['lease grant', positive(r.take('TTL'))],
  'Lease/LeaseRevoke': (r) => ['lease revoke', r.id('ID')],
  'Lease/LeaseKeepAlive': (r) => ['lease keep-alive --once', r.id('ID')],
  'Lease/LeaseTimeToLive': (r) => ['lease timetolive', r.id('ID'), ...r.flags({keys: '--keys'})],
  'Lease/LeaseLeases': () => ['lease list'],
  'Cluster/MemberList': (r) => ['member list', ...(r.take('linearizable') === true ? [] : ['--consistency=s'])],
  'Cluster/MemberAdd': (r) => ['member add new', r.urls(), ...r.flags({isLearner: '--learner'})],
  'Cluster/MemberUpdate': (r) => ['member update', r.id('ID'), r.urls()],
  'Cluster/MemberPromote': (r) => ['member promote', r.id('ID')],
  'Cluster/MemberRemove': (r) => ['member remove', r.id('ID')],
  'Maintenance/Status': () => ['endpoint status'],
  'Maintenance/Alarm': () => ['alarm list'],
  'Maintenance/HashKV': (r) => ['endpoint hashkv', ...r.flags({revision: '--rev='})],
  'Maintenance/Snapshot': () => ['snapshot save snapshot.db'],
  'Maintenance/Defragment': () => ['defrag'],
  'Maintenance/MoveLeader': (r) => ['move-leader', r.id('targetID')],
  'Auth/AuthEnable': () => ['auth enable'],
  'Auth/AuthDisable': () => ['auth disable'],
  'Auth/AuthStatus': () => ['auth status'],
  'Auth/UserAdd': addUser,
  'Auth/UserGet': (r) => ['user get', r.text('name')],
  'Auth/UserList': () => ['user list'],
  'Auth/UserDelete': (r) => ['user delete', r.text('name')],
  'Auth/UserGrantRole': (r) => ['user grant-role', r.text('user'), r.text('role')],
  'Auth/UserRevokeRole': (r) => ['user revoke-role', r.text('name'), r.text('role')],
  'Auth/RoleAdd': (r) => ['role add', r.text('name')],
  'Auth/RoleGet': (r) => ['role get', r.text('role')],
  'Auth/RoleList': () => ['role list'],
  'Auth/RoleDelete': (r) => ['role delete', r.text('role')],
  'Auth/RoleGrantPermission': grantPermission,
  'Auth/RoleRevokePermission': (r) => ['role revoke-permission', r.text('role'), ...r.range()],
};

/** etcdctl has its own rules for quotes in the lines that it reads, so only words that need none are written there. */
function plainWord(bytes: string): string {
  demand(/^[\w./:=,@+-]+$/.test(bytes));
  return bytes;
}

/** The words are plain or expand a variable, so double quotes can hold them all. */
const lineOf = (words: readonly string[]): string => `"${words.join(' ').replaceAll('"', '')}"`;

const OPERATIONS: Readonly<Record<string, (r: Reader) => string[]>> = {
  request_range: get,
  request_put: put,
  request_delete_range: del,
};
const RESULTS: Readonly<Record<string, string>> = {EQUAL: '=', GREATER: '>', LESS: '<', NOT_EQUAL: '!='};
const OPERANDS: Readonly<Record<string, string>> = {
  VERSION: 'version',
  CREATE: 'create_revision',
  MOD: 'mod_revision',
  VALUE: 'value',
};

function comparison(r: Reader): string[] {
  const [result, target] = [RESULTS[`${r.take('result') ?? 'EQUAL'}`], `${r.take('target') ?? 'VERSION'}`];
  const operand = OPERANDS[target];
  demand(result !== undefined && operand !== undefined && r.has(operand));
  return [`'${target.toLowerCase()}("${r.bytes('key')}") ${result} "${r.bytes(`${operand}`)}"'`];
}

function transaction(request: Fields): EtcdctlCommand {
  const operations = (branch: string): string[] => {
    const lines = messagesAt(request, branch).map((operation) => {
      const [kind = '', fields] = Object.entries(operation)[0] ?? [];
      const write = OPERATIONS[kind];
      demand(write !== undefined && fieldsOf(fields)?.['count_only'] === undefined);
      return new Reader(fieldsOf(fields) ?? {}, plainWord).all(write ?? put);
    });
    return lines.map(lineOf);
  };
  const parts = [
    messagesAt(request, 'compare').flatMap((one) => new Reader(one, plainWord).all(comparison)),
    operations('success'),
    operations('failure'),
  ];
  // The flags of one operation stay set for the next of its kind.
  const all = parts.slice(1).flat();
  demand(all.slice(0, -1).every((line) => !line.includes(' --')));
  return {words: ['txn'], lines: parts.flatMap((lines) => [...lines, "''"])};
}

function ifExpressible<T>(write: () => T): T | undefined {
  try {
    return write();
  } catch (error) {
    if (error instanceof Inexpressible) return undefined;
    throw error;
  }
}

export function etcdctlCommand(rpc: string, request: Fields): EtcdctlCommand | undefined {
  const write = COMMANDS[rpc];
  return ifExpressible(() =>
    rpc === 'KV/Txn' ? transaction(request) : write && {words: new Reader(request).all(write)},
  );
}

/** A message of a stream as a line for `etcdctl watch --interactive`, as a word for the shell. */
export function interactiveLine(request: Fields): string | undefined {
  if (request['progress_request'] !== undefined) return 'progress';
  return ifExpressible(() => lineOf(new Reader(fieldsOf(request['create_request']) ?? {}, plainWord).all(watch)));
}
