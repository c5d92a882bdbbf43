// sim/linux/process-inspection.ts: the Inspection of a supervised process.
import {readFileSync} from 'node:fs';
import {hostOf} from '../../base/address.ts';
import {must} from '../../base/assert.ts';
import type {Goroutine, Opened} from '../../base/go-process.ts';
import type {Inspection} from '../inspection.ts';
import type {Descriptor} from './descriptors/descriptor.ts';
import {OnDisk} from './descriptors/files.ts';
import {Socket} from './descriptors/socket.ts';
import {framesOf, tableOf} from './executable/go-table.ts';
import {readGoroutines} from './go-runtime/go-goroutines.ts';
import {GoHeap} from './go-runtime/go-heap.ts';
import type {Supervision} from './supervision.ts';
import type {Thread} from './tracing/thread.ts';

type Opening = Pick<Opened, 'atUs' | 'stack'>;

export class ProcessInspection implements Inspection {
  notesStacks = false;
  private readonly process: Supervision;
  private readonly openings = new WeakMap<Descriptor, Opening>();
  private goHeap: GoHeap | undefined;

  constructor(process: Supervision) {
    this.process = process;
  }

  get heap(): GoHeap | undefined {
    const table = tableOf(this.process.spec.path);
    this.goHeap ??= table && new GoHeap(this.process.tracee, table);
    return this.goHeap;
  }

  goroutines(): readonly Goroutine[] | undefined {
    const table = tableOf(this.process.spec.path);
    return table && readGoroutines(this.process, table);
  }

  /** The thread is in the call that opens it. */
  opens(descriptor: Descriptor, thread: Thread): void {
    const {machine, spec} = this.process;
    const stack = this.notesStacks ? framesOf(spec.path, thread.stack()) : [];
    this.openings.set(descriptor, {atUs: machine.kernel.nowUs, stack});
  }

  opened(): Opened[] {
    const {descriptors, machine} = this.process;
    return descriptors.flatMap((descriptor): Opened[] => {
      const opening = descriptor && this.openings.get(descriptor);
      if (opening === undefined) return [];
      if (descriptor instanceof OnDisk) {
        const path = machine.disk.pathOf(descriptor.node);
        return [{kind: 'file', name: path ?? descriptor.path, isOrphan: path === undefined, ...opening}];
      }
      const connection = descriptor instanceof Socket ? descriptor.connection : undefined;
      if (connection === undefined) return [];
      const isOrphan = connection.ending !== undefined;
      return [{kind: 'connection', name: hostOf(connection.remoteAddress), isOrphan, ...opening}];
    });
  }

  dataBytes(): number {
    const status = readFileSync(`/proc/${this.process.tracee.pid}/status`, 'latin1');
    return 1024 * Number(must(/^VmData:\s*(\d+)/m.exec(status), 'a process that runs has data')[1]);
  }
}
