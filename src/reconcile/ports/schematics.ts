/** Registers schematics with the Image Factory, which builds images only for known ones. */
export abstract class Schematics {
  /**
   * Returns the schematic's ID. Idempotent.
   * @throws DomainError `unavailable` IMAGE_FACTORY_UNAVAILABLE if the factory is unreachable or rejects it.
   */
  abstract register(text: string): Promise<string>;
}
