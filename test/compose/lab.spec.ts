import { until } from '../e2e/support/installation';
import { Checkout, SETTLE_MS } from './support/checkout';
import { commandsOf, WAIT_MS } from './support/shell';

jest.setTimeout(WAIT_MS);

const host = new Checkout('lab');

afterAll(() => host.removeAll());

test("the lab profile runs the quick start's quorate commands, with two Ready workers", async () => {
  const [up = '', login = ''] = commandsOf('docs/how-to/deploy.md', 'Try it with simulated machines');
  const [first = '', second = ''] = commandsOf('README.md', 'Quick start').filter((block) =>
    block.includes('quorate cluster'),
  );
  const withCli = (block: string): string => `PATH=$PWD:$PATH\n${block.replace(/^alias .*/, '')}`;
  await host.check();
  await host.run(up);
  await until('the login works', SETTLE_MS, () => host.run(login));
  expect((await host.run(withCli(first))).match(/^demo-xs-\S+ +Ready/gm)).toHaveLength(2);
  expect(await host.run(withCli(second))).toContain('demo-ha: Available');
  await host.waitForDoctor();
});
