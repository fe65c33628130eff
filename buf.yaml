version: v2
modules:
  - path: proto
lint:
  use: [STANDARD]
  # The Talos and discovery protos are upstream formats, so their names cannot change.
  ignore: [proto/talos]
breaking:
  use: [WIRE_JSON]
