-- A machine that is adopted after a platform restore keeps the request ID by which its provider knows it.
-- Lock cost: a nullable column (no rewrite).
ALTER TABLE "machines" ADD COLUMN "reported_request_id" UUID;
