-- Keeps an agent's poll from reading the request of every provisioned machine.
CREATE INDEX machine_requests_open_idx ON machine_requests (provider_id)
  WHERE phase <> 'Provisioned' OR gate_opened_at IS NOT NULL;
