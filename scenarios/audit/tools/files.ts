// scenarios/audit/tools/files.ts: the commands that read or write backups and data directories. One that only reads changes no
// file, one that fails leaves nothing half done, and what one reports as done survives a power cut.

import {must} from '../../../base/assert.ts';
import {equalBytes} from '../../../base/byte-string.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {isScratchFile} from '../../../cluster/control/faults/file-roles.ts';
import {DATA_DIR} from '../../../cluster/control/members/member-program.ts';
import {storedKeys} from '../../../cluster/evidence/stored-keys.ts';
import {finding} from '../../../history/findings/finding.ts';
import {PAGE_SIZE_DEFAULT} from '../../../server-core/backend/bolt/format.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import {Untestable} from '../auditor-after-run.ts';
import {diskOf} from '../member-wal.ts';
import {shutDown} from '../shutdown.ts';
import type {Bench, Command, Ended} from './bench.ts';

const BACKUP = '/backups/backup.db';
const COPY = '/data';
const RESTORED = '/restored';
const databaseIn = (folder: string): string => `${folder}/member/snap/db`;
/** A WAL file is preallocated with 64 MB, of which a tool writes only the beginning. */
const COMPARED_BYTES = 4 * 2 ** 20;
const INT64_MAX = 2n ** 63n - 1n;

const SAVE: Command = {program: 'etcdctl', words: ['snapshot', 'save'], args: [BACKUP]};

const contentOf = (disk: SimDisk, path: string): Uint8Array =>
  disk.peek(path, 0, COMPARED_BYTES)?.slice() ?? new Uint8Array(0);
const filesIn = (disk: SimDisk, folder: string): string[] =>
  disk.paths().filter((path) => path.startsWith(`${folder}/`) && !isScratchFile(path));

/** Undefined: the file is missing, or cannot be read. */
function keysIn(disk: SimDisk, path: string): string | undefined {
  const image = disk.image(path);
  return image && storedKeys(image)?.summary;
}

function expectDurable(bench: Bench, {how, tool, line}: Ended, paths: readonly string[]): void {
  const {disk} = bench.machine;
  const path = paths.find((one) => !equalBytes(contentOf(disk, one), disk.durable(one, 0, COMPARED_BYTES)));
  if (how === 'succeeded' && path !== undefined) bench.report(finding('tool-success-not-durable', {tool, line, path}));
}

/** Runs the command, and lets one of its writes or syncs fail, or cuts the power after a write. Returns what has happened. */
function* runWithAccident(bench: Bench, command: Command): Fiber<Ended & {readonly accident: string}> {
  const {machine, random} = bench;
  const {port} = bench.auditor.site;
  const [accident, operation] = random.pick([
    ['a power cut', undefined],
    ['a full disk', 'write'],
    ['a failed fsync', 'sync'],
  ] as const);
  let missing = random.between(1, random.pick([1, 4, 16]));
  let lift = (): void => undefined;
  const stopListening = machine.disk.onWrite(() => {
    if (--missing !== 0) return;
    // The process cannot end within its own call.
    if (operation === undefined) return port.at(port.nowUs(), () => machine.powerOff());
    const fault = machine.disk.inject({kind: 'error', operations: [operation], code: 'ENOSPC'});
    lift = () => fault.lift();
  });
  // Like a member, a tool may panic if its disk fails.
  const ended = yield* bench.awaitEnd(bench.start(command));
  stopListening();
  lift();
  bench.reportHang(ended);
  return {...ended, accident: missing > 0 ? 'an error' : accident};
}

export function* saveBackup(bench: Bench): Fiber<void> {
  const {disk} = bench.machine;
  disk.setPermissions('/backups', 0o700);
  const ended = yield* runWithAccident(bench, SAVE);
  expectDurable(bench, ended, [BACKUP]);
  const isThere = ended.how === 'succeeded' || disk.peek(BACKUP, 0, 0) !== undefined;
  const {tool, line, accident} = ended;
  if (isThere && keysIn(disk, BACKUP) === undefined)
    bench.report(finding('tool-left-half', {tool, line, accident, left: 'a backup that cannot be read'}));
}

function* withBackup(bench: Bench): Fiber<void> {
  bench.machine.disk.setPermissions('/backups', 0o700);
  yield* bench.succeed(SAVE);
  // From here on, no power cut is about this file.
  const {disk} = bench.machine;
  disk.importFile(BACKUP, must(disk.peek(BACKUP), 'it was saved'));
}

export function* readBackup(bench: Bench): Fiber<void> {
  const {disk} = bench.machine;
  yield* withBackup(bench);
  const before = contentOf(disk, BACKUP);
  const {tool, line} = yield* bench.run(
    bench.random.pick<Command>([
      {program: 'etcdutl', words: ['snapshot', 'status'], args: [BACKUP]},
      {program: 'etcdutl', words: ['hashkv'], args: [BACKUP, `--rev=${bench.random.pick([0, 1, 2])}`]},
      restoreWith([]),
    ]),
  );
  if (!equalBytes(before, contentOf(disk, BACKUP)))
    bench.report(finding('tool-changed-input', {tool, line, path: BACKUP}));
}

const restoreWith = (args: readonly string[]): Command => ({
  program: 'etcdutl',
  words: ['snapshot', 'restore'],
  args: [BACKUP, `--data-dir=${RESTORED}`, ...args],
});

const revisionIn = (keys = ''): number => Number(/revision (\d+)/.exec(keys)?.[1]);

export function* restoreBackup(bench: Bench): Fiber<void> {
  const {machine, random} = bench;
  const {disk} = machine;
  yield* withBackup(bench);
  const bump = random.pick([0n, 0n, 1n, 1_000_000_000n, INT64_MAX, 2n * INT64_MAX]);
  const command = restoreWith([
    ...(bump === 0n ? [] : [`--bump-revision=${bump}`, '--mark-compacted']),
    ...(bench.oneIn(3) ? [`--wal-dir=${RESTORED}/wal`] : []),
    ...(bench.oneIn(3) ? ['--skip-hash-check'] : []),
  ]);
  const ended = bench.oneIn(2)
    ? yield* runWithAccident(bench, command)
    : {...(yield* bench.run(command)), accident: 'an error'};
  const {how, tool, line, accident} = ended;
  const files = filesIn(disk, RESTORED);
  expectDurable(bench, ended, files);
  // After a power cut, the operator knows that it has not ended.
  if (how === 'failed' && accident !== 'a power cut' && files.includes(databaseIn(RESTORED)))
    bench.report(finding('tool-left-half', {tool, line, accident, left: 'a data directory with a database'}));
  if (how !== 'succeeded') return;
  const [saved, restored] = [keysIn(disk, BACKUP), keysIn(disk, databaseIn(RESTORED))];
  const isRight = bump === 0n ? restored === saved : revisionIn(restored) === revisionIn(saved) + Number(bump);
  const got = restored === undefined ? 'a database that cannot be read' : `the keys ${restored}`;
  const expected = bump === 0n ? `${saved}` : `${saved}, and ${bump} more revisions`;
  // No revision can be that high.
  if (bump >= INT64_MAX) bench.report(finding('tool-answer-wrong', {tool, line, got, expected: 'an error'}));
  else if (!isRight) bench.report(finding('tool-answer-wrong', {tool, line, got, expected}));
}

/** bbolt panics at a damaged page, which is as good as an error here. */
export function* restoreDamagedBackup(bench: Bench): Fiber<void> {
  const {machine, random} = bench;
  yield* withBackup(bench);
  const bytes = must(machine.disk.peek(BACKUP), 'it was saved').slice();
  // The header and the first elements of a page say where everything else is.
  const at = random.below(Math.floor(bytes.length / PAGE_SIZE_DEFAULT)) * PAGE_SIZE_DEFAULT + random.below(32);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
  machine.disk.importFile(BACKUP, bytes);
  const skipsCheck = !bench.oneIn(4);
  const ended = yield* bench.awaitEnd(bench.start(restoreWith(skipsCheck ? ['--skip-hash-check'] : [])));
  const {how, tool} = ended;
  const line = `${ended.line}, with a changed bit at the offset ${at}`;
  bench.reportHang({...ended, line});
  if (how === 'succeeded' && !skipsCheck)
    bench.report(finding('tool-answer-wrong', {tool, line, got: 'success', expected: 'an error'}));
}

export function* defragmentCopy(bench: Bench): Fiber<void> {
  const {auditor, member, machine} = bench;
  const {disk} = machine;
  yield* shutDown(auditor, 'the test of a tool');
  const path = databaseIn(COPY);
  disk.importFile(path, must(diskOf(auditor, member).image(databaseIn(DATA_DIR)), 'a member has a database'));
  const before = keysIn(disk, path);
  if (before === undefined) throw new Untestable('the database cannot be read');
  const {tool, line, accident} = yield* runWithAccident(bench, {
    program: 'etcdutl',
    words: ['defrag'],
    args: [`--data-dir=${COPY}`],
  });
  // The old file is as good as the new one, so the rename need not be durable.
  machine.powerOff();
  if (keysIn(disk, path) !== before)
    bench.report(finding('tool-left-half', {tool, line, accident, left: 'a database with other keys'}));
}
