// library/run/names.ts: misspelled names. TypeScript finds them; JavaScript would ignore them.
import {InputError} from '../../base/input-error.ts';
import {nameAdvice} from '../../base/nearest.ts';

/** Throws InputError if an object has another name than these. */
export function checkNames(given: object, names: readonly string[], place: string): void {
  for (const name of Object.keys(given)) checkName(name, names, `${place}: there is no option`);
}

/** Throws InputError if the name is not one of these. */
export function checkName(name: string, names: readonly string[], problem: string): void {
  if (names.includes(name)) return;
  throw new InputError(`${problem} '${name}'${nameAdvice(name, names)}`);
}

/** Throws InputError for a field or a value that a message does not have. `received`: the message after it was encoded and decoded. */
export function checkFields(given: object, received: object, place: string): void {
  checkNames(given, Object.keys(received), place);
  for (const [name, value] of Object.entries(given)) {
    const arrived: unknown = Reflect.get(received, name);
    if (typeof value === 'object' && value !== null) checkFields(value, Object(arrived), `${place}: ${name}`);
    else if (value !== undefined && value !== arrived) {
      throw new InputError(`${place}: ${name}: ${JSON.stringify(value)} is not a value of this field`);
    }
  }
}

/** For an option that takes a member or its name. `named`: the members that the case has. Throws InputError. */
export function nameOfMember(given: unknown, named: readonly string[], place: string): string {
  const name: unknown = typeof given === 'string' ? given : Object(given).name;
  if (given instanceof Promise) throw new InputError(`${place}: this is a promise of a member; add await`);
  if (typeof name !== 'string') throw new InputError(`${place}: takes a member or its name`);
  checkName(name, named, `${place}: there is no member`);
  return name;
}
