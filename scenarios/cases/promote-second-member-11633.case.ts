import {defineCase} from 'etcdsim';

export default defineCase(
  '#11633: a cluster of one member cannot get a second one by a promotion',
  {members: 1, appliesTo: '3.4-', brokenIn: '3.4.0-3.4.3', brokenAs: 'not enough started members'},
  async ({cluster}) => {
    await (await cluster.addMember('m2', {learner: true})).promote();
  },
);
