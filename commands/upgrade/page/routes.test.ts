// Each problem is drawn at the move of the user's route that has it.
import {expect, test} from 'vitest';
import {routesOf} from './routes.ts';

const routeOf = (path: string) => path.split(' ').map((release) => ({release}));

test('also a problem that was found on a longer route', () => {
  const longer = routeOf('3.5.16 3.5.33 3.6.14 3.7.1');
  const at = (stage: number) => ({ways: [{failure: {stage}}]});
  const problems = [{cause: at(1)}, {cause: at(2), foundOn: longer}];
  const upgrade = {route: routeOf('3.5.16 3.6.14 3.7.1')};
  const routes = routesOf({safety: 'not-safe', upgrade, problems, recommended: longer, undecided: []});
  expect(routes.map(({stops}) => stops.flatMap(({move}) => move?.tone ?? []))).toEqual([
    ['bad', 'bad'],
    ['good', 'good', 'good'],
  ]);
});
