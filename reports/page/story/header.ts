// reports/page/story/header.ts: what failed and why, what the case is made of, and the command that runs it again.

import {listedName} from '../../../base/case-path.ts';
import {counted, grouped} from '../../format.ts';
import {requestText, whereText} from '../../story/lead-text.ts';
import type {Cause, RunSize, Story} from '../../story/story.ts';
import {isReduced} from '../../story/story.ts';
import type {StoryLinks} from '../../story/story-page.ts';
import {rateText} from '../../story/story-text.ts';
import {commandLine, h} from '../dom.ts';
import {issueLink} from '../issue-link.ts';
import {emphasized, textNodes} from './text.ts';

type Fact = readonly (Node | string)[];

export function storyHeader(
  {title, emphasis, why, cause, run, original, small, rate, binary, severity, component, lead = {}}: Story,
  links: StoryLinks,
): HTMLElement {
  const origin = document.querySelector<HTMLMetaElement>('meta[name="origin"]')?.content ?? '';
  const facts: Fact[] = [
    ...(severity === undefined ? [] : [['severity ', strong(severity)]]),
    ['etcd ', strong((binary?.builds ?? run.releases).join(' → '))],
    causeFact(cause),
    [strong(listedName(run.scenario)), ` seed ${run.seed}`],
    sizeFact(original, small),
    ...(rate === undefined ? [] : [[rateText(rate)]]),
  ];
  return h(
    'header',
    {},
    h('h1', {}, ...emphasized(title, emphasis)),
    h('p', {class: 'why'}, ...textNodes(why)),
    component !== undefined &&
      h(
        'p',
        {class: 'lead'},
        [`In ${whereText({...lead, component})}`, requestText(lead), lead.variations, lead.conditions]
          .filter(Boolean)
          .join('. '),
      ),
    origin !== '' && h('p', {class: 'lead'}, origin),
    h(
      'div',
      {class: 'facts'},
      ...facts.map((fact) => h('span', {}, ...fact)),
      commandLine(links.replay ?? run.command),
    ),
  );
}

const strong = (text: string): Node => h('strong', {}, text);

function causeFact(cause: Cause): Fact {
  if (cause.kind === 'program') return ['no violation by etcd'];
  if (cause.kind === 'new') {
    const text = cause.isOpaque === true ? 'cause unknown' : 'cause unknown: no known bug explains it';
    return [h('span', {class: 'badge violation'}, text)];
  }
  if (cause.kind === 'undecided') return [h('span', {class: 'badge'}, 'cause unknown')];
  const possibly = cause.certainty === 'proven' ? '' : 'possibly ';
  if (cause.kind === 'later-release') return [`${possibly}fixed in `, strong(cause.release)];
  if (cause.kind === 'defect') return [`${possibly}deliberate defect `, strong(cause.name)];
  return [`${possibly}known bug `, ...cause.ids.flatMap((id, index) => [index === 0 ? '' : ', ', issueLink(id)])];
}

/** 'shrunk in 104 runs: 7 faults → 1, 5 members → 3'; without trials only the size. */
function sizeFact(original: RunSize, small: Story['small']): Fact {
  const sent = small.requests === undefined || original.requests === undefined ? 'operations' : 'requests';
  const parts = (['faults', 'steps', 'members', sent] as const).flatMap((part): Fact[] => {
    const [noun, before = 0, after = 0] = [part.slice(0, -1), original[part], small[part]];
    if (before === 0 && after === 0) return [];
    if (small.trials === 0 || before === after) return [[counted(after, noun)]];
    return [[`${counted(before, noun)} → `, strong(grouped(after))]];
  });
  const outcome = isReduced({original, small}) ? 'shrunk' : 'not reduced';
  const start = small.trials === 0 ? '' : `${outcome} in ${counted(small.trials, 'run')}: `;
  const end = small.isUnfinished === true ? ['; a limit ended the search'] : [];
  return [start, ...parts.flatMap((part, index) => (index === 0 ? part : [', ', ...part])), ...end];
}
