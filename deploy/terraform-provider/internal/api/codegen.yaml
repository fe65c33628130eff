# The client covers only these operations and the schemas that they use.
package: api
output: client.gen.go
generate:
  models: true
  client: true
compatibility:
  # Otherwise a new enum value in one schema can rename the constants of another.
  always-prefix-enum-values: true
output-options:
  include-operation-ids:
    - whoAmI
    - createJobLogin
    - getOptions
    - previewTemplate
    - syncTemplate
    - exportTemplate
    - getCluster
    - getServiceAddresses
    - deleteCluster
    - getOperation
    - listOperations
    - acknowledgeOperation
    - createKubeconfig
    - createMachineClass
    - getMachineClass
    - deleteMachineClass
    - createMachineJoinToken
    - getMachineJoinToken
    - revokeMachineJoinToken
    - createToken
    - getToken
    - reissueToken
    - deleteToken
    - createRoleBinding
    - getRoleBinding
    - deleteRoleBinding
    - createTenant
    - getTenant
    - updateTenant
    - deleteTenant
    - getQuota
    - putQuota
    - getSize
    - putSize
    - retireSize
    - restoreSize
    - createWebhook
    - getWebhook
    - updateWebhook
    - deleteWebhook
