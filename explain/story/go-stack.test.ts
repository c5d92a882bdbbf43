import {expect, test} from 'vitest';
import {framesIn, shownFrames} from './go-stack.ts';

const PANIC = `goroutine 119 [running]:
go.uber.org/zap.(*SugaredLogger).Panicf(...)
\tgo.uber.org/zap@v1.27.0/sugar.go:229
example.com/store/v3.(*log).commit(0x2e52d4168000, {0x47, ...})
\t/home/me/store/log.go:324 +0xef
example.com/store/v3/loop.Run.func1()
\t/home/me/store/loop/run.go:9 +0x94f
created by example.com/store/v3/loop.Run in goroutine 1
\t/home/me/store/loop/run.go:7 +0x245`;

test('a panic has the names of the function table, without the frames of the logger', () => {
  expect(shownFrames(framesIn(PANIC), ['loop.Run.func1'])).toEqual([
    {name: 'store.(*log).commit', file: 'store/log.go', line: 324},
    {name: 'loop.Run.func1', file: 'loop/run.go', line: 9, isChanged: true},
  ]);
});

test('a long stack is cut, but keeps its changed functions', () => {
  const frames = Array.from({length: 30}, (_, line) => ({name: `a.f${line}`, file: 'a.go', line}));
  expect(shownFrames(frames, ['a.f20']).map(({line}) => line)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 20]);
});
