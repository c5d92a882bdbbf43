// library/journal/input-results.ts: what the driver returns for each input of inputs.ts.

import type {Gate} from '../../cluster/clients/outside/gate.ts';
import type {Probe} from '../../cluster/control/end/probe.ts';
import type {UserProcess} from '../../cluster/engines/binary/user-process.ts';
import type {HttpAnswer} from '../../cluster/protocol/etcdctl/commands.ts';
import type {KeepAliveEnd} from '../../server-core/client/lease-keeper.ts';
import type {MemberMessage} from '../../server-core/etcdserverpb/cluster-messages.ts';
import type {WatchResponse} from '../api/kv.ts';
import type {Connection} from '../run/connection.ts';
import type {Inbox} from '../run/inbox.ts';
import type {Watch} from '../run/watch.ts';

/** What each input gives the case. */
export interface Results {
  'open-client': Connection;
  'signal-client': undefined;
  'set-endpoints': Promise<void>;
  call: Promise<object>;
  watch: Watch;
  'cancel-watch': undefined;
  'request-progress': Promise<void>;
  'watch-stream': Inbox<WatchResponse>;
  'open-stream': {readonly id: number; readonly inbox: Inbox<object>};
  'send-on-stream': undefined;
  'cancel-stream': undefined;
  'keep-alive': {readonly id: number; readonly ended: Promise<KeepAliveEnd>};
  'keep-alive-once': Promise<object>;
  'cancel-keep-alive': undefined;
  recipe: Promise<string>;
  /** The number of the traffic. */
  'start-traffic': number;
  'set-traffic': undefined;
  http: Promise<HttpAnswer>;
  /** The name of the leader. */
  'find-leader': Promise<string>;
  'wait-healthy': Promise<void>;
  'wait-serving': Promise<void>;
  'move-leader': Promise<void>;
  downgrade: Promise<void>;
  'wait-downgrade-ready': Promise<void>;
  'list-members': Promise<readonly MemberMessage[]>;
  'change-member': Promise<void>;
  /** The number of the snapshot. */
  'save-snapshot': Promise<number>;
  /** The number of the copy. */
  backup: Promise<number>;
  migrate: Promise<void>;
  'give-address': Promise<void>;
  'load-snapshot': number;
  restore: Promise<void>;
  'add-machine': undefined;
  start: undefined;
  signal: undefined;
  'power-off': undefined;
  'step-clock': undefined;
  'set-discovery': undefined;
  /** The number of the fault. */
  'begin-fault': number;
  'end-fault': undefined;
  'write-file': undefined;
  'damage-value': undefined;
  'remove-file': undefined;
  'set-permissions': undefined;
  /** The number of the copy. */
  'copy-data': number;
  'put-data': undefined;
  'new-lineage': undefined;
  'start-intermediary': undefined;
  'start-program': UserProcess;
  'signal-program': undefined;
  'open-gate': Gate;
  outside: undefined;
  mark: undefined;
  'follow-process': undefined;
  'end-program': undefined;
  probe: Probe;
}
