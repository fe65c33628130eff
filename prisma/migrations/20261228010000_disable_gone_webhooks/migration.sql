-- The delivery worker disables a webhook whose receiver answers 410 Gone.
-- Lock cost: a grant, without a scan or a rewrite.
GRANT UPDATE (enabled) ON webhooks TO quorate_system;
