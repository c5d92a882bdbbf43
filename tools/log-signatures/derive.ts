// tools/log-signatures/derive.ts: the signatures of causes, from what their runs and those of healthy clusters have printed.
import type {Signature, Signatures} from '../../commands/diagnose/signatures.ts';
import {TROUBLES} from '../../commands/diagnose/troubles.ts';
import {type Complaint, phrasesIn} from './phrases.ts';

export interface Printed {
  /** Whole logs. */
  readonly healthy: readonly string[];
  readonly troubles: ReadonlyMap<string, readonly Complaint[]>;
  readonly bugs: ReadonlyMap<string, {readonly complaints: readonly Complaint[]; readonly exitsOn: string | undefined}>;
}

/** A phrase that more ordinary causes have tells nothing, such as "discovery failed" before every error at the start. */
const OWNERS_MAX = 4;

const phrasesOf = (complaints: readonly Complaint[]): string[] => [...new Set(complaints.flatMap(phrasesIn))].sort();
const isSymptom = (id: string): boolean => TROUBLES.get(id)?.isSymptom === true;

export function signaturesOf({healthy, troubles, bugs}: Printed): Signatures {
  const usual = healthy.join('\n').toLowerCase();
  const all = [...troubles].map(([id, complaints]) => ({
    id,
    text: complaints.map((one) => one.text.toLowerCase()).join('\n'),
    phrases: phrasesOf(complaints),
  }));
  const tellsApart = (phrase: string, id: string): boolean => {
    const owners = all.filter(({text}) => text.includes(phrase));
    // As "crc mismatch" is of "walpb: crc mismatch".
    const isPart = owners.some(({phrases}) => !phrases.includes(phrase) && phrases.some((one) => one.includes(phrase)));
    if (isPart) return false;
    return owners.some((one) => isSymptom(one.id)) ? isSymptom(id) : owners.length <= OWNERS_MAX;
  };
  const signatureOf = (complaints: readonly Complaint[], id: string): Signature => {
    const own = (has: (complaint: Complaint) => boolean): string[] =>
      phrasesOf(complaints.filter(has)).filter((phrase) => tellsApart(phrase, id));
    const fatal = own(({isFatal}) => isFatal).filter((phrase) => !usual.includes(phrase));
    // What a bug answers to clients is in many logs for ordinary reasons.
    const other = own(() => troubles.has(id)).filter((phrase) => !usual.includes(phrase) && !fatal.includes(phrase));
    const received = own(({isReceived}) => isReceived === true).filter((one) => ![...fatal, ...other].includes(one));
    return {fatal, other, received};
  };
  const ofBugs = [...bugs]
    .map(([id, {complaints, exitsOn}]) => [id, {...signatureOf(complaints, id), exitsOn}] as const)
    .filter(([, {fatal, received}]) => fatal.length + received.length > 0);
  return {
    troubles: Object.fromEntries([...troubles].map(([id, complaints]) => [id, signatureOf(complaints, id)])),
    bugs: Object.fromEntries(ofBugs),
  };
}
