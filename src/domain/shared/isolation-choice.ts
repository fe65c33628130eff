/** A provider's owner chooses how strictly its agents keep tenants apart. A provider without a choice is permissive. */
export const ISOLATION_CHOICES = ['strict', 'permissive'] as const;
export type IsolationChoice = (typeof ISOLATION_CHOICES)[number];

export const NEW_PROVIDER_ISOLATION: IsolationChoice = 'strict';

/** The types of provider for which the choice makes a difference. */
export const TYPES_WITH_CHOICE: readonly string[] = ['proxmox', 'kubevirt'];

/** The versions of those agents that apply strict isolation. */
export const STRICT_AGENTS = '>=0.9.0';
