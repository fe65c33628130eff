-- A row marks the database as a recovery drill. Only the restore writes it, as the owner, and no server can remove it.
-- Lock cost: a catalog change.
CREATE TABLE "recovery_drill" (
    "id" BOOLEAN NOT NULL DEFAULT true,
    "restored_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,

    CONSTRAINT "recovery_drill_pkey" PRIMARY KEY ("id")
);
GRANT SELECT ON recovery_drill TO quorate_system;
SELECT journal_table('recovery_drill');

-- A drill closes _prisma_migrations to quorate_system, because a release without drill mode neither starts nor backs up
-- the database unless it can read that table. Releases with drill mode call this function instead.
CREATE FUNCTION drill_migrations() RETURNS TABLE (migration_name text, finished_at timestamptz)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = public, pg_temp AS $$
BEGIN
  RETURN QUERY SELECT m.migration_name::text, m.finished_at FROM _prisma_migrations m;
END $$;
REVOKE EXECUTE ON FUNCTION drill_migrations FROM PUBLIC;
GRANT EXECUTE ON FUNCTION drill_migrations TO quorate_system;
