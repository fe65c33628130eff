import { z } from 'zod';
import { PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { labelsOf, LabelsView, LabelValue } from '../../platform/http/labels.schemas';
import type { JoinTokenRow } from './join-token.repository';

const summary = {
  id: z.string(),
  state: z.enum(['Active', 'Expired', 'Revoked']),
  labels: LabelsView,
  createdBy: z.string(),
  createdAt: Time,
  expiresAt: Time,
};
const JoinTokenView = z.strictObject(summary).meta({ id: 'MachineJoinToken' });

export function presentJoinToken({
  id,
  labels,
  createdBy,
  createdAt,
  expiresAt,
  revokedAt,
}: JoinTokenRow): z.output<typeof JoinTokenView> {
  const state = revokedAt !== null ? 'Revoked' : expiresAt <= new Date() ? 'Expired' : 'Active';
  return { id, state, labels, createdBy, createdAt: timeOf(createdAt), expiresAt: timeOf(expiresAt) };
}

export const createMachineJoinToken = declareRoute({
  id: 'createMachineJoinToken',
  method: 'POST',
  path: 'tenants/{tenant}/machine-join-tokens',
  tag: 'Machines',
  summary: 'Creates a join token, and the ways to boot Talos with it; they are shown once',
  access: { resource: 'machine-join-token', verb: 'create' },
  params: TenantParams,
  body: z.strictObject({
    ttlSeconds: z.int().min(60).max(31_536_000).default(86_400),
    labels: labelsOf(LabelValue).default({}).describe('Initial labels of the machines that join.'),
    grpcTunnel: z.boolean().default(false).describe('Sends WireGuard over gRPC without trying UDP first.'),
    images: z
      .boolean()
      .default(true)
      .describe('Creates image links, which reveals the token to the Image Factory.'),
    talosVersion: z
      .string()
      .regex(/^v?\d{1,3}\.\d{1,3}\.\d{1,3}(-[a-z0-9.]{1,20})?$/, 'must be a version such as v1.13.9')
      .optional()
      .describe('For the images. Default: the newest version available for new clusters.'),
  }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      ...summary,
      token: z.string(),
      kernelArgs: z.array(z.string()),
      configDocuments: z.string().describe('YAML for user data or `talosctl apply-config --insecure`.'),
      images: z.array(z.strictObject({ name: z.string(), url: z.string() })),
      warnings: z.array(z.string()),
    })
    .meta({ id: 'MachineJoin' }),
});

export const listMachineJoinTokens = declareRoute({
  id: 'listMachineJoinTokens',
  method: 'GET',
  path: 'tenants/{tenant}/machine-join-tokens',
  tag: 'Machines',
  summary: 'Lists the join tokens for machines, newest first',
  access: { resource: 'machine-join-token', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(JoinTokenView),
});

const JoinTokenParams = z.strictObject({ tenant: PathName, joinToken: PathName });

export const getMachineJoinToken = declareRoute({
  id: 'getMachineJoinToken',
  method: 'GET',
  path: 'tenants/{tenant}/machine-join-tokens/{joinToken}',
  tag: 'Machines',
  summary: 'Reads one join token for machines, without its secret',
  description: 'Takes the ID of the token.',
  access: { resource: 'machine-join-token', verb: 'list' },
  params: JoinTokenParams,
  response: JoinTokenView,
});

export const revokeMachineJoinToken = declareRoute({
  id: 'revokeMachineJoinToken',
  method: 'DELETE',
  path: 'tenants/{tenant}/machine-join-tokens/{joinToken}',
  tag: 'Machines',
  summary: 'Revokes a join token for machines',
  description: 'Takes the ID of the token. Machines that have joined stay connected.',
  access: { resource: 'machine-join-token', verb: 'revoke' },
  params: JoinTokenParams,
});
