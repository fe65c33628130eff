-- Login codes that are too long for a redirect. A row is useful for one minute, so it is neither journaled nor backed up.
CREATE TABLE "login_codes" (
    "id" TEXT NOT NULL,
    "sealed" TEXT NOT NULL,
    "expires_at" TIMESTAMPTZ(6) NOT NULL,

    CONSTRAINT "login_codes_pkey" PRIMARY KEY ("id")
);
GRANT SELECT, INSERT, DELETE ON login_codes TO quorate_system;
