/** The tenant's S3 bucket for backups of self-hosted control planes. */
import { Group, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { bucketQuery } from '../../api/backups';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ReadState } from '../../ui/known';
import { Facts } from '../../ui/facts';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Section } from '../../ui/page';
import { Age } from '../../ui/time';
import list from '../../ui/lists/list.module.css';

const PATH = '/api/v1/tenants/{tenant}/backup-bucket';
type Bucket = Schemas['BackupBucket']['bucket'];

export function OwnBucket({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const mayNotSee = refused('backup-bucket', 'get');
  const { data, error, refetch } = useQuery({ ...bucketQuery(tenant), enabled: mayNotSee === undefined });
  const bucket = data?.bucket ?? null;
  return (
    <Section
      title="Custom S3 bucket"
      aside={
        <Group gap={8}>
          {bucket !== null && (
            <ConfirmButton
              look="row"
              refused={refused('backup-bucket', 'remove')}
              title="Remove bucket"
              label="Remove"
              act={() => api.DELETE(PATH, { params: { path: { tenant } } })}
            >
              <p>
                New backups will use platform storage. Existing backups stay in the bucket, so keep its
                credentials valid until they expire.
              </p>
            </ConfirmButton>
          )}
          <EditBucket tenant={tenant} bucket={bucket} />
        </Group>
      }
    >
      {mayNotSee === undefined && <ReadState of={{ data, error, refetch }} rows={1} />}
      {mayNotSee !== undefined && <p className={`${list.line} q-dim`}>{mayNotSee}</p>}
      {data?.bucket === null && (
        <p className={`${list.line} q-dim`}>
          Not configured. All backups use platform storage. Control planes on your own machines can back up to
          your S3 bucket.
        </p>
      )}
      {bucket !== null && (
        <Facts
          facts={{
            Bucket: `${bucket.bucket} at ${bucket.endpoint}`,
            Region: bucket.region,
            'Access key': bucket.accessKeyId,
            Configured: <Age at={bucket.since} ago />,
          }}
        />
      )}
    </Section>
  );
}

const FIELDS = {
  endpoint: { label: 'Endpoint', placeholder: 'https://s3.eu-central-1.amazonaws.com' },
  region: { label: 'Region', placeholder: 'eu-central-1' },
  bucket: { label: 'Bucket' },
  accessKeyId: { label: 'Access key' },
  secretAccessKey: {
    label: 'Secret key',
    description: 'Stored encrypted and never shown again.',
    type: 'password',
  },
} as const;
type Field = keyof typeof FIELDS;

function EditBucket({ tenant, bucket }: { tenant: string; bucket: Bucket }) {
  const { endpoint = '', region = '', bucket: name = '', accessKeyId = '' } = bucket ?? {};
  return (
    <ConfirmButton
      look="section"
      text={bucket === null ? 'Configure…' : 'Edit…'}
      refused={useRefusals(tenant)('backup-bucket', 'set')}
      title="Configure backup bucket"
      label="Test and save"
      initial={{ endpoint, region, bucket: name, accessKeyId, secretAccessKey: '' }}
      act={({ values: body }) => api.PUT(PATH, { params: { path: { tenant } }, body })}
    >
      {({ field }) => (
        <>
          <p>Quorate tests the bucket by writing, reading and deleting a small object.</p>
          {(Object.keys(FIELDS) as Field[]).map((key) => (
            <TextInput key={key} required {...FIELDS[key]} {...field(key)} />
          ))}
        </>
      )}
    </ConfirmButton>
  );
}
