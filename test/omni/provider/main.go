// A small infrastructure provider on Omni's client. It creates machines in Quorate's simulator.
//
// Like Proxmox's, it takes the lowest free ID for each machine, which only its stored state knows, and deletes by that
// ID. If the bridge loses that state, a machine is doubled or left over.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"github.com/cosi-project/runtime/pkg/resource"
	"github.com/cosi-project/runtime/pkg/resource/meta"
	"github.com/cosi-project/runtime/pkg/resource/protobuf"
	"github.com/cosi-project/runtime/pkg/resource/typed"
	"github.com/siderolabs/omni/client/pkg/client"
	"github.com/siderolabs/omni/client/pkg/infra"
	"github.com/siderolabs/omni/client/pkg/infra/provision"
	resources "github.com/siderolabs/omni/client/pkg/omni/resources/infra"
	"go.uber.org/zap"
	"google.golang.org/protobuf/types/known/structpb"
)

const schema = `{
  "type": "object",
  "properties": {
    "cores": {"type": "integer", "minimum": 1},
    "memory": {"type": "integer", "minimum": 2048},
    "pool": {"type": "string"}
  },
  "required": ["cores", "memory", "pool"]
}`

var (
	id        = flag.String("id", "simulated", "the provider's ID")
	simulator = flag.String("simulator", "", "the URL of the simulator's control API")
)

type (
	machineKind struct{}
	machine     = typed.Resource[protobuf.ResourceSpec[structpb.Struct, *structpb.Struct], machineKind]
	step        = provision.Context[*machine]
	provisioner struct{}
)

func (machineKind) ResourceDefinition() meta.ResourceDefinitionSpec {
	return meta.ResourceDefinitionSpec{
		Type:             infra.ResourceType("Machine", *id),
		DefaultNamespace: resource.Namespace(infra.ResourceNamespace(*id)),
	}
}

func field(state *machine, name string) string {
	return state.TypedSpec().Value.GetFields()[name].GetStringValue()
}

func (provisioner) ProvisionSteps() []provision.Step[*machine] {
	return []provision.Step[*machine]{provision.NewStep("prepare", prepare), provision.NewStep("create", create)}
}

func prepare(ctx context.Context, logger *zap.Logger, request step) error {
	if field(request.State, "ref") != "" {
		return nil
	}
	schematic, err := request.GenerateSchematicID(ctx, logger, provision.WithoutConnectionParams())
	if err != nil {
		return err
	}
	ref, err := call(ctx, http.MethodPost, "/next-id", nil)
	if err != nil {
		return err
	}
	request.State.TypedSpec().Value, err = structpb.NewStruct(map[string]any{"ref": ref, "schematic": schematic})
	return err
}

func create(ctx context.Context, _ *zap.Logger, request step) error {
	var data struct {
		Cores, Memory int
		Pool          string
	}
	if err := request.UnmarshalProviderData(&data); err != nil {
		return err
	}
	// Quorate reserves the hostname, which the vSphere provider also sets with a patch.
	name := request.GetRequestID()
	patch := fmt.Sprintf("machine: {sysctls: {vm.swappiness: '7'}}\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: %s\n", name)
	if err := request.CreateConfigPatch(ctx, "000-"+name, []byte(patch)); err != nil {
		return err
	}
	_, err := call(ctx, http.MethodPut, "/machines/"+field(request.State, "ref"), map[string]any{
		"requestId":    name,
		"site":         data.Pool,
		"cpus":         data.Cores,
		"memoryBytes":  data.Memory << 20,
		"talosVersion": request.GetTalosVersion(),
		"schematicId":  field(request.State, "schematic"),
		"kernelArgs":   request.ConnectionParams.KernelArgs,
	})
	return err
}

func (provisioner) Deprovision(ctx context.Context, _ *zap.Logger, state *machine, _ *resources.MachineRequest) error {
	if field(state, "ref") == "" {
		return nil
	}
	_, err := call(ctx, http.MethodDelete, "/machines/"+field(state, "ref"), nil)
	return err
}

func call(ctx context.Context, method, path string, body any) (string, error) {
	encoded, err := json.Marshal(body)
	if err != nil {
		return "", err
	}
	request, err := http.NewRequestWithContext(ctx, method, *simulator+path, bytes.NewReader(encoded))
	if err != nil {
		return "", err
	}
	request.Header.Set("Authorization", "Bearer "+os.Getenv("SIMULATOR_TOKEN"))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= 300 {
		return "", errors.New(string(text))
	}
	return string(text), err
}

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	provider, err := infra.NewProvider(*id, provisioner{}, infra.ProviderConfig{Name: "Simulated", Schema: schema})
	if err != nil {
		log.Fatal(err)
	}
	err = provider.Run(ctx, zap.Must(zap.NewProduction()),
		infra.WithOmniEndpoint(os.Getenv("OMNI_ENDPOINT")),
		infra.WithClientOptions(client.WithServiceAccount(os.Getenv("OMNI_SERVICE_ACCOUNT_KEY"))),
		infra.WithEncodeRequestIDsIntoTokens(),
		infra.WithConcurrency(4),
	)
	if err != nil {
		log.Fatal(err)
	}
}
