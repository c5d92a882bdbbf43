// checkers/processes/panics.ts: which of the panics that a process has recovered from are mistakes.

import type {GoFrame} from '../../base/go-process.ts';
import {SYMBOLS} from '../../history/etcd-symbols.ts';

/** These expect a nil pointer in a value that they print. go: catchPanic in fmt. */
const PRINTS_VALUE = /^fmt\.\(\*pp\)\.handleMethods$|^zapcore\.encode(?:Stringer|Error)$/;
/** The server recovers for its handler, whatever has gone wrong in that. */
const SERVES_REQUEST = /^http2?\.\(\*(?:conn\)\.serve|(?:http2)?serverConn\)\.runHandler)$|_Handler$/;
/** These leave a deep recursion by a panic, and a handler of HTTP ends its connection by one. etcd: pipelineHandler.ServeHTTP. */
const LEAVES_BY_PANIC = /^(?:json|template|parse|yaml|gob|http|httputil)\.|\.ServeHTTP$/;

/** `stack` begins with runtime.gopanic. Outside of a handler, code that calls `panic` has a caller that expects it. */
export function isOnPurpose(stack: readonly GoFrame[]): boolean {
  const caller = stack[1]?.name ?? '';
  if (stack.some(({name}) => PRINTS_VALUE.test(name))) return true;
  if (caller.startsWith('runtime.')) return false;
  return LEAVES_BY_PANIC.test(caller) || !stack.some(({name}) => SERVES_REQUEST.test(name));
}

/** Such a handler can wait for seconds before it looks at its request. etcd: newPeerHandler in etcdhttp. */
export const servesPeer = (stack: readonly GoFrame[]): boolean =>
  stack.some(({name}) => SYMBOLS.peerHandler.pattern.test(name));
