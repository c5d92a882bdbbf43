// commands/upgrade/page/page-data.ts: the page of an answer, from the document that the terminal prints.
import {CODE_VERSION} from '../../../base/code-version.ts';
import {stagesFrom} from '../../../deployment/steps/route.ts';
import type {Cell, PageBlock, UpgradePage} from '../../../reports/upgrade/upgrade-page.ts';
import type {Safety, UpgradeAnswer} from '../answer.ts';
import type {AnswerDocument, AnswerSection, Block, RouteRow} from '../document/document.ts';
import {routesOf} from './routes.ts';

const VERDICTS: Readonly<Record<Safety, Pick<UpgradePage, 'verdict' | 'tone'>>> = {
  'no-problem-found': {verdict: 'no problem found', tone: 'good'},
  'not-safe-if': {verdict: 'not safe if', tone: 'bad'},
  'not-safe': {verdict: 'not safe', tone: 'bad'},
  undecided: {verdict: 'undecided', tone: 'open'},
};

const TITLES: Partial<Record<AnswerSection['name'], string>> = {
  read: 'What was read',
  states: 'Before the upgrade',
  configuration: 'Your configuration',
  regressions: 'Regressions',
  changes: 'What changes',
  cost: 'Cost',
};

/** `failures`: for each problem, what leads to its explanation. */
export function upgradePage(
  answer: UpgradeAnswer,
  {verdict, sections}: AnswerDocument,
  steps: NonNullable<UpgradePage['steps']>,
  failures: readonly (PageBlock | undefined)[],
): UpgradePage {
  const {upgrade, safety} = answer;
  const stages = stagesFrom(upgrade.route, upgrade.now);
  const problemSections = sections.filter(({name}) => name === 'problem');
  const shown = sections.flatMap((section) => {
    if (section.name === 'scope') return [];
    const index = problemSections.indexOf(section);
    const problem = problemSections.length === 1 ? 'The problem' : `Problem ${index + 1} of ${problemSections.length}`;
    const title = section.title ?? TITLES[section.name] ?? problem;
    const failure = failures[index];
    const tables = section.blocks.filter(({kind}) => kind === 'routes');
    const rest = section.blocks.filter(({kind}) => kind !== 'routes');
    return [
      {title: 'Is my cluster affected?', blocks: tables.map(pageBlock)},
      {title, blocks: [...rest.map(pageBlock), ...(failure === undefined ? [] : [failure])]},
    ].filter(({blocks}) => blocks.length > 0);
  });
  return {
    path: `${stages[0]?.release} → ${stages.at(-1)?.release}`,
    ...VERDICTS[safety],
    ...(stages.length === 1 && {path: `${upgrade.now}`}),
    ...(answer.isUpToDate === true && safety === 'no-problem-found' && {verdict: 'up to date'}),
    condition: verdict.condition === undefined ? '' : ` ${verdict.condition}`,
    summary: [{kind: 'paragraph', text: verdict.summary}, ...verdict.blocks.map(pageBlock)],
    routes: stages.length === 1 ? [] : routesOf(answer),
    sections: shown,
    steps,
    scope: sections.flatMap(({name, blocks}) => (name === 'scope' ? blocks.map(pageBlock) : [])),
    codeVersion: CODE_VERSION,
  };
}

export function pageBlock(block: Block): PageBlock {
  switch (block.kind) {
    case 'text':
      return {...block, kind: 'paragraph'};
    case 'list':
      return {...block, kind: 'bullets'};
    case 'facts':
      return {kind: 'table', head: [], rows: block.rows.map(({label, text}) => [{text: label}, {text}])};
    case 'routes':
      return {kind: 'table', head: ['route', 'cluster', 'result'], rows: block.rows.map(cellsOf)};
  }
}

const cellsOf = ({path, label, result, note}: RouteRow): Cell[] => [
  {text: path.replaceAll('->', '→')},
  {text: label, note},
  {text: result, tone: result === 'ok' ? 'good' : 'bad'},
];
