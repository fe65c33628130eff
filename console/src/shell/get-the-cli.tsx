/** The commands that download this installation's CLI and log in to it. */
import { Anchor, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { api, unwrap, type Schemas } from '../api/client';
import { PRIVATE_CA } from '../manual/topics';
import { Known } from '../ui/known';
import { Command } from '../ui/copy';
import { Dialog } from '../ui/forms/dialog';

export function GetTheCli({ children }: { children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const query = useQuery({
    queryKey: ['client-setup'],
    queryFn: () => unwrap(api.GET('/api/v1/client-setup')),
    enabled: isOpen,
  });
  return (
    <>
      <Anchor component="button" type="button" inherit aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {children}
      </Anchor>
      {isOpen && (
        <Dialog onClose={() => setOpen(false)} title="Get the CLI" size="xl">
          <Known of={query}>{(setup) => <Steps setup={setup} />}</Known>
        </Dialog>
      )}
    </>
  );
}

function Steps({ setup }: { setup: Schemas['ClientSetup'] }) {
  const { endpoint, cliUrl, cliSha256, rootCaFingerprint: fingerprint } = setup;
  return (
    <Stack gap="sm">
      <p>The CLI is one file. It needs Node 20.19 or later.</p>
      {fingerprint !== null && (
        <p>
          This installation has a private CA.{' '}
          <a href={PRIVATE_CA} target="_blank">
            Save and check it
          </a>{' '}
          as quorate-ca.crt first, or{' '}
          <a href={cliUrl} download="quorate">
            download the CLI with this browser
          </a>
          .
        </p>
      )}
      <Command>
        {[
          `curl -fO ${fingerprint === null ? '' : '--cacert quorate-ca.crt '}${cliUrl}`,
          `echo '${cliSha256}  quorate' | sha256sum --check`,
          'sudo install quorate /usr/local/bin/',
        ].join(' &&\n')}
      </Command>
      <p>Log in with your token. If you signed in with an identity provider, add --browser.</p>
      <Command>{`quorate login ${endpoint}${fingerprint === null ? '' : ` --ca-fingerprint ${fingerprint}`}`}</Command>
    </Stack>
  );
}
