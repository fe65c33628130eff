// Command talos-config prints what Talos's own config library makes of machine configs.
// It reads a JSON array of configs on standard input, and writes an array of verdicts.
// With the argument `compare`, it reads comparisons and writes pairs of effects; see effects.go.
package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/config/generate/secrets"
)

// metal is the runtime mode of a machine that installs Talos to its disk.
type metal struct{}

func (metal) String() string        { return "metal" }
func (metal) RequiresInstall() bool { return true }
func (metal) InContainer() bool     { return false }

type verdict struct {
	Error     string         `json:"error,omitempty"`
	Flannel   bool           `json:"flannel"`
	KubeProxy bool           `json:"kubeProxy"`
	Kubelet   map[string]any `json:"kubelet"`
}

func judge(text string) verdict {
	config, err := configloader.NewFromBytes([]byte(text))
	if err == nil {
		_, err = config.ValidateAsClient(metal{})
	}

	if err != nil {
		return verdict{Error: err.Error()}
	}

	proxy := config.K8sProxyConfig()

	return verdict{
		Flannel:   config.K8sFlannelCNIConfig() != nil,
		KubeProxy: proxy != nil && proxy.Enabled(),
		Kubelet:   config.K8sKubeletConfig().ExtraConfig(),
	}
}

func answerEach[In, Out any](answer func(In) Out) {
	var inputs []In
	if err := json.NewDecoder(os.Stdin).Decode(&inputs); err != nil {
		log.Fatal(err)
	}

	outputs := make([]Out, len(inputs))
	for i, input := range inputs {
		outputs[i] = answer(input)
	}

	if err := json.NewEncoder(os.Stdout).Encode(outputs); err != nil {
		log.Fatal(err)
	}
}

func main() {
	if len(os.Args) < 2 {
		answerEach(judge)

		return
	}

	bundle, err := secrets.NewBundle(secrets.NewClock(), nil)
	if err != nil {
		log.Fatal(err)
	}

	answerEach(func(c comparison) [2]effects { return compare(bundle, c) })
}
