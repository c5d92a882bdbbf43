// deployment/rehearsal/walk-on-copies.ts: one upgrade (walk.ts) inside the network namespace, as a result of `--rehearse`.

import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {isPortTaken} from '../../cluster/engines/real/free-ports.ts';
import type {PrivateSite} from '../../cluster/engines/real/private-site.ts';
import {withOwnNames} from '../steps/own-names.ts';
import {failureOf} from '../steps/walk.ts';
import type {Copy, RehearsalFailure, RehearsalJob} from './job.ts';

/** A member that ends like this was ended by the machine. */
const OF_THIS_MACHINE = /SIGKILL|no space left on device|cannot allocate memory|out of memory|too many open files/;

const isOfMachine = (message: string): boolean => OF_THIS_MACHINE.test(message) || isPortTaken(message);

/** The files are in their place already. */
export const inPlace = (copies: readonly Copy[]): MemberData[] => copies.map((copy) => ({...copy, files: new Map()}));

/** Undefined: nothing went wrong. */
export async function walkOnCopies(job: RehearsalJob, site: PrivateSite): Promise<RehearsalFailure | undefined> {
  const data = inPlace(job.copies);
  let section = 0;
  const afterSection = async (): Promise<void> => void section++;
  try {
    const failure = await failureOf({...job.walk, data}, {etcd: job.binaries, site, afterSection});
    if (failure === undefined) return undefined;
    const {member, exit, isUndecided, message: said} = withOwnNames(failure, data);
    const message = exit === undefined ? said : `${member} on ${exit.release} exits with "${exit.message}"`;
    const facts = {section, ...(exit && {exit})};
    if (section === 0) return {message: `before the upgrade, ${message}`, ...facts, isUndecided: true};
    return {message, ...facts, ...((isUndecided || isOfMachine(message)) && {isUndecided: true})};
  } catch (error) {
    if (!(error instanceof Error && isOfMachine(error.message))) throw error;
    return {message: error.message, section, isUndecided: true};
  }
}
