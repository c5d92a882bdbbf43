// cluster/setup/limits.ts: limits of the numbers in plans and cases. They keep a run inside what memory and random streams can take.

import {z} from 'zod';
import {LIMITS} from '../../base/limits.ts';
import {SECOND_US} from '../../base/time-units.ts';

export const HOUR_US = 3_600 * SECOND_US;
/** The highest time in a plan, in microseconds. */
export const TIME_US_MAX = LIMITS.planTime.value * SECOND_US;
/** A time that is drawn from a random stream, which has 32 bits. */
export const DRAWN_US_MAX = 60 * SECOND_US;
/** The highest number of initial members: etcd's clusters have up to 7, and 9 leaves room for changes. */
export const MEMBERS_MAX: number = LIMITS.members.value;
const ONE_IN_MAX = 1_000_000_000;

/** A whole number; both ends included. */
export const whole = (min: number, max: number) => z.int().min(min).max(max);
/** Odds as "one in N"; 0: never. */
export const oneIn = whole(0, ONE_IN_MAX);
