// library/run/program.ts: the user's own code as a process that can be killed, paused and restarted, like a controller next to the cluster.
// Killing is what SIGKILL is to a program: calls under way may still take effect, and no line after them runs.

import type {Signal} from '../../cluster/port.ts';
import type {Context} from '../api/cluster.ts';
import type {Driver} from '../journal/driver.ts';
import {openClient} from './client.ts';
import type {ConnectionOptions} from './connection.ts';
import {type Incarnation, runAs} from './incarnation.ts';

export type ProgramBody = (context: Context) => Promise<void>;

export class Program {
  readonly name: string;
  /** What ended the program, if it failed. */
  failure: unknown;
  private readonly context: Omit<Context, 'client'>;
  private readonly options: ConnectionOptions;
  private readonly driver: Driver;
  private readonly body: ProgramBody;
  private current: Incarnation;

  constructor(
    name: string,
    context: Omit<Context, 'client'>,
    driver: Driver,
    options: ConnectionOptions,
    body: ProgramBody,
  ) {
    this.name = name;
    this.context = context;
    this.driver = driver;
    this.options = options;
    this.body = body;
    this.current = this.start();
  }

  private start(): Incarnation {
    const incarnation: Incarnation = {isKilled: false, held: undefined, clients: []};
    runAs(incarnation, () => {
      const client = openClient(this.driver, this.options);
      this.body({...this.context, client}).catch((error: unknown) => {
        if (!incarnation.isKilled) this.failure ??= error;
      });
    });
    return incarnation;
  }

  private signal(signal: Signal): void {
    for (const client of this.current.clients) this.driver.perform({do: 'signal-client', client, signal});
  }

  /** SIGKILL: no answer reaches the program any more, and its leases expire. */
  kill(): void {
    if (this.current.isKilled) return;
    this.current.isKilled = true;
    this.signal('SIGKILL');
  }

  /** SIGSTOP: answers arrive after resume(). */
  pause(): void {
    if (this.current.held !== undefined) return;
    let resume = (): void => undefined;
    const promise = new Promise<void>((done) => {
      resume = done;
    });
    this.current.held = {promise, resume};
    this.signal('SIGSTOP');
  }

  resume(): void {
    if (this.current.held === undefined) return;
    this.signal('SIGCONT');
    this.current.held.resume();
    this.current.held = undefined;
  }

  /** Kills it and runs its code again from the start. */
  restart(): void {
    this.kill();
    this.current = this.start();
  }
}
