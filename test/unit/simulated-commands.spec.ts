import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { SIMULATED_COMMANDS, UNSIMULATED_COMMANDS } from '../world/command-actions';
import { drawScenarios } from '../world/draw-scenarios';

const SOURCE = path.join(__dirname, '../../src');

const commands = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts') && !file.startsWith('generated'))
  .flatMap((file) => [...readFileSync(path.join(SOURCE, file), 'utf8').matchAll(/@CommandHandler\((\w+)\)/g)])
  .map(([, name]) => name);

test('every command that has a handler is listed once in test/world/command-actions.ts', () => {
  const listed = [...Object.keys(SIMULATED_COMMANDS), ...Object.values(UNSIMULATED_COMMANDS).flat()];
  expect(listed.sort()).toEqual([...commands].sort());
});

test('300 ordinary seeds draw every incident that stands for a command', () => {
  const drawn = drawScenarios(1, 300).flatMap(({ scenario }) => scenario.incidents.map(({ kind }) => kind));
  const missing = Object.values(SIMULATED_COMMANDS)
    .flat()
    .filter((kind) => !drawn.includes(kind));
  expect(missing).toEqual([]);
});
