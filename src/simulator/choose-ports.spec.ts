import { PortChooser } from './choose-ports';

test('simulators on one host never choose the same port, even before it is bound', async () => {
  const choosers = Array.from({ length: 20 }, () => new PortChooser());
  const chosen = await Promise.all(
    choosers.flatMap((chooser) => Array.from({ length: 5 }, () => chooser.chooseForMachine())),
  );
  const ports = chosen.flatMap((one) => Object.values(one));
  choosers.forEach((chooser) => chooser.close());
  expect(new Set(ports).size).toBe(400);
});
