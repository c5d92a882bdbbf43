// cli/known-bugs/accept-report.ts: `etcdsim known-bugs accept FOLDER`: the lines that accept all causes of a campaign. They
// come from what the campaign has stored, so no run is made, and no binary is needed.

import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {rankOfSeverity} from '../../history/findings/severities.ts';
import {blamedFinding, severityOfCause} from '../../runs/causes/culprits.ts';
import {type Found, type Group, readFound} from '../../runs/causes/found.ts';
import {printedNameOf} from '../../runs/causes/names.ts';
import {titleOf} from '../../runs/causes/titles.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {RESULTS_FILE, readLines} from '../../runs/output/result-line.ts';
import {acceptedLines} from '../../runs/results/accepted-failures.ts';
import {isWithheld, WITHHELD} from '../../runs/secrecy/withhold.ts';

function linesOfCause(group: Group): string[] {
  const open = group.counts.map(({like}) => like).filter(({isAccepted}) => !isAccepted);
  const [first] = open;
  if (first === undefined || group.name === WITHHELD) return [];
  const title = titleOf(blamedFinding(first), first.scenario, group.explanation?.title);
  // The name of a bug does not accept a run that has a second one.
  const names = [group.name, ...open.filter(({hasOther}) => hasOther === true).map(({findingName}) => findingName)];
  return names.map((name) => `${printedNameOf(name)}  # ${severityOfCause(group)}: ${printable(title)}`);
}

const namesIn = ({causes, waiting}: Found): string[] =>
  [...causes, ...waiting]
    .toSorted((a, b) => rankOfSeverity(severityOfCause(a)) - rankOfSeverity(severityOfCause(b)))
    .flatMap(linesOfCause);

async function hashesIn(folder: string): Promise<string[]> {
  const hashes: string[] = [];
  for await (const {line} of readLines(join(folder, RESULTS_FILE))) {
    if (line?.verdict !== 'violation' || isWithheld(line)) continue;
    const findings = (line.findings ?? []).map((one) => ({...one, kind: 'violation'}) as const);
    hashes.push(...acceptedLines({findings, releases: [...(line.releases ?? [])]}));
  }
  return hashes;
}

/** The worst causes come first. Throws InputError. */
export async function linesForReport(folder: string, hash: boolean): Promise<string[]> {
  const found = readFound(folder);
  if (found === undefined)
    throw new InputError(`${folder}: has no causes.json; give the output folder of a campaign, or the record of a run`);
  const {plant} = readManifest(folder)?.spec ?? {};
  if (plant !== undefined)
    throw new InputError(`${folder}: this campaign has the deliberate defect ${plant}, which is never accepted`);
  const lines = hash ? await hashesIn(folder) : namesIn(found);
  const secrets = [...found.causes, ...found.waiting].filter((group) => severityOfCause(group) === 'security');
  const withheld = secrets.filter(({counts}) => counts.some(({like}) => isWithheld(like.finding)));
  if (!hash && withheld.length < secrets.length)
    console.error(
      'warning: these lines name a possible vulnerability. For a public repository, use --hash with ETCDSIM_SECRET.',
    );
  if (withheld.some(({name}) => hash || name === WITHHELD))
    console.error('warning: a withheld cause gets no line. If its job has ETCDSIM_SECRET, accept it by its name.');
  else if (lines.length === 0) console.error(`${folder} has no failure that is not accepted already.`);
  return lines;
}
