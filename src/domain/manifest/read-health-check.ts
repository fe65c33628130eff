/** Parses the Job of a `kubernetes.healthchecks` entry. */
import { z } from 'zod';
import { readYaml } from '../yaml/read-yaml';
import { Report } from '../yaml/report';
import { isNull } from '../yaml/yaml-tree';
import { toManifestJson } from './manifest-json';

const MAX_CHARACTERS = 256 * 1024;

const Job = z.object({
  apiVersion: z.literal('batch/v1').default('batch/v1'),
  kind: z.literal('Job').default('Job'),
  metadata: z.object({ namespace: z.string().optional(), labels: z.unknown().optional() }).nullish(),
  spec: z.looseObject({
    template: z.looseObject({ spec: z.looseObject({ containers: z.array(z.unknown()).min(1) }) }),
  }),
});

/** Returns the Job; undefined unless the text is one Job with a container. */
export function readHealthCheck(text: string): z.output<typeof Job> | undefined {
  const report = new Report();
  const [node, ...others] =
    text.length > MAX_CHARACTERS ? [] : readYaml({ text, file: '' }, report).filter((one) => !isNull(one));
  return node === undefined || others.length + report.violations.length > 0
    ? undefined
    : Job.safeParse(toManifestJson(node, '1.1')).data;
}
