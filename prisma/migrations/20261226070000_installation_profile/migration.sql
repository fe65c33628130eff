-- The profile that an installation was first seeded with, on the platform tenant's row. Null is the basic profile.
-- Lock cost: a catalog change.
ALTER TABLE "tenants" ADD COLUMN "profile" TEXT;
