// cluster/protocol/generator/draw-plan.ts: draws a plan from a seed, operation by operation, and keeps what fast-check needs to
// shrink each one. A plan consists of sections with different workloads (keys, watches, leases, …), so that features
// are combined in many ways.
import * as fc from 'fast-check';
import {assert} from '../../../base/assert.ts';
import {Random} from '../../../base/random.ts';
import {type Features, memberOf} from './arbitraries.ts';
import {countOps, type Op, type SingleOp} from './call-sequence.ts';
import {DEFAULTS, type Setting} from './settings.ts';
import {workloads} from './workloads.ts';

const STRETCH_OPS_MIN = 20;
const STRETCH_OPS_MAX = 90;
/** How often the rare operation of a workload is inserted. */
const SELDOM = {numerator: 1, denominator: 60};
/** How often a member is restarted. It takes seconds of real time. */
const RESTART = {numerator: 1, denominator: 150};

/** An operation with the arbitrary that drew it, which also provides smaller versions. */
export interface DrawnOp {
  readonly op: Op;
  /** Smaller operations of the same kind, the simplest first. */
  smaller(): Iterable<DrawnOp>;
}

/** How often a call, or the first message of a stream, requires a leader. */
const REQUIRE_LEADER = {numerator: 1, denominator: 15};

/** The operation, with some of its requests requiring a leader; the first smaller version is the one without this. */
function requiring(plain: DrawnOp, random: Random): DrawnOp {
  const one = (op: SingleOp): SingleOp =>
    'request' in op && random.chance(REQUIRE_LEADER) ? {...op, requireLeader: true} : op;
  const {op} = plain;
  if (op.op === 'group') {
    const ops = op.ops.map(one);
    return ops.every((each, index) => each === op.ops[index]) ? plain : changed(plain, {...op, ops});
  }
  const required = one(op);
  return required === op ? plain : changed(plain, required);
}

const changed = (plain: DrawnOp, op: Op): DrawnOp => ({
  op,
  *smaller() {
    yield plain;
    for (const next of plain.smaller()) {
      yield next;
      if (next.op.op !== 'group' && 'request' in next.op) yield changed(next, {...next.op, requireLeader: true});
    }
  },
});

/** A source of numbers with fast-check's interface: splitmix32, which can be cloned. */
interface Source {
  clone(): Source;
  next(): number;
  jump(): void;
  getState(): readonly number[];
}

function makeSource(seed: number): Source {
  let state = seed | 0;
  return {
    clone: () => makeSource(state),
    next() {
      state = (state + 0x9e3779b9) | 0;
      let mixed = state ^ (state >>> 16);
      mixed = Math.imul(mixed, 0x21f0aaad);
      mixed ^= mixed >>> 15;
      mixed = Math.imul(mixed, 0x735a2d97);
      return (mixed ^ (mixed >>> 15)) | 0;
    },
    jump() {
      // The state is a counter, so this skips 65,536 numbers.
      state = (state + Math.imul(0x9e3779b9, 0x1_0000)) | 0;
    },
    getState: () => [state],
  };
}

function drawn(arbitrary: fc.Arbitrary<Op>, value: fc.Value<Op>): DrawnOp {
  return {
    op: value.value,
    *smaller() {
      for (const next of arbitrary.shrink(value.value_, value.context)) yield drawn(arbitrary, next);
    },
  };
}

/** An operation that has no smaller version. */
const whole = (op: Op): DrawnOp => ({op, smaller: () => []});

const restartOp = (features: Features): fc.Arbitrary<Op> =>
  fc
    .record({member: memberOf(features), how: fc.constantFrom('stop' as const, 'kill' as const)})
    .map((restart): Op => ({op: 'restart', ...restart}));

/** The plan of a seed: `opCount` operations, with groups counted by their length. */
export function drawPlan(
  seed: number,
  opCount: number,
  ofRelease: Features,
  {workloads: names, once, features: ofSetting}: Setting = DEFAULTS,
): DrawnOp[] {
  const features = {...ofRelease, ...ofSetting};
  const random = Random.fromSeed(seed).stream('compare');
  const source = new fc.Random(makeSource(random.int32()));
  // Later additions use their own streams: everything else that a seed draws stays the same.
  const seldom = random.stream('seldom');
  const leader = random.stream('require leader');
  const seldomSource = new fc.Random(makeSource(seldom.int32()));
  const restarts = random.stream('restart');
  const restartSource = new fc.Random(makeSource(restarts.int32()));
  const restart = restartOp(features);
  const choices = workloads(features, names);
  const weightSum = choices.reduce((sum, {weight}) => sum + weight, 0);
  const plan: DrawnOp[] = [];
  /** All operations, and those that the sections consist of. */
  let [total, count] = [0, 0];
  let next = once;
  const add = (one: DrawnOp): number => {
    const size = countOps([one.op]);
    plan.push(requiring(one, leader));
    total += size;
    return size;
  };
  while (total < opCount) {
    let ticket = random.below(weightSum);
    const workload = choices.find(({weight}) => {
      ticket -= weight;
      return ticket < 0;
    });
    assert(workload !== undefined, 'a ticket below the sum of weights wins', {weightSum});
    const end = count + random.between(STRETCH_OPS_MIN, STRETCH_OPS_MAX);
    while (count < end && total < opCount) {
      if (next !== undefined && total * 100 >= next.atPercent * opCount) {
        add(whole(next.group));
        next = undefined;
      }
      if (restarts.chance(RESTART)) add(drawn(restart, restart.generate(restartSource, undefined)));
      count += add(drawn(workload.arbitrary, workload.arbitrary.generate(source, undefined)));
      if (workload.seldom === undefined || !seldom.chance(SELDOM)) continue;
      add(drawn(workload.seldom, workload.seldom.generate(seldomSource, undefined)));
    }
  }
  return plan;
}

/** Draws from arbitraries, one value after the other. */
export function samplerOf(random: Random): <T>(arbitrary: fc.Arbitrary<T>) => T {
  const source = new fc.Random(makeSource(random.int32()));
  return (arbitrary) => arbitrary.generate(source, undefined).value;
}
