// scenarios/plan/overrides.ts: changes to a drawn plan by place, as `--set traffic.clientCount=4` gives them.

import {InputError} from '../../base/input-error.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import type {Plan} from './plan.ts';
import {parsePlan, parseRecordedPlan} from './plan.ts';

/** Reads `path=value`; a value that is not JSON is a string. */
export function parseOverride(text: string): PlanOverride {
  const equals = text.indexOf('=');
  if (equals <= 0) throw new InputError(`--set ${text}: write it as path=value, as in --set traffic.clientCount=4`);
  const [path, raw] = [text.slice(0, equals), text.slice(equals + 1)];
  try {
    return {path, value: JSON.parse(raw) as unknown};
  } catch {
    return {path, value: raw};
  }
}

/**
 * Returns the plan with the overrides. Throws an InputError with all mistakes: unknown names, and values that do not fit. `adapt` changes the
 * result before it is checked for limits, and `prepare` before it is read.
 */
export function applyOverrides(
  plan: Plan,
  overrides: readonly PlanOverride[],
  adapt: (changed: Plan) => Plan = (changed) => changed,
  prepare: (changed: unknown) => unknown = (changed) => changed,
): Plan {
  if (overrides.length === 0) return plan;
  const copy: Json = structuredClone(plan);
  // The steps of a history are the first ones of a plan.
  if (overrides.some(({path}) => path === 'steps')) copy['history'] = 'fresh';
  for (const {path, value} of overrides) {
    // Flags are strings, and what `--set` reads as JSON may be a number.
    const isFlag = path.startsWith(FLAGS) && (typeof value === 'number' || typeof value === 'boolean');
    setAt(copy, path, isFlag ? String(value) : value);
  }
  return parsePlan(adapt(parseRecordedPlan(prepare(copy), '--set')), '--set');
}

type Json = Record<string, unknown>;

/** Names of flags contain dots (`3.6:max-learners`), so the rest of the path is one name there. */
const FLAGS = 'cluster.flags.';

const namesIn = (path: string): string[] =>
  path.startsWith(FLAGS) ? ['cluster', 'flags', path.slice(FLAGS.length)] : path.split('.');

/** Puts the value there. Objects on the way are made: parsePlan() reports names that the schema does not have. */
function setAt(root: Json, path: string, value: unknown): void {
  const names = namesIn(path);
  const last = names.pop() ?? '';
  let at = root;
  for (const name of names) {
    const next = Object.hasOwn(at, name) ? at[name] : {};
    if (typeof next !== 'object' || next === null) {
      throw new InputError(`--set ${path}: ${name} is ${JSON.stringify(next)} and has no settings of its own`);
    }
    put(at, name, next, path);
    at = next as Json;
  }
  put(at, last, value, path);
}

function put(at: Json, name: string, value: unknown, path: string): void {
  if (Array.isArray(at) && !(/^\d+$/.test(name) && Number(name) <= at.length)) {
    const last = at.length === 0 ? '' : `0 to ${at.length - 1} exist, `;
    throw new InputError(`--set ${path}: '${name}' is no place in a list; ${last}${at.length} adds an entry`);
  }
  // An assignment to `__proto__` would not make a property.
  Object.defineProperty(at, name, {value, enumerable: true, configurable: true, writable: true});
}
