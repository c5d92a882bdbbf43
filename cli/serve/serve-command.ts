// cli/serve/serve-command.ts: `etcdsim serve`: a cluster for real clients, until Ctrl-C or the end of the user's command; then its verdict.
import {setFlagsFromString} from 'node:v8';
import {onEndSignals} from '../../base/host/end-signals.ts';
import {inputErrorIn} from '../../base/host/host-lack.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {ServedRun} from '../../commands/serve/api.ts';
import {Control} from '../../commands/serve/control/control.ts';
import type {HttpApi} from '../../commands/serve/control/http-api.ts';
import {openHttpApi} from '../../commands/serve/control/http-api.ts';
import {readCommands} from '../../commands/serve/control/terminal.ts';
import {runUserCommand} from '../../commands/serve/control/user-command.ts';
import type {ServedCluster} from '../../commands/serve/session/served-cluster.ts';
import {startServing} from '../../commands/serve/session/served-cluster.ts';
import type {Case} from '../../library/api/case.ts';
import {pauseBusy} from '../output/busy.ts';
import type {ServeGiven, ServeSetup} from './serve-options.ts';
import {setupOf, withOptionNames} from './serve-options.ts';
import type {Ending} from './serve-output.ts';
import {aboutEtcd, exitCodeOfEnding, ServeOutput} from './serve-output.ts';

/** Returns the exit code. */
export async function serveCommand(given: ServeGiven): Promise<number> {
  // The engine would let the garbage of a busy cluster grow to four times what is in use.
  setFlagsFromString('--heap-growing-percent=60');
  const setup = await setupOf(given);
  const output = new ServeOutput(given.json === true, given.command !== undefined);
  const session = new Session(setup, output, given.check !== false);
  // First, so that a port in use leaves no record.
  const api = await openHttpApi(() => session.control, setup.apiPort);
  try {
    const cluster = await startServing(setup.options).catch(withOptionNames);
    const ending = {...(await session.run(cluster, api, given.command)), failOnWarning: given.failOnWarning};
    output.result(ending);
    return exitCodeOfEnding(ending);
  } finally {
    api.close();
  }
}

/** Ends a cluster that was only served. */
async function uncheckedRun(cluster: ServedCluster): Promise<ServedRun> {
  const {port, time} = cluster;
  const [digest, virtualUs] = [port.sim.digest(), port.nowUs()];
  await cluster.discard();
  const mistake = inputErrorIn(time.ownFailure);
  if (mistake !== undefined) throw mistake;
  const verdict = time.ownFailure === undefined ? 'unknown' : 'error';
  const nothing = {
    findings: [],
    warnings: [],
    leftOut: [],
    operationCount: 0,
    requestCount: 0,
    record: undefined,
    journal: undefined,
    notes: [],
  };
  return {verdict, digest, virtualUs, slippedUs: time.slippedUs, ...nothing};
}

class Session {
  /** Undefined until the cluster is ready. */
  control: Control | undefined;
  private readonly setup: ServeSetup;
  private readonly output: ServeOutput;
  private readonly isChecked: boolean;
  private readonly parts: {-readonly [Name in Exclude<keyof Ending, 'run'>]?: Ending[Name]} = {};
  /** Ends the run. */
  private quit = (): void => undefined;
  private hasEnded = false;

  constructor(setup: ServeSetup, output: ServeOutput, isChecked: boolean) {
    this.isChecked = isChecked;
    this.setup = setup;
    this.output = output;
  }

  async run(cluster: ServedCluster, api: HttpApi, command: readonly string[] | undefined): Promise<Ending> {
    const {setup, output, isChecked} = this;
    if (!isChecked) cluster.stopRecording();
    const say = (line: string): void => output.event(cluster.port.nowUs(), line);
    const control = new Control(cluster, setup.seed, {say, quit: () => this.quit()});
    this.control = control;
    const resumeBusy = pauseBusy();
    const stopEvents = cluster.onEvent((event) => {
      output.served(event);
      if (event.kind === 'failure') this.quit();
    });
    try {
      if (setup.chaos !== undefined) await control.beginChaos(setup.chaos);
      // Signals are handled from here on: a script may send one as soon as it reads that the cluster is ready.
      const ended = command === undefined ? this.untilQuit(control, say) : undefined;
      output.ready(
        {...control.status(), api: api.url, seed: setup.seed, journal: isChecked ? cluster.journal : undefined},
        [...setup.notes, ...cluster.notes],
        setup.chaos,
      );
      if (setup.case !== undefined) void this.runCase(setup.case, control, say);
      const variables = {ETCDCTL_ENDPOINTS: cluster.endpoints.join(), ETCDSIM_API: api.url};
      await (ended ?? this.around(cluster, command ?? [], variables));
    } catch (error) {
      this.end(stopEvents);
      // A command that cannot be started has left nothing to check.
      await (error instanceof InputError || !isChecked ? cluster.discard() : cluster.close());
      throw error;
    }
    const {chaos} = control;
    const ofChaos = chaos && {
      scenario: chaos.plan.scenario,
      seed: chaos.plan.seed,
      faultCount: chaos.faultCount,
      steps: chaos.steps,
    };
    resumeBusy();
    this.end(stopEvents);
    this.parts.reported = cluster.reportedFailure;
    if (!isChecked) return {...this.parts, chaos: ofChaos, isChecked, run: await uncheckedRun(cluster)};
    output.line('Checking the run…');
    return {...this.parts, chaos: ofChaos, run: aboutEtcd(await cluster.close())};
  }

  private end(stopEvents: () => void): void {
    this.hasEnded = true;
    stopEvents();
    this.control?.close();
  }

  private async untilQuit(control: Control, say: (line: string) => void): Promise<void> {
    const stopReading = readCommands(async (line) => {
      try {
        const result = await control.execute(line);
        if (!this.hasEnded) (result.includes('\n') ? this.output.line : say)(result);
      } catch (error) {
        if (this.hasEnded) return;
        const message = `${printable(line.trim().replace(/^login\s.*/, 'login'))}: ${(error as Error).message}`;
        console.error(`etcdsim: ${message}`);
        // A script whose fault was never caused must not pass.
        if (process.stdin.isTTY !== true) this.parts[error instanceof InputError ? 'mistake' : 'undone'] ??= message;
      }
    });
    let stopSignals = (): void => undefined;
    await new Promise<void>((done) => {
      // Not at once: the command `quit` gets its response.
      this.quit = () => void setImmediate(done);
      stopSignals = onEndSignals(() => done());
    });
    stopSignals();
    stopReading();
  }

  private async around(
    cluster: ServedCluster,
    words: readonly string[],
    variables: Readonly<Record<string, string>>,
  ): Promise<void> {
    const running = runUserCommand(words, variables, this.output.isJson ? 2 : 1);
    cluster.command = running;
    this.quit = running.terminate;
    const {exitCode, signal, output} = await running.ended;
    this.parts.command = {words, exitCode, signal};
    // After a failure of etcdsim, the cluster takes no more inputs.
    if (cluster.time.ownFailure !== undefined) return;
    const end = exitCode === null ? {signal: signal ?? ''} : {exitCode};
    cluster.driver.perform({do: 'end-program', program: {command: [...words], ...end, output}});
  }

  private async runCase({title, run}: Case, control: Control, say: (line: string) => void): Promise<void> {
    this.parts.case = {title, state: 'running'};
    try {
      await run(control.context);
      if (this.hasEnded) return;
      this.parts.case = {title, state: 'done'};
      say('the case has ended');
    } catch (error) {
      if (this.hasEnded) return;
      const failure = error instanceof Error ? error.message : String(error);
      this.parts.case = {title, state: 'failed', failure};
      if (error instanceof InputError) this.parts.mistake ??= `--case: ${failure}`;
      say(`the case failed: ${failure}`);
    }
  }
}
