-- A control-plane machine's previous config, kept until the change has ended on the last member.
ALTER TABLE "machines" ADD COLUMN "verified_change" JSONB;
