// reports/run/marks/members.ts: one lane per member: its roles over time, with the term if there is room.
import {exactSeconds} from '../../format.ts';
import {fitText, group, label, px, type SvgNode, shape, textWidth} from '../../svg.ts';
import type {Scales, Strip, TopLayout} from '../layout.ts';
import type {MemberLane, RoleSpan, RunHead} from '../view-types.ts';

const EM = 11;
/** Room for the symbol of a start or stop at the edge. */
const TEXT_INSET = 9;

/**
 * The role bands of all members. Spans narrower than a pixel are merged with the previous one, so thousands can be
 * drawn.
 */
export function memberMark(members: readonly MemberLane[], scales: Scales, layout: TopLayout): SvgNode {
  const lanes = members.map((member, position) => {
    const nodes: SvgNode[] = [];
    let drawnTo = Number.NEGATIVE_INFINITY;
    for (const span of member.spans) {
      if (span.toUs < scales.fromUs || span.fromUs > scales.toUs) continue;
      const from = px(Math.max(-2, scales.x(span.fromUs)));
      const to = px(Math.min(scales.width + 2, scales.x(span.toUs)));
      if (to - drawnTo < 0.5) continue;
      nodes.push(roleNode(member.name, span, {from, to, strip: layout.member(position), ref: `member:${position}`}));
      drawnTo = to;
    }
    return group('member', nodes);
  });
  return group('members', lanes);
}

interface Place {
  readonly from: number;
  readonly to: number;
  readonly strip: Strip;
  readonly ref: string;
}

function roleNode(name: string, span: RoleSpan, {from, to, strip, ref}: Place): SvgNode {
  const width = px(Math.max(0.5, to - from));
  const term = span.term === undefined ? '' : `term ${span.term}`;
  const nodes = [shape('rect', {x: from, y: strip.y, width, height: strip.height})];
  const room = width - TEXT_INSET - 4;
  const text = [`${span.role}${term === '' ? '' : ` · ${term}`}`, term || span.role, String(span.term ?? '')].find(
    (one) => one !== '' && textWidth(one, EM) <= room,
  );
  if (text !== undefined)
    nodes.push(label(text, {x: Math.max(0, from) + TEXT_INSET, y: strip.y + strip.height / 2 + 4}));
  const title = `${name} ${span.role}${term === '' ? '' : `, ${term}`}, ${exactSeconds(span.fromUs)} to ${exactSeconds(span.toUs)}`;
  return group(`role ${span.role}`, nodes, {title, ref});
}

/** Under the roles of each member the releases that it ran; a run with one release has no strip for them. */
export function releaseMark({members, releases}: RunHead, scales: Scales, layout: TopLayout): SvgNode {
  const nodes = members.flatMap((member, position) => {
    const strip = layout.release(position);
    return strip.height === 0
      ? []
      : member.releases.flatMap((span) => {
          const from = px(Math.max(-2, scales.x(span.fromUs)));
          const to = px(Math.min(scales.width + 2, scales.x(span.toUs)));
          if (to < 0 || from > scales.width) return [];
          const width = Math.max(2, to - from);
          const isLast = releases.indexOf(span.release) === releases.length - 1;
          const text = fitText(span.release, width - 8, EM - 1);
          const x = Math.max(0, from) + (text === '' ? width + 3 : TEXT_INSET);
          return [
            group(
              `release ${isLast ? 'newest' : ''}`,
              [
                shape('rect', {x: from, y: strip.y, width: px(width), height: strip.height - 1}),
                label(text === '' ? span.release : text, {
                  x: px(text === '' && x > scales.width - 40 ? from - 3 : x),
                  y: strip.y + 9,
                  ...(text === '' ? {class: 'outside', 'text-anchor': x > scales.width - 40 ? 'end' : 'start'} : {}),
                }),
              ],
              {
                title: `${member.name} runs etcd ${span.release} from ${exactSeconds(span.fromUs)} on`,
                ref: `member:${position}`,
              },
            ),
          ];
        });
  });
  return group('releases', nodes);
}
