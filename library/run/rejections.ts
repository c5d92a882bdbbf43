// library/run/rejections.ts: rejected promises of a case that nothing handles. Node would exit because of them; here they fail the case.
import {AsyncLocalStorage} from 'node:async_hooks';
import {setImmediate as realImmediate} from 'node:timers';

/** The real one: inside a case, the name becomes a virtual timer. */
const queue = realImmediate;
const scope = new AsyncLocalStorage<(reason: unknown) => void>();
let isInstalled = false;

/** Runs code and reports every rejection in it that nothing handles, also after the code has ended. */
export function withRejections<T>(report: (reason: unknown) => void, run: () => Promise<T>): Promise<T> {
  if (!isInstalled) install();
  isInstalled = true;
  return scope.run(report, run);
}

/** Resolves when Node has reported the rejections until now. */
export const rejectionsReported = (): Promise<void> =>
  new Promise((done) => {
    queue(() => done());
  });

/** Node emits the event in the context of the code that made the promise. Other listeners, as those of vitest, do not get it. */
function install(): void {
  const {emit} = process;
  process.emit = function (this: NodeJS.Process, name: string, ...given: unknown[]): boolean {
    const report = name === 'unhandledRejection' ? scope.getStore() : undefined;
    if (report === undefined) return Reflect.apply(emit, this, [name, ...given]);
    report(given[0]);
    return true;
  } as typeof process.emit;
}
