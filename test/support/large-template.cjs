/** @param {number} kilobytes @param {string} [word] @returns {string} ConfigMaps of about 10 kB each. */
function largeManifest(kilobytes, word = 'plain') {
  const data = Array.from(
    { length: 160 },
    (_, i) => `  k${i}: ${word} words plain words plain words plain words fill up\n`,
  ).join('');
  return Array.from(
    { length: kilobytes / 10 },
    (_, i) => `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: c${i}\ndata:\n${data}`,
  ).join('');
}

/**
 * A cluster with one large shared patch, and workers that each have a patch of their own.
 * @param {{name: string, kilobytes: number, machines: number, word?: string}} options
 */
function largeTemplate({ name, kilobytes, machines, word }) {
  const ids = Array.from(
    { length: machines },
    (_, i) => `bbbbbbbb-0000-4000-8000-${String(i).padStart(12, '0')}`,
  );
  const template = [
    `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.34.1}\ntalos: {version: v1.12.6}\npatches: [{file: large.yaml}]\n`,
    'kind: ControlPlane\nmachines: [aaaaaaaa-0000-4000-8000-000000000001]\n',
    `kind: Workers\nmachines: ${JSON.stringify(ids)}\n`,
    ...ids.map(
      (id, i) =>
        `kind: Machine\nname: ${id}\npatches:\n  - name: own\n    inline: {machine: {nodeLabels: {slot: s${i}}}}\n`,
    ),
  ].join('---\n');
  const contents = largeManifest(kilobytes, word).replace(/^(?=.)/gm, '     ');
  return {
    template,
    files: { 'large.yaml': `cluster:\n inlineManifests:\n - name: bulk\n   contents: |\n${contents}` },
  };
}

module.exports = { largeManifest, largeTemplate };
