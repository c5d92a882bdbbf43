// reports/page/campaign-gaps.ts: what a campaign has not tested. In each list, the largest gap comes first.
import type {CampaignReport} from '../campaign/campaign-report.ts';
import type {TrustRow} from '../campaign/trust-row.ts';
import {trustRows} from '../campaign/words.ts';
import {h} from './dom.ts';

export const GAPS_TITLE = 'What was not tested';

/** A row with items lists what the campaign has left out or has not reached. */
export const isGap = ({items = []}: TrustRow): boolean => items.length > 0;

export function gapRows(report: CampaignReport): TrustRow[] {
  const {branches, coverage, situationCounts} = report.trust;
  const trust = {
    ...report.trust,
    branches: branches?.toSorted((a, b) => b.notReached.length - a.notReached.length),
    coverage: coverage && {
      ...coverage,
      packages: coverage.packages.toSorted((a, b) => b.neverRan.length - a.neverRan.length),
    },
    situationCounts: situationCounts?.toSorted((a, b) => a.count - b.count),
  };
  return trustRows({...report, trust}).filter(isGap);
}

export const gapList = (rows: readonly TrustRow[]): HTMLElement =>
  h(
    'div',
    {class: 'gaps'},
    ...rows.map(({label, text, tone, items = []}) =>
      h(
        'details',
        {},
        h('summary', {}, `${label}: `, h('b', {class: tone}, text)),
        h('ul', {}, ...items.map((item) => h('li', {}, item))),
      ),
    ),
  );
