// upgrade/document/answer-document.ts: makes the document of an answer from its parts.
import type {UpgradeAnswer} from '../answer.ts';
import {configurationSection} from './configuration.ts';
import type {AnswerDocument, Circumstances} from './document.ts';
import {problemSections} from './problems.ts';
import {scopeSection} from './scope.ts';
import {verdictOf} from './verdict.ts';

export function answerDocument(answer: UpgradeAnswer, circumstances: Circumstances = {}): AnswerDocument {
  const sections = [...problemSections(answer), configurationSection(answer), scopeSection(answer, circumstances)];
  return {verdict: verdictOf(answer, circumstances), sections: sections.filter(({blocks}) => blocks.length > 0)};
}
