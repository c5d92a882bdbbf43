// server-core/server-v0/testing/lab.ts: members of etcd 0.4 on the machines of the other lab, which may run newer members on the same files later.
import {etcd0Program} from '../../api/etcd0-program.ts';
import {Lab, three} from '../../server/testing/lab.ts';
import type {Etcd0Config} from '../config.ts';
import {DEFAULT_SETTINGS} from '../registry.ts';
import type {Etcd0Server} from '../server.ts';

export class OldLab extends Lab {
  readonly old = new Map<string, Etcd0Server>();

  constructor(members = three) {
    super(members);
    this.world.onProcessEnd(({name}) => this.old.delete(name));
  }

  startOld(name: string, options: Partial<Etcd0Config> = {}): void {
    const config: Etcd0Config = {
      release: '0.4.9',
      name,
      dataDir: '/etcd',
      clientUrl: `http://${name}:2379`,
      peerUrl: `http://${name}:2380`,
      clientPort: 2379,
      peerPort: 2380,
      peers: name === 'm1' ? [] : ['m1:2380'],
      heartbeatMs: 50,
      electionMs: 200,
      snapshotCount: 10_000,
      joinAttempts: 3,
      cluster: DEFAULT_SETTINGS,
      log: undefined,
      roleChanged: undefined,
      ...options,
    };
    this.world.machine(name).start('etcd', (env) => etcd0Program(env, config, (server) => this.old.set(name, server)));
  }

  /** Three members, one after the other. */
  startThree(options: Partial<Etcd0Config> = {}): void {
    for (const name of ['m1', 'm2', 'm3']) {
      this.startOld(name, options);
      this.pass(2);
    }
  }

  get leader(): string {
    const leaders = [...this.old].filter(([, {member}]) => member?.raft.isLeader);
    return leaders.map(([name]) => name).join(' ');
  }
}
