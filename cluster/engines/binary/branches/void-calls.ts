// cluster/engines/binary/branches/void-calls.ts: the calls of etcd that have no result, and are made only for their effect.
import type {Instruction, ResultUse} from '../../../../sim/linux/processors/processor.ts';
import type {EtcdFunction, SourcePlace} from './etcd-source.ts';
import {isSideCall} from './side-work.ts';

/** Functions of etcd, raft and bbolt, and Go's `close` and `delete`. */
const CALLEES = /^go\.etcd\.io\/|^runtime\.(?:closechan|mapdelete\w*)$/;

export interface Call {
  readonly place: SourcePlace;
  readonly address: number;
  readonly length: number;
  /** Empty: it is called through an interface or a variable. */
  readonly callee: string;
  readonly use: ResultUse;
}

export function callsIn(code: EtcdFunction): Call[] {
  const isWanted = (one: Instruction): boolean =>
    one.kind === 'indirect call' || (one.kind === 'call' && CALLEES.test(code.calleeOf(one)));
  return code.blocks.flatMap(({instructions}) =>
    instructions.filter(isWanted).flatMap((call) => {
      const place = code.statementOf(call)?.place;
      const use = code.dataFlow.useOfResults(code.code, call);
      if (place === undefined || (use !== 'used' && isSideCall(code, instructions, call))) return [];
      const address = code.function.address + call.at;
      return {place, address, length: call.end - call.at, callee: code.calleeOf(call), use};
    }),
  );
}

/** Where the code after a call does not show it, the other calls of that function decide. */
export function withoutResult(calls: readonly Call[]): Call[] {
  const calleesWith = (use: ResultUse): Set<string> =>
    new Set(calls.flatMap((call) => (call.use === use && call.callee !== '' ? call.callee : [])));
  const [used, unused] = [calleesWith('used'), calleesWith('unused')];
  return calls.filter(({use, callee}) => !used.has(callee) && (use === 'unused' || unused.has(callee)));
}
