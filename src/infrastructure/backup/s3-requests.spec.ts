import type { ClientRequest } from 'node:http';
import { Agent } from 'node:https';
import { S3BackupStore } from './s3-backup-store';

/** Returns the headers of the first S3 request, which is intercepted before it leaves the process. */
async function headersOf(hostCredentials: boolean) {
  let headers = {};
  const agent = Object.assign(new Agent(), {
    addRequest(request: ClientRequest) {
      headers = request.getHeaders();
      setImmediate(() => request.emit('error', new Error('not sent')));
    },
  });
  const place = {
    endpoint: 'https://s3.amazonaws.com',
    region: 'eu-west-1',
    bucket: 'b1',
    accessKeyId: '',
    secretAccessKey: '',
  };
  const store = new S3BackupStore(place, {
    hostCredentials,
    maxAttempts: 1,
    agents: { httpAgent: agent, httpsAgent: agent },
  });
  await expect(store.list('platform')).rejects.toThrow();
  return JSON.stringify(headers);
}

it("uses the region's endpoint, and the host's credentials only where allowed", async () => {
  jest.replaceProperty(process, 'env', {
    AWS_ACCESS_KEY_ID: 'HOSTKEY',
    AWS_SECRET_ACCESS_KEY: 's',
    AWS_EC2_METADATA_DISABLED: 'true',
  });
  const own = await headersOf(true);
  expect(own).toContain('"host":"s3.eu-west-1.amazonaws.com"');
  expect(own).toContain('Credential=HOSTKEY/');
  expect(await headersOf(false)).not.toContain('HOSTKEY');
});
