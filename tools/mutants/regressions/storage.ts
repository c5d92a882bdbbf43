// tools/mutants/regressions/storage.ts: undone fixes of keys, leases, the database and its snapshots.
import type {Mutant} from '../mutant.ts';
import {END_MEMBER} from '../mutant.ts';

export const STORAGE_REGRESSIONS: readonly Mutant[] = [
  {
    name: 'empty-entry-keeps-index',
    file: 'server/apply-loop.ts',
    before: 'termBegan();\n      if (isNew)',
    after: 'termBegan();\n      if (isNew && entry.index < 0)',
    more: [
      {
        file: 'server/apply-loop.ts',
        before: 'nodeId: NO_MEMBER});\n      if (isNew)',
        after: 'nodeId: NO_MEMBER});\n      if (isNew && entry.index < 0)',
      },
    ],
    rule: 'entries without an effect advance the stored index too, so that no snapshot is ahead of the database',
    source: 'etcd 47038593e, #13854',
    scenario: 'chain-snapshots',
  },
  {
    name: 'failed-copy-exits',
    file: 'backend/backend.ts',
    before: 'if (!isDefragError(error)) throw error;',
    after: 'if (!isDefragError(error)) throw error;\n        if (this.isDefragmenting) panic(NIL_POINTER);',
    rule: 'a defragmentation that cannot write its copy returns the error',
    source: 'etcd 0b1b82aff, #9119',
    scenario: 'chain-crashes',
  },
  {
    name: 'unopened-copy-breaks-database',
    file: 'backend/backend.ts',
    before: 'if (error instanceof FailpointError) return error;',
    after: 'this.isBroken = true;\n      if (error instanceof FailpointError) return error;',
    rule: 'the database can be used after a defragmentation could not create its file',
    source: 'etcd 35cab80e1, #18822',
    scenario: 'failpoints',
  },
  {
    name: 'backup-reuses-buffer',
    file: 'server/maintenance-api.ts',
    before: 'const blob = db.subarray(at, at + SNAPSHOT_CHUNK_SIZE);',
    after:
      'db.copyWithin(0, at, at + SNAPSHOT_CHUNK_SIZE);\n      const blob = db.subarray(0, Math.min(SNAPSHOT_CHUNK_SIZE, db.length - at));',
    more: [
      {
        file: 'server/maintenance-api.ts',
        before: 'const db = bytesOf(yield* applier.backend.snapshotFile());',
        after: 'const whole = bytesOf(yield* applier.backend.snapshotFile());\n    const db = Uint8Array.from(whole);',
      },
      {file: 'server/maintenance-api.ts', before: 'sha256(db)', after: 'sha256(whole)'},
    ],
    rule: 'the parts of a backup do not change after they were sent',
    source: 'etcd 51de68dda, #12129',
    scenario: 'disaster-recovery',
  },
  {
    name: 'renewal-blocks-checkpoint',
    file: 'server/server.ts',
    before: 'answerPeers(this.core.peerHttp, leases);',
    after: `answerPeers(this.core.peerHttp, leases);
    const {applier} = this;
    const send = parts.lessor.sendCheckpoints;
    if (send !== undefined) parts.lessor.setCheckpointer(function* (request) {
      if (request.checkpoints[0]?.remainingTtl !== 0) return yield* send(request);
      const {backend} = applier;
      yield* backend.takeLock();
      const failed = yield* send(request);
      yield* backend.unlock();
      return failed;
    });`,
    rule: 'the leader applies entries while a renewal waits for its checkpoint',
    source: 'etcd e20b9d9e1, #10492',
    scenario: 'audit-leases',
  },
  {
    name: 'count-ends-at-limit',
    file: 'mvcc/tree-index.ts',
    before: 'return {found, total};',
    after: 'return {found, total: found.length};',
    rule: 'the count of a range does not depend on its limit',
    source: 'etcd 182aef6e6, #13060',
    scenario: 'audit-keys',
  },
  {
    name: 'snapshot-in-compaction-blocks',
    file: 'server/apply-loop.ts',
    before: 'applier.replace(backend);',
    after: 'applier.replace(backend);\n    if (applier.store.hasCompaction) yield* until(NEVER);',
    rule: 'a member continues after it has received a database with an unfinished compaction',
    source: 'etcd 6e8913b00, #10419',
    scenario: 'chain-overlaps',
  },
  {
    name: 'read-in-defragmentation-exits',
    file: 'backend/backend.ts',
    before: 'while (this.readsHeld) yield',
    after: 'if (this.isDefragmenting) panic(NIL_POINTER);\n    while (this.readsHeld) yield',
    rule: 'reads wait for a defragmentation',
    source: 'etcd 6c40b2b5d, #9446',
    scenario: 'swarm',
  },
  {
    name: 'expiry-tried-once',
    file: 'lease/lessor.ts',
    before: 'queueNowUs + retryUs',
    after: 'queueNowUs + 100_000 * retryUs',
    rule: 'an expired lease is revoked, also if the first proposal for that is lost',
    source: 'etcd dc8a31eaf, #10693',
    scenario: 'chain-losses',
  },
  {
    name: 'logged-put-exits',
    file: 'server/apply-loop.ts',
    before: 'const tookUs = env.clock.monotonicUs() - startedUs;',
    after: `const tookUs = env.clock.monotonicUs() - startedUs;
    const hasValue = (op: RaftRequestBody | {kind: 'none'}): boolean =>
      op.kind === 'txn'
        ? op.request.compare.some(({operand}) => operand?.kind === 'value') || [...op.request.success, ...op.request.failure].some(hasValue)
        : op.kind === 'put';
    const isLogged = tookUs > config.slowApplyUs || (answer.kind === 'error' && !answer.message.includes('compacted'));
    if (isLogged && hasValue(request.body)) endMember('a size cannot be printed');`,
    imports: END_MEMBER,
    rule: 'a member continues after it has logged a slow or failed put',
    source: 'etcd ed04d0d98, #12000',
    scenario: 'slow-disk',
  },
];
