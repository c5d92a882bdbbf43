// library/index.ts: the library of cases, which index.ts exports: `import {defineCase, simulate, sweep} from 'etcdsim'`.
// Its declarations are published. The exported functions therefore use only types of library/api/ and states.ts.

export {InputError} from '../base/input-error.ts';
export type * from '../cluster/setup/states.ts';
export type * from './api/case.ts';
export type * from './api/client.ts';
export type * from './api/cluster.ts';
export type * from './api/duration.ts';
export type * from './api/faults.ts';
export type * from './api/go-process.ts';
export type * from './api/kv.ts';
export type * from './api/member.ts';
export type * from './api/random.ts';
export type * from './api/rpcs.ts';
export {play} from './file/play.ts';
export {defineCase} from './run/define-case.ts';
export {ForeignCall, MemberExited, NeedsSimulation} from './run/errors.ts';
export {EtcdError} from './run/etcd-error.ts';
export {isAtLeast} from './run/is-at-least.ts';
export {CaseFailed, simulate} from './run/simulate-case.ts';
export {sweep} from './run/sweep.ts';
