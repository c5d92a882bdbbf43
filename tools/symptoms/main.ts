// tools/symptoms/main.ts: `npm run tool -- symptoms` adds to scenarios/known-bugs/symptoms.json, and prints each new symptom with its run.
//   without options                                      runs the case of each known bug
//   --seeds 1..500 [--releases A,B] [--scenarios A,B]    runs generated plans without exemptions
// It never removes a symptom. To derive those of a bug again, empty its list first.
import {parseArgs} from 'node:util';
import {hashText} from '../../base/digest.ts';
import {writeText} from '../../base/host/files.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {knownSymptoms, SYMPTOMS_FILE} from '../../explain/cause/symptoms.ts';
import type {BugAct} from '../../history/acts.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {namedCase, runCaseFile} from '../../library/file/run-file.ts';
import {caseOf, knownBug} from '../../runs/shipped-cases.ts';
import {fixableBugsIn, KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {isFixable} from '../../server-core/release/released.ts';
import {runTool} from '../run-tool.ts';
import {Derivation} from './derive.ts';
import {type GeneratedRun, generatedRuns, RUN_OPTIONS} from './generated-runs.ts';

const BUGS: readonly string[] = [...KNOWN_BUGS.keys()].filter(isFixable);

/** On the newest affected patch of each minor, because messages change. */
async function learnFromCase(derivation: Derivation, id: string): Promise<void> {
  const {brokenIn = knownBug(id).releases, seed = 1} = (await namedCase(caseOf(id))).options;
  for (const release of new Map(releasesIn(brokenIn, id).map((one) => [minorOf(one), one])).values())
    await derivation.learnFrom(`${id} --release ${release}`, async (fixes, variation) => {
      const acts: BugAct[] = [];
      const onActs = (all: readonly BugAct[]): void => void acts.push(...all);
      const given = {seed: seed + variation, release, overrides: [], fixes, onActs};
      return {record: await runCaseFile(caseOf(id), given), acts};
    });
}

function learnFromPlan(derivation: Derivation, {plan, seed, name}: GeneratedRun): Promise<void> {
  // Frequent bugs end a run before rare ones can act, so each run lacks another fifth of the bugs.
  const fixed = fixableBugsIn(releasesOf(plan)).filter((id) => hashText(`${id} ${name}`) % 5 === 0);
  return derivation.learnFrom(name, async (fixes, variation) => runPlan(plan, {seed: seed + variation, fixes}), fixed);
}

await runTool('symptoms', async () => {
  const {seeds, ...choice} = parseArgs({options: RUN_OPTIONS}).values;
  const save = (): void => {
    const table = Object.fromEntries(BUGS.map((id) => [id, derivation.symptoms[id] ?? []]));
    writeText(SYMPTOMS_FILE, `${JSON.stringify(table, undefined, 2)}\n`);
  };
  const derivation = new Derivation(knownSymptoms(), (id, symptom, name) => {
    console.log(`${id}  ${symptom}  (${name})`);
    // An interrupted search keeps what it has found.
    save();
  });
  if (seeds !== undefined) for (const run of generatedRuns({...choice, seeds})) await learnFromPlan(derivation, run);
  else for (const id of BUGS) if (knownBug(id).case !== undefined) await learnFromCase(derivation, id);
  save();
  return EXIT_OK;
});
