/** The version of this release of Quorate. */
export const RELEASE = '0.10.0';
