/** The latest attempt to upgrade a machine in maintenance mode to the image that its template asks for. */
export interface ImageReplacement {
  readonly schematicId: string;
  readonly at: Date;
  /** Why the machine refused the upgrade, or its installer failed. */
  readonly failure?: string;
}
