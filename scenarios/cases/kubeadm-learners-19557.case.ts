import {defineCase} from 'etcdsim';

export default defineCase(
  'kubeadm: members join as learners, are promoted, then 3.6 (#19557)',
  {members: 1, appliesTo: '3.5', brokenIn: '3.5.1-3.5.19', brokenAs: 'too many learner members'},
  async ({cluster}) => {
    for (const name of ['m2', 'm3']) await (await cluster.addMember(name, {learner: true})).promote();
    for (const name of ['m1', 'm2', 'm3']) await cluster.member(name).restart({release: '3.6'});
  },
);
