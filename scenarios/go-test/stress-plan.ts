// scenarios/go-test/stress-plan.ts: the plan of a run of one Go test, which has no cluster of ours. The test binary, with its
// arguments and files, is among the overrides of the record, like any program of the user.
import {z} from 'zod';
import {InputError} from '../../base/input-error.ts';

const us = z.int().min(0).max(3_600_000_000);

const delaySchema = z.strictObject({
  /** The function that has the code of the place. */
  function: z.string(),
  /** `mvcc.(*store).Compact#2` for an operation on a lock or a channel, or `file.go:12` for a line. */
  place: z.string(),
  /** Goroutines are counted at the place from this time on. */
  fromUs: us,
  /** The first one that is late, counted from 1, and how many in a row are. */
  hit: z.int().min(1),
  times: z.int().min(1),
  us,
});

const testPlanSchema = z.strictObject({
  /** The name of the test. */
  goTest: z.string(),
  /** Its working directory, and the folder around it whose files it can read. */
  directory: z.string(),
  root: z.string(),
  /** The time of day at which it begins, since 1970. */
  wallUs: z.int().min(0),
  delays: z.array(delaySchema).readonly(),
  /** What each fsync, and each write to a socket, takes in addition. */
  syncUs: us,
  socketUs: us,
});

export type Delay = Readonly<z.infer<typeof delaySchema>>;
export type TestPlan = Readonly<z.infer<typeof testPlanSchema>>;
/** All that is slower than on an idle machine. */
export type Slowness = Pick<TestPlan, 'delays' | 'syncUs' | 'socketUs'>;

export const NOTHING_SLOW: Slowness = {delays: [], syncUs: 0, socketUs: 0};

export const isTestPlan = (plan: object): boolean => 'goTest' in plan;

export const isAtLock = ({place}: Pick<Delay, 'place'>): boolean => /#\d+$/.test(place);

/** `place`: the path of the record. Throws InputError. */
export function readTestPlan(plan: unknown, place: string): TestPlan {
  const {data, error} = testPlanSchema.safeParse(plan);
  if (data !== undefined) return data;
  const [issue] = error.issues;
  throw new InputError(
    `${place}: at plan.${issue?.path.join('.')}: ${issue?.message}; give a record that stress has written`,
  );
}
