export const ROLE_BOUND = 'RoleBound';

export const describeBinding = (member: string, role: string, subject: string): string =>
  `The role ${role} of ${member} now belongs to the account that has logged in as ${subject}. If you did not expect this login, remove the role.`;
