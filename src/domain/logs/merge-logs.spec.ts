import { hideIpAddresses } from '../shared/hide-ip-addresses';
import { type LogLine, mergeLogs, parseContainerLog } from './merge-logs';

const log = (machine: string, ...seconds: string[]): [string, LogLine[]] => [
  machine,
  parseContainerLog(
    machine,
    seconds.map((at) => `2026-01-01T00:00:${at}Z stderr F ${machine}${at}\n`).join(''),
  ),
];

test('joins partial lines, and skips lines that are cut off', () => {
  const at = '2026-01-01T00:00:00.5Z';
  expect(
    parseContainerLog('a', `t off\n${at} stderr P one \n${at} stderr F line\n${at} stderr F unfin`),
  ).toEqual([{ at: '2026-01-01T00:00:00.500000000Z', machine: 'a', text: 'one line' }]);
});

test('following returns each line once, whatever the clocks, and reports a gap', () => {
  const first = mergeLogs(new Map([log('a', '30', '30.1'), log('b', '01'), log('c', '02')]), new Map());
  expect(first.lines.map(({ text }) => text)).toEqual(['b01', 'c02', 'a30', 'a30.1']);
  const second = mergeLogs(new Map([log('a'), log('b', '01', '03'), log('c', '09')]), first.positions);
  expect(second).toMatchObject({ lines: [{ text: 'b03' }, { text: 'c09' }], gaps: ['c'] });
  expect(mergeLogs(new Map([log('a', '30', '30.1')]), second.positions).lines).toEqual([]);
});

test('hiding addresses keeps the time of day', () => {
  expect(hideIpAddresses('I0101 06:20:37.123456 10.1.2.3:6443 [fd00::1]:2379 1:2:3:4:5:6:7:8')).toBe(
    'I0101 06:20:37.123456 (address) (address) (address)',
  );
});

test('leaves out the lines from before a claim', () => {
  const text = ['01.999999', '02', '03'].map((at) => `2026-01-01T00:00:${at}Z stderr F ${at}\n`).join('');
  const lines = parseContainerLog('a', text, new Date('2026-01-01T00:00:02Z'));
  expect(lines.map((line) => line.text)).toEqual(['02', '03']);
});
