-- What operators have been told about a provider. Lock cost: a catalog change.
ALTER TABLE "providers" ADD COLUMN "alerts" JSONB;
