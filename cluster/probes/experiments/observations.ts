// cluster/probes/experiments/observations.ts: collects what an operator can see during each experiment of a run, beside its responses:
// the log, the output of commands, exits, metrics and stored data.
import {must} from '../../../base/assert.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import type {MoveOf} from './experiment-schema.ts';
import {isOfStack, logEntryOf, withoutDrawn, withoutNumbers} from './log-lines.ts';
import {changesBetween, METRICS_PATH, type Metrics, metricsIn} from './metrics.ts';
import type {Results} from './outcome.ts';
import type {Site} from './reset.ts';
import {storedDataOf} from './stored-data.ts';

/** From what is most likely a cause to what most likely follows from one. */
export const SOURCES = [
  'exit',
  'response',
  'output',
  'stored',
  'log',
  'log field',
  'log format',
  'metric name',
  'gauge',
  'metric',
] as const;
export type Source = (typeof SOURCES)[number];

export interface Observation {
  readonly source: Source;
  /** The name of a move or a member; empty: it belongs to the whole experiment. */
  readonly place: string;
  /** Such as a message, or the name of a metric. */
  readonly subject: string;
  /** As JSON. */
  readonly value: string;
}

/** By their source, place and subject. */
export type Observed = Map<string, Observation>;

export function observe(observed: Observed, source: Source, place: string, subject: string, value: unknown): void {
  observed.set(`${source}\n${place}\n${subject}`, {source, place, subject, value: JSON.stringify(value)});
}

/** Until a member has noticed the streams that a client has cancelled. */
const UNDO_US = 20_000;
/** Fewer lines can have times of one width by chance. */
const FORMAT_LINES_MIN = 30;

/** One for each run. What members log while they start belongs to its first experiment. */
export class Observations {
  /** One for each experiment that has begun. */
  readonly all: Observed[] = [new Map()];
  private readonly timeFormats: string[] = [];
  private readonly hasMetrics: readonly boolean[];
  /** Undefined: no experiment has begun. */
  private before: ReadonlyMap<string, Metrics> | undefined;

  /** `hasMetrics`: for each experiment, whether the metrics of members are read. That costs as much as twenty requests. */
  constructor(hasMetrics: readonly boolean[]) {
    this.hasMetrics = hasMetrics;
  }

  private get current(): Observed {
    return must(this.all.at(-1), 'there is always one');
  }

  logged(line: string): void {
    if (!this.addEntry('', line, withoutNumbers) && !isOfStack(line))
      observe(this.current, 'log', '', withoutNumbers(line), true);
  }

  /** A server begins without data, so the numbers in its log are those of its settings. */
  printed({name, isServer}: MoveOf<'command'>, line: string): void {
    if (this.addEntry(name, line, isServer === true ? withoutDrawn : withoutNumbers) || isOfStack(line)) return;
    const text = (isServer === true ? withoutNumbers : withoutDrawn)(line);
    if (text !== '') observe(this.current, 'output', name, text, true);
  }

  /** The metrics of such a server. */
  served(move: string, page: string): void {
    const {families, counters, gauges} = metricsIn(page);
    for (const [family, help] of families) observe(this.current, 'metric name', move, family, help);
    for (const [series, amount] of [...counters, ...gauges]) observe(this.current, 'metric', move, series, amount);
  }

  exited(member: string, lastWords: string): void {
    observe(this.current, 'exit', member, withoutNumbers(lastWords), true);
  }

  /** After the last move of an experiment. */
  *ended(hands: Site, member: string, results: Results): Fiber<void> {
    const {current, timeFormats} = this;
    const machines = must(hands.port.machines, 'a plan with experiments needs binaries');
    for (const {name} of hands.members.all.filter(({isUp}) => isUp))
      for (const [part, content] of storedDataOf(machines.machine(name).disk, results))
        observe(current, 'stored', name, part, content);
    for (const [name, now] of this.hasMetrics[this.all.length - 1] === true ? yield* this.scrape(hands, member) : []) {
      const before = this.before?.get(name);
      for (const [family, help] of now.families) observe(current, 'metric name', name, family, help);
      for (const kind of ['counters', 'gauges'] as const)
        for (const [series, amount] of changesBetween(before?.[kind] ?? new Map(), now[kind]))
          observe(current, 'metric', name, series, amount);
    }
    if (timeFormats.length >= FORMAT_LINES_MIN)
      observe(current, 'log format', '', 'ts', new Set(timeFormats).size === 1 ? timeFormats[0] : 'of varying width');
  }

  /** The cluster has been emptied, which undoes the last experiment. `member`: it gets the requests of the next one. */
  *emptied(hands: Site, member: string): Fiber<void> {
    const {before, current, all, hasMetrics} = this;
    const [ofLast, ofNext] = before === undefined ? [false, hasMetrics[0]] : hasMetrics.slice(all.length - 1);
    yield* sleepUs(hands.env.clock, UNDO_US);
    this.before = ofLast === true || ofNext === true ? yield* this.scrape(hands, member) : new Map();
    if (before === undefined) return;
    for (const [name, {gauges}] of ofLast === true ? this.before : [])
      for (const [series, amount] of changesBetween(before.get(name)?.gauges ?? gauges, gauges))
        observe(current, 'gauge', name, series, amount);
    this.all.push(new Map());
    this.timeFormats.length = 0;
  }

  /** Only m1 and the member of the requests. */
  private *scrape({requester, members}: Site, member: string): Fiber<Map<string, Metrics>> {
    const all = new Map<string, Metrics>();
    for (const name of members.names.filter((one) => one === 'm1' || one === member)) {
      const end = yield* requester.get(METRICS_PATH, name);
      if (end?.kind === 'http') all.set(name, metricsIn(end.body));
    }
    return all;
  }

  private addEntry(place: string, line: string, mask: (text: string) => string): boolean {
    const entry = logEntryOf(line);
    if (entry === undefined) return false;
    const {current} = this;
    observe(current, 'log', place, entry.message, true);
    for (const [name, value] of entry.fields)
      observe(current, 'log field', place, `${entry.message}\n${name}\n${mask(value)}`, true);
    if (entry.timeFormat !== undefined) this.timeFormats.push(entry.timeFormat);
    return true;
  }
}
