// checkers/processes/go-stacks.ts: stacks of running Go programs for findings, in the form in which Go prints them.

import {inPackages, LOGGERS} from '../../base/go-packages.ts';
import type {GoFrame, Goroutine} from '../../base/go-process.ts';
import {plainFunctionName} from '../../history/findings/crash-site.ts';

const STACKS_SHOWN = 8;
const FRAMES_SHOWN = 24;

/** Go's library, and the libraries through which every call, write and line of the log goes. */
const isOfLibrary = inPackages(
  'runtime',
  'system calls',
  'files',
  'network',
  'locks',
  'text',
  'data',
  'units',
  'other logs',
  ...LOGGERS,
);
/** A goroutine that waits in one of these is not idle: another one holds what it needs. */
const CONTENDED = /^(?:runtime\.chansend|sync\.\(\*(?:RW)?Mutex\)\.R?Lock|sync\.\(\*WaitGroup\)\.Wait)/;

/** The innermost frame that is not one of a library. */
export const ownFrameOf = (stack: readonly GoFrame[]): GoFrame | undefined =>
  stack.find(({name}) => !isOfLibrary(name)) ?? stack.at(-1);

/** The function of that frame. Causes are named after it. */
export function placeOf(stack: readonly GoFrame[]): string {
  const frame = ownFrameOf(stack);
  return frame === undefined ? 'an unknown function' : plainFunctionName(frame.name);
}

/** The collector starts its workers when it first runs. The driver's own goroutines are ours, and no part of etcd. */
export function isOfEtcd({createdBy: {name}, stack}: Goroutine): boolean {
  // A timer or a context starts a goroutine for whoever has asked for it.
  const owner = /^(?:time|context)\./.test(name) ? (stack().at(-1)?.name ?? name) : name;
  return !/^(?:runtime|main)\./.test(owner);
}

const frameText = ({name, file, line}: GoFrame): string => `${name}(...)\n\t${file}:${line}`;

export const stackText = (stack: readonly GoFrame[]): string => stack.slice(0, FRAMES_SHOWN).map(frameText).join('\n');

function goroutineText({isWaiting, createdBy: {name, file, line}, stack}: Goroutine, count = 1): string {
  const head = `${count} ${count === 1 ? 'goroutine' : 'goroutines'} [${isWaiting ? 'waiting' : 'running'}]:`;
  return [head, stackText(stack()), `created by ${name}\n\t${file}:${line}`].join('\n');
}

/** Equal stacks are shown once, with their number. */
export function goroutinesText(goroutines: readonly Goroutine[]): string {
  const groups = [...Map.groupBy(goroutines, (one) => goroutineText(one)).values()].slice(0, STACKS_SHOWN);
  return groups.flatMap((equal) => (equal[0] === undefined ? [] : goroutineText(equal[0], equal.length))).join('\n\n');
}

/**
 * The goroutines that can explain a hang: those that run, those that wait for another one, and those that `isConcerned`
 * accepts, such as the handlers of the call.
 */
export function stuckGoroutines(
  all: readonly Goroutine[] = [],
  isConcerned: (goroutine: Goroutine) => boolean = () => false,
): Goroutine[] {
  const isContended = (one: Goroutine): boolean => one.stack().some(({name}) => CONTENDED.test(name));
  // The goroutine that waits for signals is always in a system call.
  const isBusy = (one: Goroutine): boolean => !one.isWaiting && !one.createdBy.name.startsWith('signal.');
  return [...new Set([isConcerned, isBusy, isContended].flatMap((fits) => all.filter(fits)))];
}

/** gRPC's generated code has a function such as `_KV_Range_Handler` on the stack of each call. `rpc`: such as `KV/Range`. */
export const handles =
  (rpc: string) =>
  (goroutine: Goroutine): boolean =>
    goroutine.stack().some(({name}) => name.includes(`._${rpc.replace('/', '_')}_Handler`));
