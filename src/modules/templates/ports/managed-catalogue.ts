/** The public aliases of the platform's providers, which is all that tenants may know about them. */
export abstract class ManagedCatalogue {
  /** Lists the public aliases of the platform's providers, alphabetically. */
  abstract aliases(): Promise<readonly string[]>;
}
