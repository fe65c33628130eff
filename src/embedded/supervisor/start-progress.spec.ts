import { cpuTimeOf } from '../processes';
import { StartProgress } from './start-progress';

test.each([
  {
    server: 'keeps using CPU while it loads',
    cpu: ['1', '2', '3'],
    answers: [false, false, false],
    stalledMs: 0,
  },
  { server: 'stops using CPU', cpu: ['1', '1', '1'], answers: [false, false, false], stalledMs: 2000 },
  {
    server: 'answers but stays unready',
    cpu: ['1', '2', '3'],
    answers: [false, true, true],
    stalledMs: 1000,
  },
])('a server that $server has stalled for $stalledMs ms', ({ cpu, answers, stalledMs }) => {
  const progress = new StartProgress(0);
  cpu.forEach((cpuTime, index) =>
    progress.note({ cpuTime, answers: answers[index] === true }, (index + 1) * 1000),
  );
  expect(progress.stalledMs(3000)).toBe(stalledMs);
});

test('the CPU time of a running process is known, and that of a missing one is empty', () => {
  expect(cpuTimeOf(process.pid)).toMatch(/[1-9]/);
  expect(cpuTimeOf(undefined)).toBe('');
});
