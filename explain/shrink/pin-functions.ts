// explain/shrink/pin-functions.ts: a fault that draws its Go function hits another one with each seed. With the name of
// the function that it hit in the failed run, more seeds fail, and the plan says where to look.
import {matcherOf} from '../../cluster/control/faults/function-fault.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Change} from './plan-changes.ts';

/** `record`: a run of the plan. */
export const withPinnedFunctions =
  ({timeline}: Pick<RunRecord, 'timeline'>): Change =>
  (plan) => {
    const hits = new Set(notesAbout(timeline, 'function-hit'));
    const faults = plan.faults.map((fault) => {
      // The name of a line of the log does not say which function has written it.
      if (fault.kind !== 'function' || fault.name.startsWith('log.')) return fault;
      const matches = matcherOf(fault);
      const hit = [...hits].find(
        ({atUs, about}) =>
          atUs >= fault.atUs &&
          (fault.when !== undefined || atUs <= fault.atUs + fault.durationUs) &&
          about.how === fault.how &&
          about.delayUs === fault.delayUs &&
          matches(about.name),
      );
      if (hit === undefined) return fault;
      hits.delete(hit);
      const {name, hits: afterHits} = hit.about;
      return name === fault.name ? fault : {...fault, name, afterHits, oneIn: 1, pick: 0};
    });
    return faults.every((fault, at) => fault === plan.faults[at]) ? undefined : {...plan, faults};
  };
