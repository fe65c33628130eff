-- A release from the feed is offered only some time after this, when Talos has a kubelet image for it.
ALTER TABLE "kubernetes_releases" ADD COLUMN "discovered_at" TIMESTAMPTZ(6);
