// history/program-profile.ts: what the user's program has done in a run, for the scenarios that spread faults over it.
import {SECOND_US} from '../base/time-units.ts';
import type {ProgramProfile} from './go-program.ts';
import {isReadOnly, type KvStep} from './operation.ts';
import {FIRST_PROGRAM_CLIENT} from './program-log.ts';
import type {RunRecord} from './run-record.ts';

const SAMPLE_COUNT = 40;

/** In order, with the first one, and evenly by their number. */
function sampleOf(times: readonly number[]): number[] {
  const step = Math.ceil(times.length / SAMPLE_COUNT);
  return times.toSorted((a, b) => a - b).filter((_, at) => at % step === 0);
}

const putsWithoutLease = (step: KvStep): boolean =>
  step.kind === 'txn' ? step.success.some(putsWithoutLease) : step.kind === 'put' && step.lease === undefined;

/** `isService`: it has ended only because the run has. */
export function profileOf(record: RunRecord, isService: boolean): ProgramProfile {
  const isOwn = ({client}: {readonly client: number}): boolean => client >= FIRST_PROGRAM_CLIENT;
  const operations = record.operations.filter(isOwn);
  const calls = (record.calls ?? []).filter(isOwn);
  const watchesUs = (record.watches ?? []).filter(isOwn).map(({openedUs}) => openedUs);
  const writesUs = operations.filter(({request}) => !isReadOnly(request)).map(({callUs}) => callUs);
  const ttls = (record.leases ?? []).map(({ttl}) => Math.max(0, Math.round(ttl * SECOND_US)));
  const endUs = isService ? undefined : record.program?.endedUs;
  return {
    ...(endUs === undefined ? {} : {endUs}),
    requestsUs: sampleOf([...[...operations, ...calls].map(({callUs}) => callUs), ...watchesUs]),
    writesUs: sampleOf(writesUs),
    watchesUs: sampleOf(watchesUs),
    writeCount: writesUs.length,
    watchCount: watchesUs.length,
    ...(ttls.length === 0 ? {} : {ttlUs: ttls.reduce((a, b) => Math.min(a, b))}),
    mayLock: ttls.length > 0 && operations.some(({request}) => putsWithoutLease(request)),
    unsupported: record.program?.unsupported ?? [],
    logsIn: calls.some(({method}) => method.endsWith('Authenticate')),
  };
}
