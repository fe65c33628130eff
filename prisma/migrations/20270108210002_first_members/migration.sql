-- The system role writes a tenant's first members in the transaction that creates the tenant.
GRANT INSERT ON role_bindings TO quorate_system;
