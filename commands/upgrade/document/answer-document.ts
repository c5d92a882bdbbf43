// commands/upgrade/document/answer-document.ts: makes the document of an answer from its parts.
import type {UpgradeAnswer} from '../answer.ts';
import {binariesSection} from './binaries.ts';
import {configurationSection} from './configuration.ts';
import {type AnswerDocument, bullets, type Circumstances} from './document.ts';
import {gateSection} from './gate-section.ts';
import {changesSection, costSection, regressionsSections} from './notes.ts';
import {listsSection, problemSections} from './problems.ts';
import {readSection, statesSection} from './read.ts';
import {scopeSection} from './scope.ts';
import {verdictOf} from './verdict.ts';

export function answerDocument(answer: UpgradeAnswer, circumstances: Circumstances = {}): AnswerDocument {
  const {gate, notes = []} = circumstances;
  const ofGate = gate === undefined ? [] : [gateSection(gate)];
  const sections =
    answer.isUpToDate === true
      ? [{name: 'read', blocks: bullets(notes)} as const, ...ofGate]
      : [
          readSection(answer, circumstances),
          statesSection(answer),
          ...problemSections(answer),
          listsSection(answer),
          binariesSection(answer),
          configurationSection(answer),
          ...regressionsSections(answer),
          changesSection(answer),
          costSection(answer),
          ...ofGate,
          scopeSection(answer, circumstances),
        ];
  return {verdict: verdictOf(answer, circumstances), sections: sections.filter(({blocks}) => blocks.length > 0)};
}
