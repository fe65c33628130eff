-- The replicas of the link role, and the lease that one of them holds. They belong to no tenant.
CREATE TABLE "link_replicas" (
    "id" UUID NOT NULL,
    "address" TEXT NOT NULL,
    "active" BOOLEAN,
    "heartbeats" INTEGER NOT NULL DEFAULT 0,
    "seen_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,

    CONSTRAINT "link_replicas_pkey" PRIMARY KEY ("id")
);
CREATE UNIQUE INDEX "link_replicas_active_key" ON "link_replicas"("active");
GRANT SELECT, INSERT, UPDATE, DELETE ON link_replicas TO quorate_system;
