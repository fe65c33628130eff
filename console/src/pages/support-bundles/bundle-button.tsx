import type { ClusterRef } from '../../api/cluster';
import { getSupportBundle } from '../../api/support-bundles';
import { RequestButton } from '../../ui/forms/action-button';
import { saveFile } from '../../ui/save-file';

/** Downloads the support bundle of a cluster, or else of the installation. */
export function BundleButton({ of }: { of?: ClusterRef }) {
  const download = async (): Promise<void> => {
    const bundle = await getSupportBundle(of);
    // The name has no name of the tenant's, because an attachment shows it.
    const name = `quorate-bundle-${bundle.createdAt.replaceAll(/\D/g, '').slice(0, 14)}.json`;
    saveFile(name, `${JSON.stringify(bundle, null, 2)}\n`, 'application/json');
  };
  return (
    <RequestButton look="plain" refused={undefined} act={download}>
      Support bundle
    </RequestButton>
  );
}
