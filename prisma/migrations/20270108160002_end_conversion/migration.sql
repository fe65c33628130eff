-- Hides the converted rows from the schema's owner again. Lock cost: catalog changes.
DROP POLICY converting ON fleet_upgrades;
DROP POLICY converting ON fleet_upgrade_clusters;
DROP POLICY converting ON events;
