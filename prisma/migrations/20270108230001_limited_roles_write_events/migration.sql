-- A role that is limited to some clusters sends commands that record an event. The policy keeps it to its own clusters.
GRANT INSERT, UPDATE (count, last_at, topic) ON events TO quorate_cluster;
