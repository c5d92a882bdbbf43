// library/run/endless-code.ts: ends the process if the code of a case runs without end: `while (!done) await null`, or `while (true) {}`. Such
// code blocks its thread, so neither virtual time nor Ctrl-C can reach it. Only another thread can see that. It uses the debugger's protocol
// to find the place.
// Guarantee: code that waits, the work of the simulation and of the supervisor, and time that a debugger or a suspended computer takes, are not
// counted. The limit is in seconds of real time and of processor time.

import inspector from 'node:inspector';
import timers from 'node:timers';
import {threadId, Worker} from 'node:worker_threads';
import {LIMITS} from '../../base/limits.ts';

const LIMIT_MS = LIMITS.caseBusyTime.value * 1_000;
/** The exit code for mistakes in the input; cli/exit-code.ts. */
const EXIT_CODE = 2;
const ADVICE =
  'Virtual time passes only while the code waits for the cluster: write await cluster.eventually(() => done), or await cluster.sleep(…) in the loop';

/** The real one: inside a case, the name becomes a virtual timer. */
const {setInterval: realInterval} = timers;

/** Changes as long as the thread of the cases is not blocked; the number of cases whose code may run; 1 during an event. */
const shared = new Int32Array(new SharedArrayBuffer(12));
const [BEATS, RUNNING, IN_EVENT] = [0, 1, 2];
let isWatched = false;

/** The simulation works, or the event loop does. */
export function beat(): void {
  Atomics.add(shared, BEATS, 1);
}

/** Executes one event of the simulation. No code of a case runs in it, and with real binaries it can take any time. */
export function uncounted(kernel: {step(): unknown}): void {
  Atomics.store(shared, IN_EVENT, 1);
  try {
    kernel.step();
  } finally {
    beat();
    Atomics.store(shared, IN_EVENT, 0);
  }
}

/** Runs the code of a case. The process ends with a message if this thread is blocked for longer than the limit in the meantime. */
export async function endless<T>(code: () => Promise<T>, limitMs = LIMIT_MS): Promise<T> {
  // With a debugger, the user stops the code on purpose.
  if (!isWatched && inspector.url() === undefined) {
    isWatched = true;
    realInterval(beat, limitMs / 20).unref();
    const workerData: Watched = {shared, threadId, limitMs, exitCode: EXIT_CODE, advice: ADVICE};
    new Worker(`(${watch})()`, {eval: true, execArgv: [], workerData}).unref();
  }
  Atomics.add(shared, RUNNING, 1);
  try {
    return await code();
  } finally {
    Atomics.sub(shared, RUNNING, 1);
  }
}

interface Watched {
  readonly shared: Int32Array;
  readonly threadId: number;
  readonly limitMs: number;
  readonly exitCode: number;
  readonly advice: string;
}

/** The program of the other thread. It is passed as text, so it uses nothing of this file. */
function watch(): void {
  const {workerData} = process.getBuiltinModule('node:worker_threads');
  const {Session} = process.getBuiltinModule('node:inspector');
  const {writeSync} = process.getBuiltinModule('node:fs');
  const {shared, threadId, limitMs, exitCode, advice} = workerData as Watched;
  type Params = Readonly<Record<string, unknown>>;
  type Post = (method: string, params?: Params) => void;

  let seen = -1;
  let ticks = 0;
  let since = process.cpuUsage();
  const tickMs = limitMs / 10;
  const timer = setInterval(() => {
    const isInEvent = Atomics.load(shared, 2) === 1;
    const beats = Atomics.load(shared, 0);
    if (isInEvent || beats !== seen || Atomics.load(shared, 1) === 0) {
      [seen, ticks, since] = [beats, 0, process.cpuUsage()];
      return;
    }
    const {user, system} = process.cpuUsage(since);
    if (++ticks < 10 || (user + system) / 1000 < limitMs) return;
    clearInterval(timer);
    // A session alone does not keep this thread alive.
    setInterval(() => undefined, limitMs);
    findPlace();
  }, tickMs);

  function findPlace(): void {
    const main = new Session();
    main.connectToMainThread();
    const postMain: Post = (method, params) => main.post(method, params);
    if (threadId === 0) {
      const handle = debug(postMain, postMain);
      main.on('inspectorNotification', (message) => handle(message as never));
      return;
    }
    // Other threads are reached through the main one.
    main.on('NodeWorker.attachedToWorker', ({params: {sessionId, workerInfo}}) => {
      if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
      let id = 0;
      const post: Post = (method, params = {}) =>
        postMain('NodeWorker.sendMessageToWorker', {sessionId, message: JSON.stringify({id: ++id, method, params})});
      const handle = debug(post, postMain);
      main.on('NodeWorker.receivedMessageFromWorker', ({params}) => {
        if (params.sessionId === sessionId) handle(JSON.parse(params.message));
      });
    });
    postMain('NodeWorker.enable', {waitForDebuggerOnStart: false});
  }

  /** Pauses the blocked thread in the code of the case, then ends the process. */
  function debug(post: Post, postMain: Post) {
    const files = new Map<unknown, string>();
    let steps = 0;
    post('Debugger.enable');
    post('Debugger.pause');
    return ({method, params}: {method?: string; params: never}): void => {
      if (method === 'Debugger.scriptParsed') {
        const {scriptId, url} = params as {scriptId: string; url: string};
        files.set(scriptId, url);
      }
      if (method !== 'Debugger.paused') return;
      const {callFrames} = params as {callFrames: {location: {scriptId: string; lineNumber: number}}[]};
      const places = callFrames.map(({location}) => `${files.get(location.scriptId)}:${location.lineNumber + 1}`);
      const place = places.find((one) => /^(file:|\/|[A-Z]:)/.test(one));
      // Between two microtasks, only Node's own code is on the stack.
      if (place === undefined && steps++ < 1000) return post('Debugger.stepInto');
      writeSync(2, `The code of the case runs without end at ${place?.replace('file://', '')}. ${advice}.\n`);
      // The process cannot end while one of its threads is paused.
      if (threadId !== 0) post('Debugger.disable');
      // Node waits for the end of this session and says so on standard error; the message is written already.
      // The descriptor must be open again: at the exit, the supervisor's FFI flushes it, and deadlocks if that fails.
      const fs = "process.getBuiltinModule('node:fs')";
      const silence = `${fs}.closeSync(2); ${fs}.openSync(process.getBuiltinModule('node:os').devNull, 'w')`;
      postMain('Runtime.evaluate', {expression: `${silence}; process.reallyExit(${exitCode})`});
    };
  }
}
