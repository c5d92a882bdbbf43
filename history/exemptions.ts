// history/exemptions.ts: which exemptions a plan or a case has switched off. history/left-out.ts lists them.
import {z} from 'zod';
import {EXEMPTION_NAMES, type ExemptionName} from './left-out.ts';

/** `false` switches off all of them, and lets clients also send what shows known bugs. An object switches off single ones. */
export const exemptionsSchema = z.union([z.boolean(), z.partialRecord(z.enum(EXEMPTION_NAMES), z.boolean())]);

export type Exemptions = z.infer<typeof exemptionsSchema>;

export function switchedOff(exemptions: Exemptions = true): ExemptionName[] {
  if (typeof exemptions === 'boolean') return exemptions ? [] : [...EXEMPTION_NAMES];
  return EXEMPTION_NAMES.filter((name) => exemptions[name] === false);
}

/** Those of a recorded plan or case. */
export function exemptionsIn(plan: Readonly<Record<string, unknown>>): Exemptions {
  const given = z.object({exemptions: exemptionsSchema});
  return (given.safeParse(plan).data ?? given.safeParse(plan['world']).data)?.exemptions ?? true;
}
