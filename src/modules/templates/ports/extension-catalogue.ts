/** The system extensions that this installation's Image Factory offers. */
export abstract class ExtensionCatalogue {
  /**
   * Lists extension names, such as `siderolabs/iscsi-tools`, for a Talos version without the `v` prefix. Returns `none`
   * if there is no Image Factory, and `unknown` if it is unavailable.
   */
  abstract list(talosVersion: string): Promise<readonly string[] | 'none' | 'unknown'>;
}
