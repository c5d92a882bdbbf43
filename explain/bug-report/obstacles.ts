// explain/bug-report/obstacles.ts: why a failure gets no script and no test. Each reason follows the word "because".

import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {clientOf, virtualEngineOf} from '../../history/engine.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {isRace} from '../../history/findings/data-race.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {SYSTEMS} from '../../history/systems.ts';
import {listed} from '../../reports/format.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {isScriptable} from '../script/fault-actions.ts';
import {faultWords} from '../story/words.ts';
import {ACTIONS_MAX} from './candidates.ts';
import {crashSignOf} from './crash-sign.ts';
import {PROMISES} from './go-client-helpers.ts';
import {tieOf} from './ties.ts';

const TOO_LONG = 'the run has too many requests';

/** What no script has, whatever the failure needs. */
export function obstacleIn(record: RunRecord, {starts}: Transcript, finding: Finding): string | undefined {
  if (finding.check === 'program' && clientOf(virtualEngineOf(record)) !== undefined)
    return 'it is your program that has failed';
  if (isRace(finding)) return 'a data race shows in no response';
  if (finding.system !== undefined) return `it needs ${SYSTEMS[finding.system]}`;
  if (finding.check === 'tools') return 'the finding has the command that fails';
  const isSeen =
    finding.rpc !== undefined ||
    finding.rule === 'events-against-api' ||
    finding.rule === 'shutdown-hangs' ||
    finding.rule in PROMISES ||
    crashSignOf(finding);
  if (checkNamed(finding.check).needs === 'functions' && !isSeen)
    return 'they compare only responses, and this failure needs a look at the process';
  if (record.excerpt !== undefined) return TOO_LONG;
  if (record.releases.some(isV2Only)) return 'a release of the run has only the v2 API';
  if (record.earlier !== undefined || starts.some(({spec}) => spec.forceNewCluster || spec.isOther === true))
    return 'the run restores a cluster, or has a second one';
  const names = [...record.members, ...starts.flatMap(({spec}) => spec.initialCluster.map(({name}) => name))];
  // They become names of variables and files.
  return names.every((name) => /^[a-z][a-z\d]*$/i.test(name))
    ? undefined
    : 'its members have other names than m1, m2 and so on';
}

/** The kinds of faults before the finding that a shell cannot cause. */
export function otherFaultsIn({timeline}: RunRecord, {atUs: foundUs = Number.POSITIVE_INFINITY}: Finding): string[] {
  const kinds = timeline
    .filter(({atUs}) => atUs <= foundUs)
    .flatMap((one) => (one.kind === 'fault' ? [one.fault] : one.kind === 'stop' ? [one.how] : []))
    .filter((kind) => !['kill', 'stop', 'panic'].includes(kind) && !isScriptable(kind));
  return [...new Set(kinds)];
}

export function whyNoScriptFails(record: RunRecord, {calls}: Transcript, finding: Finding): string {
  if (finding.check === 'tls') return 'it needs a certificate or a CRL that changes during the run';
  if (calls.filter(({host}) => host !== 'status').length > ACTIONS_MAX) return TOO_LONG;
  if (virtualEngineOf(record).program === 'binary' && tieOf(finding) === undefined)
    return 'they judge a single response, and none would tell this failure from another';
  const kinds = otherFaultsIn(record, finding);
  return kinds.length === 0
    ? 'its steps do not fail if they follow each other: the failure needs exact timing, or shows only inside a member or in its files'
    : `the failure did not show without the faults of the run that a shell cannot cause (${listed(kinds.map(faultWords))})`;
}
