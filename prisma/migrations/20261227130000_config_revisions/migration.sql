-- Which config fixes a cluster has (src/domain/patch/config-revisions.ts). Older platform backups restore NULL: none.
ALTER TABLE "clusters" ADD COLUMN "config_revision" INTEGER, ADD COLUMN "good_config_revision" INTEGER;
