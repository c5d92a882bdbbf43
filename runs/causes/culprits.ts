// runs/causes/culprits.ts: whether a cause is one of the members, of etcd's client, of one of its packages or of a proxy.
// A finding only says through what its caller went. Experiments decide who is at fault, and the name of the cause keeps that.

import type {Diagnosis} from '../../explain/cause/failure.ts';
import type {Blamed} from '../../history/findings/component.ts';
import {isIndependent, isSeenThrough} from '../../history/findings/independent.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {type Severity, worstOf} from '../../history/findings/severities.ts';
import {severityOf} from '../../history/findings/severity.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Group, KeptRun} from './found.ts';
import {isNameOfCure, nameOfCure, nameOfFinding, packageInName, withoutPackage, withPackage} from './names.ts';

type Named = Pick<KeptRun, 'finding' | 'findingName' | 'scenario'>;

/** The name that its finding has in a run without an intermediary. */
export function nameWithoutIntermediary(run: Named): string {
  const blamed = blamedFinding(run);
  return isSeenThrough(blamed) ? nameOfFinding({...blamed, program: undefined}, run.scenario) : run.findingName;
}

/** The name of the cause that the experiments have given this run. */
export function nameOfRun(run: Named, diagnosis: Diagnosis): string {
  const {isOfMember, memberFinding, package: inPackage} = diagnosis;
  const ofMember =
    memberFinding === undefined ? nameWithoutIntermediary(run) : nameOfFinding(memberFinding, run.scenario);
  const own = inPackage === undefined ? run.findingName : withPackage(run.findingName, inPackage);
  return nameOfCure(diagnosis) ?? (isOfMember === true ? ofMember : own);
}

/** The run as it counts under the cause with this name. Its finding stays, because that selects it in the record. */
export const namedFor = (name: string, run: KeptRun): KeptRun =>
  isSeenThrough(run.finding) && !isNameOfCure(name) ? {...run, findingName: name} : run;

/** Its finding, with the program and the package that its name blames. */
export function blamedFinding({finding, findingName}: Named): Identity & Blamed {
  if (!isSeenThrough(finding)) return finding;
  const namesProgram = withoutPackage(findingName).includes(`-${finding.program}`);
  return namesProgram ? {...finding, package: packageInName(findingName)} : {...finding, program: undefined};
}

/** What a record must say in addition, so that commands that take it are about this failure and blame the same part. */
export function blameOf(run: KeptRun): {readonly blamed: RunRecord['blamed']; readonly needsOwnRecord: boolean} {
  const {program, package: inPackage} = blamedFinding(run);
  const blamed = isSeenThrough(run.finding) ? {program, package: inPackage} : undefined;
  return {blamed, needsOwnRecord: blamed !== undefined || run.isAmongOthers === true};
}

/** Other violations of the same failure can be worse than its main finding. They are known only for failures of members. */
function severityOfRun(run: KeptRun): Severity {
  return worstOf([severityOf(blamedFinding(run)), isSeenThrough(run.finding) ? undefined : run.severity]);
}

export const severityOfCause = ({counts}: Pick<Group, 'counts'>): Severity =>
  worstOf(counts.map(({like}) => severityOfRun(like)));

/**
 * What --stop-after counts. The causes of one client or proxy count as one, and so do the members' findings that hide nothing
 * else. A build can have a dozen of those, and they waste no run.
 */
export function countedAs(group: Group): Group | string {
  const findings = group.counts.map(({like}) => blamedFinding(like));
  if (findings.length > 0 && findings.every(({program}) => program !== undefined)) return findings[0]?.program ?? group;
  return findings.length > 0 && findings.every(isIndependent) ? 'independent' : group;
}
