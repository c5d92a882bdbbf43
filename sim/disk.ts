// sim/disk.ts: a machine's disk, which loses exactly what a power cut would lose.
// Modelled: a volatile and a durable layer per sector, fsync, directory fsync, rename, truncate, preallocate, flock,
// capacity, time, and the faults of disk-faults.ts.
// Not modelled: read-ahead, background write-back (a power cut draws what it would have written), links.
// Guarantee: what an fsync covered survives any kill and any power cut, unless a fault removed it; the disk never
// contains data that was not written; the outcome is a pure function of the disk's random stream and of the operations
// in their order.
import {assert} from '../base/assert.ts';
import {isZero} from '../base/byte-string.ts';
import type {Disk, DiskFile} from '../base/env/disk.ts';
import {DiskFault} from '../base/env/disk.ts';
import type {Trace} from '../base/env/env.ts';
import type {FileData, FileImage} from '../base/env/file-image.ts';
import type {Random} from '../base/random.ts';
import type {FileMirror} from './disk-content.ts';
import {DiskDevice} from './disk-device.ts';
import {durableBytes} from './disk-durable.ts';
import type {DiskFaultRule, DiskPlace, FaultHandle} from './disk-faults.ts';
import type {DiskNode, FileNode, NameCounts} from './disk-names.ts';
import type {DiskOptions} from './disk-options.ts';
import {qualifyDisk} from './disk-options.ts';
import {PAGE_SIZE} from './disk-page.ts';
import type {CutCounts, LostChange, PowerCut} from './disk-power-cut.ts';
import {cutPower} from './disk-power-cut.ts';
import {OpenFile, ProcessDisk} from './disk-view.ts';
import type {Kernel} from './kernel.ts';
import type {Process} from './process.ts';

export type {DiskOptions} from './disk-options.ts';

/** What a disk needs from its world. */
export interface SimDiskParts {
  readonly kernel: Kernel;
  /** The disk's own stream: latencies, outcomes and faults come from it. */
  readonly random: Random;
  readonly trace: Trace;
  /** The machine, for messages. */
  readonly host: string;
  readonly options?: Partial<DiskOptions>;
}

export class SimDisk {
  readonly host: string;
  readonly options: DiskOptions;
  /** For an observer: a power cut has undone these changes. */
  onLoss: ((lost: readonly LostChange[]) => void) | undefined;
  private readonly device: DiskDevice;
  private readonly random: Random;
  private views: ProcessDisk[] = [];

  constructor({kernel, random, trace, host, options = {}}: SimDiskParts) {
    this.host = host;
    this.options = qualifyDisk(options);
    this.random = random.stream('power');
    this.device = new DiskDevice({kernel, random, trace, options: this.options});
  }

  /** The disk as that process sees it. */
  attach(process: Process): Disk {
    const view = new ProcessDisk(this.device, process);
    this.views.push(view);
    return view;
  }

  /**
   * Its locks and open files are released, and its unfinished operations have taken effect or not. Data stays: the page
   * cache.
   */
  processEnded(process: Process): void {
    for (const operation of [...this.device.inFlight]) {
      if (operation.process === process) this.device.abandon(operation);
    }
    for (const view of this.views) {
      if (view.process !== process) continue;
      for (const file of view.openFiles) file.release();
      view.openFiles.clear();
    }
    this.views = this.views.filter((view) => view.process !== process);
  }

  /**
   * Keeps what is durable; the options and random draws decide about the rest. No process may use the disk at that
   * time.
   */
  powerOff(): void {
    const {device, options} = this;
    assert(device.inFlight.length === 0, 'the power fails under a live process: end it first', {host: this.host});
    const cut = this.drawCut();
    const counts: CutCounts = {kept: 0, lost: 0, torn: 0};
    const {losesAtPowerCut: loses} = options;
    const names = device.names.cutPower(cut, options.metadataReordered, loses);
    const lost = [...names.lost];
    for (const {path, node} of device.names.files()) {
      const lostBefore = counts.lost;
      cutPower(node.content, loses === undefined ? cut : {...cut, mode: loses(path) ? 'lost' : 'kept'}, counts);
      if (counts.lost > lostBefore) lost.push({path, change: 'write'});
    }
    device.clearQueue();
    this.tell(cut, counts, names);
    if (lost.length > 0) this.onLoss?.(lost);
  }

  /**
   * Copies an open file to the mirror, and then every change of it: writes, truncations, damage, and what a failed sync
   * drops. Returns a function that ends this. A power cut ends the process, and the next one maps the file again.
   */
  mirror(file: DiskFile, mirror: FileMirror): () => void {
    assert(file instanceof OpenFile, 'a file of another disk');
    return file.mirror(mirror);
  }

  /** What has this name now. It takes no time. */
  nodeAt(path: string): DiskNode | undefined {
    try {
      return this.device.names.lookup(path, 'stat');
    } catch (error) {
      if (error instanceof DiskFault) return undefined;
      throw error;
    }
  }

  nodeOf(file: DiskFile): DiskNode {
    assert(file instanceof OpenFile, 'a file of another disk');
    return file.file;
  }

  /** Does close(2) report an error for it? The file is closed all the same. */
  closeFails(file: DiskFile): boolean {
    assert(file instanceof OpenFile, 'a file of another disk');
    return this.device.closeFails(file.file);
  }

  /** Undefined: it has no name any more. */
  pathOf(node: DiskNode): string | undefined {
    return this.device.names.pathOf(node);
  }

  /** A rule is active from now until it is lifted. */
  inject(rule: DiskFaultRule): FaultHandle {
    return this.device.faults.inject(rule);
  }

  /** A call has succeeded although the disk lost or changed data. */
  get hasLied(): boolean {
    return this.device.faults.hasLied;
  }

  /**
   * Calls `listener` after every write, before the process can sync it. The process must not be ended from inside of the call. Returns a
   * function that ends this.
   */
  onWrite(listener: (place: DiskPlace) => void): () => void {
    const {writeListeners} = this.device;
    writeListeners.add(listener);
    return () => void writeListeners.delete(listener);
  }

  /**
   * Flips bits of one stored byte in this sector (512 bytes) of a file: processes see it immediately, and also after a
   * power cut.
   */
  corrupt(path: string, sector: number): void {
    const {content} = this.file(path);
    const sizeBytes = Math.min(512, content.sizeBytes - sector * 512);
    assert(sizeBytes > 0, 'no such sector to damage', {path, sector});
    const mask = this.random.between(1, 255);
    content.damage(sector * 512 + this.random.below(sizeBytes), (byte) => byte ^ mask);
    this.device.trace.mark('disk: stored data corrupted');
  }

  /**
   * Drops the clean part of the page cache, so that reads see what the medium holds: damage by faults becomes visible.
   */
  dropCaches(): void {
    for (const {node} of this.device.names.files()) node.content.dropCaches();
  }

  /**
   * A file's bytes as processes see them, without faults; undefined if the file does not exist. Takes no virtual time.
   */
  peek(path: string, offset = 0, length = Number.POSITIVE_INFINITY): Uint8Array | undefined {
    const node = this.device.names.lookup(path, 'peek');
    return node?.kind === 'file' ? node.content.read(offset, length) : undefined;
  }

  /** The same; a large file that was imported stays where it is, and only its written pages are copied. */
  image(path: string): FileImage | undefined {
    const node = this.device.names.lookup(path, 'peek');
    return node?.kind === 'file' ? node.content.mapWithoutHoles() : undefined;
  }

  /** Names in a directory that survive a power cut, in code-unit order; none if the directory does not. Takes no virtual time. */
  durableNames(directory: string): string[] {
    const node = this.device.names.durable(directory);
    return node?.kind === 'directory' ? [...node.durableEntries.keys()].sort() : [];
  }

  /** Bytes of a file as a power cut would leave them at least; empty if its name is not durable. Takes no virtual time. `into`: as in DiskFile.read(). */
  durable(path: string, offset: number, length: number, into?: Uint8Array): Uint8Array {
    const node = this.device.names.durable(path);
    return node?.kind === 'file' ? durableBytes(node.content, offset, length, into) : new Uint8Array(0);
  }

  /** All files that have a name, in code-unit order. Takes no virtual time. */
  paths(): string[] {
    return this.device.names.files().map(({path}) => path);
  }

  /** Creates a file that is immediately durable, with its parent directories. Replaces an existing one. */
  importFile(path: string, data: FileData): void {
    const {device} = this;
    const {names} = device;
    names.makeDirectory(path.slice(0, path.lastIndexOf('/')) || '/', ++device.sequence);
    const found = names.lookup(path, 'import');
    assert(found?.kind !== 'directory', 'a directory is in the place of an imported file', {path});
    const node = found ?? device.newFile();
    if (found === undefined) names.create(path, node, 'import', ++device.sequence);
    node.content.truncate(0, ++device.sequence);
    // Most of a WAL segment is preallocated: pages that were never written are zeros.
    node.content.preallocate(data.length, ++device.sequence);
    for (let at = 0; data instanceof Uint8Array && at < data.length; at += PAGE_SIZE) {
      const page = data.subarray(at, at + PAGE_SIZE);
      if (!isZero(page)) node.content.write(at, page, page.length, device.sequence);
    }
    node.content.settle(device.sequence, undefined, device.outcomes);
    if (!(data instanceof Uint8Array)) node.content.fill(data);
    names.commitName(node);
  }

  /** chmod(2) of a directory, which is created if it does not exist. Durable at once. */
  setPermissions(path: string, permissions: number): void {
    const {device} = this;
    const {names} = device;
    names.makeDirectory(path, ++device.sequence);
    const directory = names.directory(path, 'chmod');
    names.commitName(directory);
    directory.permissions = permissions;
  }

  /** Removes a file, or a directory with everything in it, durably and at once. Does nothing if the path does not exist. */
  removePath(path: string): void {
    const {device} = this;
    const {names} = device;
    const parent = path.slice(0, path.lastIndexOf('/')) || '/';
    if (names.lookup(parent, 'remove')?.kind !== 'directory') return;
    names.remove(path, ++device.sequence);
    names.commitDirectory(names.directory(parent, 'remove'));
  }

  /** The run is over, and nothing reads the files any more: the next run may use their memory. */
  discard(): void {
    for (const {node} of this.device.names.files()) node.content.discard();
  }

  /** Bytes that the files take: pages of 4096 bytes that were written or preallocated. */
  get usedBytes(): number {
    return this.device.usedBytes;
  }

  private file(path: string): FileNode {
    const node = this.device.names.lookup(path, 'damage');
    assert(node?.kind === 'file', 'no such file', {path, host: this.host});
    return node;
  }

  private drawCut(): PowerCut {
    const {device, options, random} = this;
    const subset = options.writesReordered ? 4 : 0;
    const mode = random.pickWeighted<PowerCut['mode']>([
      {item: 'lost', weight: 1},
      {item: 'kept', weight: 1},
      {item: 'instant', weight: 4},
      {item: 'subset', weight: subset},
    ]);
    let oldest = device.names.firstSequence || device.sequence;
    for (const {node} of device.names.files()) {
      const {firstSequence} = node.content;
      if (firstSequence > 0) oldest = Math.min(oldest, firstSequence);
    }
    const sequence = random.between(Math.max(0, oldest - 1), device.sequence + 1);
    return {mode, sequence, keptOfEight: random.between(1, 7), sectorsTorn: options.sectorsTorn, random};
  }

  private tell(cut: PowerCut, {kept, lost, torn}: CutCounts, names: NameCounts): void {
    const {trace} = this.device;
    const mode = this.options.losesAtPowerCut === undefined ? cut.mode : 'subset';
    trace.mark(`disk: power cut, ${mode}`);
    if (kept > 0) trace.mark('disk: unsynced write kept');
    if (lost > 0) trace.mark('disk: unsynced write lost');
    if (torn > 0) trace.mark('disk: write torn');
    if (names.kept > 0) trace.mark('disk: unsynced name kept');
    if (names.lostNames > 0) trace.mark('disk: name lost');
    if (names.lostRenames > 0) trace.mark('disk: rename lost');
    if (names.lostRemovals > 0) trace.mark('disk: removal undone');
    if (!trace.enabled) return;
    const {kept: keptNames, lostNames, lostRenames, lostRemovals} = names;
    const lostNamesText = `${lostNames} names, ${lostRenames} renames and ${lostRemovals} removals lost`;
    trace.event(`disk power cut (${mode}): sectors ${kept} kept, ${lost} lost; ${keptNames} kept, ${lostNamesText}`);
  }
}
