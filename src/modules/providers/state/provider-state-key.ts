/** The key that encrypts the state of all providers. It is a stored secret, so a rotation of SECRETS_KEY covers it. */
export abstract class ProviderStateKey {
  /** Loads the key, creating it on first use. */
  abstract load(): Promise<Uint8Array>;
}
