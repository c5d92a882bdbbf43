// runs/secrecy/withhold.ts: keeps vulnerabilities out of all that a public job prints, uploads or caches.
//
// A run with a `security` finding is replaced before anything stores it: its line gets the finding `withheld`, and its
// scenario and seed are left out. Its record is encrypted, or dropped if there is no secret. So causes, reports, the
// state and merges never see the finding.
import {failedBy, selectionOf} from '../../history/counted-findings.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {identityOf, signatureOf} from '../../history/findings/same-failure.ts';
import {isNameOfVulnerability, isVulnerability} from '../../history/findings/severity.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {SameSeedResult} from '../baseline/runs/same-seed.ts';
import {nameOfFinding} from '../causes/names.ts';
import {fieldsOfKey, keyOfLine, type ResultLine} from '../output/result-line.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import {type CampaignSpec, type RunKey, withheldKeyOf} from '../spec.ts';
import type {State} from '../state/state.ts';
import {Secret} from './secret.ts';
import {isPublicJob, type Variables} from './visibility.ts';

/** The rule of the finding that stands in. Without a secret, it is also the name of every withheld cause. */
export const WITHHELD = 'withheld';

/** Next to where the record would be. */
export const ENCRYPTED_RECORD_FILE = 'run.json.age';

export const isWithheld = ({rule}: {readonly rule?: string | undefined}): boolean => rule === WITHHELD;

export const vulnerabilityIn = (run: Pick<RunRecord, 'findings' | 'differences'> | undefined): Finding | undefined =>
  [...(run?.findings ?? []), ...(run?.differences ?? [])].find(isVulnerability);

/** The record as if this were its only failure. */
export const aboutOnly = (record: RunRecord, secret: Finding): RunRecord => ({
  ...failedBy(record, selectionOf(secret)),
  findings: [secret],
});

/** For the spec of a campaign. A deliberate defect is no secret. Throws InputError. */
export async function secrecyOf(env: Variables, plant: string | undefined): Promise<CampaignSpec['secrecy']> {
  if (!isPublicJob(env) || plant !== undefined) return undefined;
  const secret = Secret.in(env);
  // A damaged key must not show only at the first vulnerability.
  await secret?.encrypt('');
  return secret === undefined ? {} : {secret: secret.fingerprint};
}

/** Throws InputError if the campaign has one, and this machine lacks it. */
export const secretOf = ({secrecy}: Pick<CampaignSpec, 'secrecy'>): Secret | undefined =>
  secrecy?.secret === undefined ? undefined : Secret.of(secrecy.secret);

/** The fields that say how much was tested. What the run has reached would tell how to cause its failure, and its releases who is exposed. */
const HARMLESS = [
  'verdict',
  'seconds',
  'eventCount',
  'work',
  'executesChange',
  'cost',
] as const satisfies readonly (keyof ResultLine)[];

function harmlessPartOf(line: ResultLine): Omit<ResultLine, 'run'> {
  const {experiments, differential} = line;
  return {
    ...(Object.fromEntries(HARMLESS.map((field) => [field, line[field]])) as Pick<
      ResultLine,
      (typeof HARMLESS)[number]
    >),
    ...(experiments && {experiments: {...experiments, comment: undefined}}),
    ...(differential && {differential: {...differential, comment: undefined}}),
  };
}

/** A public job does not say that a change fixes a vulnerability, because the releases still have it. */
export const publicTwinOf = (twin: SameSeedResult, {secrecy}: Pick<CampaignSpec, 'secrecy'>): SameSeedResult =>
  secrecy === undefined || twin.fixed === undefined
    ? twin
    : {...twin, fixed: twin.fixed.filter((one) => !isVulnerability(one))};

/** What a public job stores in place of this line. Undefined: the line can be stored as it is. `key`: of a run that is none of the campaign's. */
export function withheldLine(
  line: ResultLine,
  spec: CampaignSpec,
  accepted: AcceptedFailures,
  key?: RunKey,
): ResultLine | undefined {
  if (spec.secrecy === undefined) return undefined;
  const found = (line.verdict === 'violation' ? (line.findings ?? []) : []).map(
    (one) => ({...one, kind: 'violation'}) as const,
  );
  const secrets = [...found, ...(line.differences ?? [])].filter(isVulnerability);
  const [first] = secrets;
  if (first === undefined) return undefined;
  const run = keyOfLine(line);
  const {scenario} = run;
  const detail = secretOf(spec)?.aliasOf(nameOfFinding(first, scenario));
  const standIn = identityOf(finding(WITHHELD, {detail}));
  const isAccepted =
    found.length === 0
      ? secrets.every((one) => accepted.hasFinding(one, scenario))
      : accepted.has({scenario, verdict: 'violation', findings: found, releases: line.releases});
  const ages = secrets.map((one) => line.twin?.verdicts?.[signatureOf(one)]);
  const age = ages.includes('new') ? 'new' : ages.every((one) => one === 'old') ? 'old' : undefined;
  const {check, rule, message} = standIn;
  return {
    ...fieldsOfKey(key ?? withheldKeyOf(spec, run)),
    ...harmlessPartOf(line),
    ...{verdict: 'violation', check, rule, message, findings: [standIn]},
    ...(isAccepted && {accepted: true}),
    ...(age !== undefined && {twin: {verdicts: {[signatureOf(standIn)]: age}}}),
  };
}

/**
 * The state as a public job may use it. It can have vulnerabilities from a private job, or from an earlier etcdsim. Without
 * a secret, all withheld causes have one name, so an earlier one must not make a new one look old.
 */
export function publicView(state: State, {secrecy}: Pick<CampaignSpec, 'secrecy'>): State {
  if (secrecy === undefined) return state;
  const ranked = state.causes.filter(({severity, check}) => severity === 'security' && check !== WITHHELD);
  const isShown = (name: string): boolean =>
    name !== WITHHELD && !isNameOfVulnerability(name) && !ranked.some((one) => one.name === name);
  const shown = <T>(byName: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(byName).filter(([name]) => isShown(name)));
  return {
    ...state,
    causes: state.causes.filter(({name}) => isShown(name)),
    nights: state.nights.map((night) => ({...night, causes: shown(night.causes)})),
  };
}
