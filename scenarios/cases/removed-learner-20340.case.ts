import {defineCase} from 'etcdsim';

export default defineCase(
  '#20340: members do not start after a promoted member was removed',
  {members: 1, appliesTo: '3.4.4+, 3.5-', brokenIn: '3.6.0-3.6.3', brokenAs: 'exited'},
  async ({cluster}) => {
    for (const name of ['m2', 'm3']) await (await cluster.addMember(name, {learner: true})).promote();
    await cluster.member('m2').remove();
    await cluster.member('m1').restart();
  },
);
