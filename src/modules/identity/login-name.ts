/** A login's token is named after its first ID. Unlike the ID, the name stays when its role changes. */
export const loginName = (firstId: string): string => `login-${firstId}`;
