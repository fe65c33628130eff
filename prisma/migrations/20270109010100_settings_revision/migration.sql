-- Advances after each change of a setting in any tenant, so that an operator's open pages know when to read again. It is
-- a sequence, because that takes no lock. Only a change of its value matters, so no backup has it.
CREATE SEQUENCE settings_revision_seq;
GRANT USAGE ON SEQUENCE settings_revision_seq TO quorate_app;
GRANT SELECT ON SEQUENCE settings_revision_seq TO quorate_system;
