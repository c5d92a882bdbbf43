// tools/mutants/regressions/all.ts: fixes of etcd 3.4 to 3.7 that no switch of the ledger models, each undone. The list was written from the history of
// etcd and of its raft library, before any search. `source` has the commit of the fix and its pull request.
import type {Mutant} from '../mutant.ts';
import {CLIENT_REGRESSIONS} from './clients.ts';
import {MEMBER_REGRESSIONS} from './members.ts';
import {RAFT_REGRESSIONS} from './raft.ts';
import {STORAGE_REGRESSIONS} from './storage.ts';

export const REGRESSIONS: readonly Mutant[] = [
  ...RAFT_REGRESSIONS,
  ...STORAGE_REGRESSIONS,
  ...MEMBER_REGRESSIONS,
  ...CLIENT_REGRESSIONS,
];
