// Times each GET of the OpenAPI document on both installations.
import { ratio } from '../fleet/figures.mjs';
import { median, progress, report } from '../measure.mjs';
import { expectStatus, ms, send, withStall } from './requests.mjs';

const FACTOR = 5;
const QUICK_MS = 200;

/** These ask a live machine, never end, need a browser's state or a secret that is used once, or are long jobs. */
const LEFT_OUT =
  /\/(logs|prometheus|\{cluster\}\/support-bundle|watch|callback|login|session|\{code\}|audit:export|audit:verify)$/;

const daysAgo = (days) => new Date(Date.now() - days * 86_400_000).toISOString();

/** Queries that are timed in addition to the plain request, or instead of it if the route requires one. */
const QUERIES = {
  listAudit: [
    'actor=token:nobody',
    'action=cluster.delete',
    'object=cluster/shop',
    'outcome=denied',
    'only=changes',
    'only=reads',
    'session=none',
    `from=${daysAgo(0.01)}`,
    `to=${daysAgo(550)}`,
    `from=${daysAgo(900)}&to=${daysAgo(899)}`,
  ],
  listBackups: ['cluster=shop', 'pageSize=500'],
  listClusters: ['pageSize=500', 'search=shop', 'labelSelector=team=none'],
  listEvents: ['cluster=shop'],
  listFleetPrometheusTargets: ['detail=summary'],
  previewProviderAction: ['action=drain&to=spare', 'action=declare-lost&to=spare', 'action=delete'],
};

/** @returns {string | undefined} undefined if a parameter has no value */
function fill(template, values) {
  const path = template.replaceAll(/\{(\w+)\}/g, (whole, name, at) => {
    const wanted = `${template.slice(0, at)}${name}`;
    return values[Object.keys(values).find((key) => wanted.endsWith(`/${key}`))] ?? whole;
  });
  return path.includes('{') ? undefined : path;
}

async function listReads(url, { tenant, operatorToken, values }) {
  const { paths } = await (await fetch(`${url}/api/v1/openapi.json`)).json();
  const routes = Object.entries(paths).filter(([path, { get }]) => get !== undefined);
  const unknown = Object.keys(QUERIES).find((id) => !routes.some(([, { get }]) => get.operationId === id));
  if (unknown !== undefined) throw new Error(`The API has no operation ${unknown}.`);
  return routes
    .filter(([path]) => !LEFT_OUT.test(path))
    .flatMap(([whole, { get }]) => {
      const template = whole.replace('/api/v1', '');
      const needsQuery = get.parameters?.some((one) => one.in === 'query' && one.required);
      const given = (QUERIES[get.operationId] ?? []).map((query) => `?${query}`);
      // Without its query, a route is refused, and so is listed as not measured.
      const queries = needsQuery && given.length > 0 ? given : ['', ...given];
      const token = get['x-roles']?.split(', ').includes('admin') ? tenant.token : operatorToken;
      const path = fill(template, values);
      return queries.map((query) => ({
        name: `${template}${query}`,
        token,
        path: path && `${path}${query}`,
      }));
    });
}

async function timeRead({ small, large }, neighbor, { token, path }, rounds) {
  const { status } = await send(small, token, path);
  if (status !== 200) return { status };
  const first = await withStall(large, neighbor, () => expectStatus(200, large, token, path));
  const times = { small: [], large: [] };
  for (let round = 0; round < rounds; round += 1) {
    times.small.push((await expectStatus(200, small, token, path)).ms);
    times.large.push((await expectStatus(200, large, token, path)).ms);
  }
  return { ...first, small: median(times.small), large: median(times.large) };
}

export async function timeReads(servers, seeded, rounds) {
  progress('Timing reads');
  const timed = [];
  const skipped = [];
  for (const read of await listReads(servers.small, seeded)) {
    const result = read.path && (await timeRead(servers, seeded.neighbor, read, rounds));
    if (result?.status === 200) timed.push({ ...read, ...result });
    else
      skipped.push(
        report(`GET ${read.name}`, 'not measured', result ? `status ${result.status}` : 'no object'),
      );
  }
  const quick = timed.filter(({ small, large }) => large < QUICK_MS || large <= small * FACTOR);
  return [
    ...timed
      .toSorted((a, b) => b.large - a.large)
      .map(({ name, small, large, stall, bytes }) =>
        report(
          `GET ${name}`,
          ms(large),
          `${ratio(large, small)} of the small one; stall ${ms(stall)}; ${Math.ceil(bytes / 1000)} KB`,
        ),
      ),
    ...skipped,
    report(`Reads within ${FACTOR}x or ${QUICK_MS} ms`, `${quick.length} of ${timed.length}`, 'target: all'),
  ];
}

export async function timeLongJobs(url, { tenant, neighbor, operatorToken }) {
  progress('Timing the whole audit log');
  const path = `/tenants/${tenant.name}/audit`;
  const headers = { authorization: `Bearer ${tenant.token}` };
  const verified = await withStall(url, neighbor, async () => {
    const start = performance.now();
    const verdict = await (await fetch(`${url}/api/v1${path}:verify`, { headers })).json();
    return { ...verdict, ms: performance.now() - start };
  });
  const { intact, rows } = verified;
  if (!intact) throw new Error(`The audit log's chain ends after ${rows} rows.`);
  const exportAs = (token) => withStall(url, neighbor, () => expectStatus(200, url, token, `${path}:export`));
  return [
    ['Verifying', verified],
    ['Exporting', await exportAs(tenant.token)],
    ['Exporting, redacted for an operator,', await exportAs(operatorToken)],
  ].map(([name, result]) =>
    report(
      `${name} ${rows} audit rows`,
      `${Math.round((rows * 1000) / result.ms)} rows/s`,
      `target >= 100000; stall ${ms(result.stall)}`,
    ),
  );
}
