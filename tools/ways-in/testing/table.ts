// tools/ways-in/testing/table.ts: for each rule, how a change of responses breaks it, or why none can.
// docs/contributors/ways-in.md describes the table.

import {AGREEMENT_RULES} from '../../../history/findings/rules/agreement.ts';
import {AUDIT_RULES} from '../../../history/findings/rules/audit.ts';
import {CLIENT_RULES} from '../../../history/findings/rules/client.ts';
import {CLIENT_PACKAGE_RULES} from '../../../history/findings/rules/client-packages.ts';
import {CLUSTER_RULES} from '../../../history/findings/rules/cluster.ts';
import {EXIT_RULES} from '../../../history/findings/rules/exits.ts';
import {EXPERIMENT_RULES} from '../../../history/findings/rules/experiment.ts';
import {HISTORY_RULES} from '../../../history/findings/rules/history.ts';
import {MIGRATION_RULES} from '../../../history/findings/rules/migration.ts';
import {OPERATOR_RULES} from '../../../history/findings/rules/operator.ts';
import {PROCESS_RULES} from '../../../history/findings/rules/processes.ts';
import {PROGRAM_TRAFFIC_RULES} from '../../../history/findings/rules/program-traffic.ts';
import {RAFT_RULES} from '../../../history/findings/rules/raft.ts';
import {REBUILT_RULES} from '../../../history/findings/rules/rebuilt.ts';
import {TLS_RULES} from '../../../history/findings/rules/tls.ts';
import {TOOL_RULES} from '../../../history/findings/rules/tools.ts';
import {UNSIMULATED_RULES} from '../../../history/findings/rules/unsimulated.ts';
import {UPGRADE_RULES} from '../../../history/findings/rules/upgrade.ts';
import type {RuleName} from '../../../history/findings/rules.ts';
import type {MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import {rpcError} from '../../../server-core/rpctypes/error.ts';
import {ERR_REQUEST_TOO_LARGE} from '../../../server-core/rpctypes/errors.ts';
import {failing, withFields} from './changes.ts';
import {call, get, type Script} from './script.ts';
import {KEY_ROWS, KEYS, ORDER_ROWS, READ} from './table/keys.ts';
import {LEASE_ROWS} from './table/leases.ts';
import {MAINTENANCE_ROWS} from './table/maintenance.ts';
import {PROTOCOL_ROWS} from './table/protocol.ts';
import {because, type Row, rowsOf} from './table/row.ts';
import {AUTH_ROWS} from './table/users.ts';
import {V2_ROWS} from './table/v2.ts';
import {ALL, at, WATCH_ROWS, WATCHES} from './table/watches.ts';

const LIST = call('Cluster/MemberList');
const LEARNER: Script = {
  name: 'a learner',
  steps: [call('Cluster/MemberAdd', {peerURLs: ['http://learner:2380'], isLearner: true}), LIST],
};

const TXN = call('KV/Txn');
const TRANSACTIONS: Script = {name: 'transactions', needsPlan: true, steps: [get('a'), TXN, TXN, TXN]};

const SAYS_ITSELF = 'a case or a real client says itself which of its requests must succeed';
const BY_PROGRESS = 'a plan shows it by the missing progress of its clients';

export const TABLE: Readonly<Record<RuleName, Row>> = {
  ...WATCH_ROWS,
  ...KEY_ROWS,
  ...ORDER_ROWS,
  ...LEASE_ROWS,
  ...AUTH_ROWS,
  ...MAINTENANCE_ROWS,
  ...V2_ROWS,
  ...PROTOCOL_ROWS,

  ...because('it is about what members store and apply', CLUSTER_RULES),
  'unstarted-learner-is-voter': rowsOf(LEARNER)(
    withFields<MembersResponse>(LIST, ({members}) => ({members: members.map((one) => ({...one, isLearner: false}))})),
  ),

  'response-differs': rowsOf(KEYS, {needs: 'binary'})(withFields(READ, {more: true})),
  'events-differ': rowsOf(WATCHES, {needs: 'binary'})(
    at(ALL, 6, (response) => [{...response, events: response.events.map((one) => ({...one, type: 'delete'}))}]),
  ),
  ...because('it has the evidence of the two rules above, and yields to the other checks that these changes break', [
    'request-not-rejected',
    'request-wrongly-rejected',
    'response-against-api',
    'events-against-api',
  ]),
  ...because('it has the evidence of `response-differs`, and needs a flag that no story sets', ['answer-against-flag']),
  ...because('it is about the process and the database of a member', ['start-hangs', 'stored-state-differs']),

  'kind-never-succeeds': rowsOf(TRANSACTIONS, {except: {cases: SAYS_ITSELF, 'served clients': SAYS_ITSELF}})(
    failing(TXN, rpcError('Internal', 'broken')),
  ),
  'rejected-without-reason': rowsOf(KEYS, {except: {'steady clients': BY_PROGRESS, 'listed requests': BY_PROGRESS}})(
    failing(READ, ERR_REQUEST_TOO_LARGE),
  ),
  ...because('it is about the progress that the run itself demands at its end', [
    'no-leader',
    'clients-without-progress',
    'v2-client-without-progress',
    'member-without-progress',
    'progress-too-late',
    'members-not-idle',
    'no-proxy-fallback',
  ]),
  ...because("it is about the user's own code", [
    'case-failed',
    'case-mistake',
    'case-needs-simulation',
    'user-program-failed',
    'test-failed',
    'test-not-run',
    'program-without-requests',
    'program-without-faults',
    'user-reported-failure',
  ]),
  ...because('it is about etcdsim, or about a record', [
    'simulator-failed',
    'runs-differ',
    'run-differs-from-record',
    'recorded-failure-not-found',
    'run-checked-in-part',
    'inputs-without-case',
  ]),

  ...because('it is about a history from a file, or about a check that cannot judge', HISTORY_RULES),
  ...because("it is about raft's messages and the state of members", RAFT_RULES),
  ...because('it is about the state that a member has rebuilt', REBUILT_RULES),
  ...because('it is about the store that `etcdctl migrate` has written', MIGRATION_RULES),
  ...because('it is about the end of a process, or about a data race', EXIT_RULES),
  ...because("it is about what etcd's client or a proxy sends", CLIENT_RULES),
  ...because('only the driver calls the packages of the client', CLIENT_PACKAGE_RULES),
  ...because('it is about what a real process does beside answering, or is judged on the wire', PROCESS_RULES),
  ...because('the last test of a run compares its own requests, or it needs the stalls of a binary', AGREEMENT_RULES),
  ...because('it is about what etcdctl or etcdutl does', TOOL_RULES),
  ...because('it is about a limit of the simulation', UNSIMULATED_RULES),
  ...because('it is about what a program sends', PROGRAM_TRAFFIC_RULES),
  ...because('the callers of a plan with TLS make their own connections, without a recorder', TLS_RULES),
  ...because('an audit compares the responses to its own requests, without a recorder', AUDIT_RULES),
  ...because('the operator judges the responses to its own requests, without a recorder', OPERATOR_RULES),
  ...because('`upgrade` judges the responses to its own requests, without a recorder', UPGRADE_RULES),
  ...because('it compares the outcomes of experiments with each other', EXPERIMENT_RULES),
};
