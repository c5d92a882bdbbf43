// cluster/engines/binary/branches/side-work.ts: code that makes no decision of its own: logging, metrics, assertions, the passing on of
// errors, and what the compiler adds. A test learns nothing by reaching it, or by switching it off.
import {inPackages} from '../../../../base/go-packages.ts';
import type {FlowBlock} from '../../../../sim/linux/executable/go-flow.ts';
import type {Instruction} from '../../../../sim/linux/processors/processor.ts';
import type {EtcdFunction} from './etcd-source.ts';

const ASSERTS = /^runtime\.gopanic$|\.(?:Panic|Fatal)f?$|\/verify\.|^os\.Exit$/;
const OF_COMPILER = /^runtime\.(?:gcWriteBarrier|wbMove|wbZero|morestack|panic[A-Za-z]|goPanic)/;
const isOfObservers = inPackages('logger', 'other logs', 'metrics');
/** etcd's own functions that log or count. */
const OWN_OBSERVERS = /(?:^|\/)v2stats\.|\.(?:[wW]arnOf|log[A-Z]|ReportEvent)\w*$|Metrics?$/;
const observes = (name: string): boolean => isOfObservers(name) || OWN_OBSERVERS.test(name);

/** They only make the texts and values for those. */
const isOfTexts = inPackages('runtime', 'text', 'units');
const ACTS = /^(?:runtime\.(?:newproc|chan|closechan|select|mapassign|mapdelete)|time\.Sleep)/;
const OWN_TEXTS = /\.(?:String|Error|Errorf|StringSlice)$|(?:togRPC|Context)Error$|\.(?:To|to|Wrap)\w*Err(?:or)?$/;
const prepares = (name: string): boolean => (isOfTexts(name) && !ACTS.test(name)) || OWN_TEXTS.test(name);

const isCall = ({kind}: Instruction): boolean => kind === 'call' || kind === 'indirect call';

/** etcd keeps its metrics as interfaces in global variables, and has almost no others there. */
function updatesMetric(code: EtcdFunction, block: readonly Instruction[], call: Instruction): boolean {
  const statement = call.kind === 'indirect call' ? code.statementOf(call) : undefined;
  if (statement === undefined) return false;
  const own = block.filter((one) => one.at < call.at && code.lineBeside(statement, one) === statement.place.line);
  return own.some((one) => one.readsGlobal === true || observes(code.calleeOf(one)));
}

const isOfLogger = (code: EtcdFunction, one: Instruction): boolean =>
  observes(code.calleeOf(one)) || code.framesOf(one).some(({name}) => observes(name));

/** Its result is a field of a line of the log. */
function isForMessage(code: EtcdFunction, block: readonly Instruction[], call: Instruction): boolean {
  const statement = code.statementOf(call);
  if (statement === undefined) return false;
  return block.some((one) => code.lineBeside(statement, one) === statement.place.line && isOfLogger(code, one));
}

/** Deferred calls are made on the line of the return. The calls within them have their own lines. */
const isDeferred = (code: EtcdFunction, call: Instruction): boolean =>
  call.kind === 'indirect call' && code.linesOfDeferred.has(code.framesOf(call).at(-1)?.line ?? 0);

/** For a call without a result. */
export function isSideCall(code: EtcdFunction, block: readonly Instruction[], call: Instruction): boolean {
  const callee = code.calleeOf(call);
  if (ASSERTS.test(callee) || isOfLogger(code, call) || isDeferred(code, call)) return true;
  return updatesMetric(code, block, call) || isForMessage(code, block, call);
}

export interface Body {
  /** The blocks that only this branch leads to. */
  readonly blocks: readonly FlowBlock[];
  /** It runs if a word is not zero, as for `err != nil`. */
  readonly isForNonNil: boolean;
}

export function isSideWork(code: EtcdFunction, {blocks, isForNonNil}: Body): boolean {
  const callees = (blocks[0]?.instructions ?? []).map((one) => code.calleeOf(one));
  if (callees.some((name) => OF_COMPILER.test(name))) return true;
  let [hasObserved, hasAsserted] = [false, false];
  for (const {instructions} of blocks) {
    for (const call of instructions.filter(isCall)) {
      const callee = code.calleeOf(call);
      if (ASSERTS.test(callee)) hasAsserted = true;
      else if (isOfLogger(code, call) || updatesMetric(code, instructions, call)) hasObserved = true;
      else if (!prepares(callee) && !isDeferred(code, call) && !isForMessage(code, instructions, call)) return false;
    }
  }
  return hasAsserted || (blocks.some(({leaves}) => leaves) ? isForNonNil : hasObserved);
}
