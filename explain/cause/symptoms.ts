// explain/cause/symptoms.ts: the findings that each known bug was proven to cause. `npm run tool -- symptoms` takes them from runs.
import {fileURLToPath} from 'node:url';
import {z} from 'zod';
import {readText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';

export const SYMPTOMS_FILE: string = fileURLToPath(new URL('scenarios/known-bugs/symptoms.json', ROOT));

/** By the id of the bug; see exactSymptomOf(). An empty list: no general check has shown this bug so far. */
export type Symptoms = Readonly<Record<string, readonly string[]>>;

let symptoms: Symptoms | undefined;

export function knownSymptoms(): Symptoms {
  symptoms ??= z.record(z.string(), z.array(z.string())).parse(JSON.parse(readText(SYMPTOMS_FILE)));
  return symptoms;
}
