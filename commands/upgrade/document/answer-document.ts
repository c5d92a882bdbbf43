// commands/upgrade/document/answer-document.ts: makes the document of an answer from its parts.
import type {UpgradeAnswer} from '../answer.ts';
import {binariesSection} from './binaries.ts';
import {configurationSection} from './configuration.ts';
import type {AnswerDocument, Circumstances} from './document.ts';
import {changesSection, costSection, regressionsSections} from './notes.ts';
import {listsSection, problemSections} from './problems.ts';
import {readSection, statesSection} from './read.ts';
import {scopeSection} from './scope.ts';
import {verdictOf} from './verdict.ts';

export function answerDocument(answer: UpgradeAnswer, circumstances: Circumstances = {}): AnswerDocument {
  const sections = [
    readSection(answer, circumstances),
    statesSection(answer),
    ...problemSections(answer),
    listsSection(answer),
    binariesSection(answer),
    configurationSection(answer),
    ...regressionsSections(answer),
    changesSection(answer),
    costSection(answer),
    scopeSection(answer, circumstances),
  ];
  return {verdict: verdictOf(answer, circumstances), sections: sections.filter(({blocks}) => blocks.length > 0)};
}
