// commands/upgrade/plan/testing/plan-lines.ts: the text of a plan, for tests that have steps and no answer.
import {pastedParts} from '../../../../deployment/plan/pasted.ts';
import {type Site, UNKNOWN_SITE} from '../../../../deployment/plan/site.ts';
import type {Section} from '../../../../deployment/steps/steps.ts';
import {partsText} from '../../../../reports/upgrade/upgrade-page.ts';
import {runbookFor} from '../../instructions.ts';

export const planLines = (sections: readonly Section[], site: Site = UNKNOWN_SITE): string[] =>
  partsText(pastedParts(runbookFor(sections, site)));
