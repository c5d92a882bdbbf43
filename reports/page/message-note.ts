// reports/page/message-note.ts: says for which time the page has messages between members, and whether they are visible.
import {exactSeconds, grouped} from '../format.ts';
import {ARROW_COUNT_MAX, visibleMessages} from '../run/marks/messages.ts';
import type {Band} from '../run/view-types.ts';
import {h} from './dom.ts';
import type {RunPage} from './run-page.ts';

/** What a click shows: few messages, so that each has room for its words. */
const NEAR_US = 25_000;

export class MessageNote {
  readonly element = h('p', {class: 'message-note muted'});
  private readonly text = h('span');
  private readonly button = h('button', {type: 'button', click: () => this.zoom()}, 'Show messages');
  private readonly page: Pick<RunPage, 'head' | 'steps' | 'camera'>;
  private band: Band = {fromUs: 0, toUs: 0};

  constructor(page: Pick<RunPage, 'head' | 'steps' | 'camera'>) {
    this.page = page;
    this.element.append(this.text, ' ', this.button);
    this.button.hidden = page.steps === undefined;
    if (page.head.members.length < 2) this.element.hidden = true;
    const command = page.head.replay.replace(' replay ', ' report ');
    this.text.textContent = `This page has no messages between members. It has them after: ${command}`;
  }

  /** Follows the picture. */
  follow(band: Band): void {
    const {steps, head} = this.page;
    if (steps === undefined || head.messages === undefined) return;
    this.band = band;
    const {fromUs, toUs} = head.messages;
    const count = visibleMessages(steps.messages, band).length;
    const period = `This page has the messages between members from ${exactSeconds(fromUs)} to ${exactSeconds(toUs)}, without heartbeats`;
    const isTooMany = count > ARROW_COUNT_MAX;
    this.text.textContent = `${period}. ${grouped(count)} ${isTooMany ? 'are in this part of the run, too many to draw.' : 'are visible.'}`;
    this.button.hidden = band.toUs - band.fromUs <= 3 * NEAR_US && count > 0;
  }

  /** Zooms to the middle of the visible part, or to the nearest time that has messages. */
  private zoom(): void {
    const {camera, steps} = this.page;
    const {messages} = steps ?? {};
    if (messages === undefined) return;
    const middleUs = (this.band.fromUs + this.band.toUs) / 2;
    let nearestUs = messages.sentUs[0] as number;
    for (let i = 0; i < messages.count; i++) {
      const us = messages.sentUs[i] as number;
      if (Math.abs(us - middleUs) < Math.abs(nearestUs - middleUs)) nearestUs = us;
    }
    camera.show({fromUs: nearestUs - NEAR_US, toUs: nearestUs + NEAR_US});
  }
}
