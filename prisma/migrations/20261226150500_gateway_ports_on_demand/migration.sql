-- Existing clusters keep their gateway port, which is part of their machine configs.
ALTER TABLE "clusters" ADD COLUMN "gateway_port_on_demand" BOOLEAN NOT NULL DEFAULT false;
