export abstract class ImageFactory {
  /**
   * Unvalidated versions, such as `v1.13.9`.
   * @throws DomainError `unavailable` if no list is returned.
   */
  abstract listVersions(signal: AbortSignal): Promise<readonly string[]>;
}
