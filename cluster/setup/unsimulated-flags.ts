// cluster/setup/unsimulated-flags.ts: tells the flags that the model understands from those that only a binary can take.
import {InputError} from '../../base/input-error.ts';
import {gateNamed} from '../../server-core/release/feature-gates.ts';
import {isSimulatedFlag, qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import {configOfFlags} from './start-flags.ts';

type Flags = Readonly<Record<string, string>>;

/** Feature gates are one flag, so it can be in both parts. */
export function splitUnsimulated(release: string, flags: Flags): {readonly simulated: Flags; readonly others: Flags} {
  const simulated: Record<string, string> = {};
  const others: Record<string, string> = {};
  for (const [key, text] of Object.entries(flags)) {
    const name = key.replace(/^.*:/, '');
    const isNew = (part: string): boolean =>
      /^(?!All)\w+=/.test(part) && gateNamed(part.replace(/=.*/, '')) === undefined;
    const parts = name === 'feature-gates' ? text.split(',') : [];
    if (parts.some(isNew)) {
      others[key] = parts.filter(isNew).join();
      if (!parts.every(isNew)) simulated[key] = parts.filter((part) => !isNew(part)).join();
    } else (isSimulatedFlag(release, name, text) ? simulated : others)[key] = text;
  }
  return {simulated, others};
}

/** The two parts as one command line again. */
export function joinFlags(simulated: Flags, others: Flags = {}): Flags {
  const isInBoth = (key: string): boolean => key.endsWith('feature-gates') && key in simulated;
  const joined = Object.entries(others).map(([key, text]) => [key, isInBoth(key) ? `${simulated[key]},${text}` : text]);
  return {...simulated, ...Object.fromEntries(joined)};
}

/** Would a member of the model exit with these flags, as far as it knows them? */
export function isRejectedByModel(release: string, given: Flags): boolean {
  try {
    const {flags = {}, shadowedVariables = []} = configOfFlags(release, given);
    return (
      shadowedVariables.length > 0 || qualifyFlags(release, splitUnsimulated(release, flags).simulated).kind !== 'ok'
    );
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}
