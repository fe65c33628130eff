-- The identity provider's groups of a login, for its Kubernetes certificates.
ALTER TABLE "api_tokens" ADD COLUMN "groups" TEXT[] DEFAULT ARRAY[]::TEXT[];
