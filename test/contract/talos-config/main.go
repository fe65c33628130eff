// Command talos-config prints what Talos's own config library makes of machine configs.
// It reads a JSON array of configs on standard input, and writes an array of verdicts.
package main

import (
	"encoding/json"
	"log"
	"os"

	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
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

func main() {
	var configs []string
	if err := json.NewDecoder(os.Stdin).Decode(&configs); err != nil {
		log.Fatal(err)
	}

	verdicts := make([]verdict, len(configs))
	for i, config := range configs {
		verdicts[i] = judge(config)
	}

	if err := json.NewEncoder(os.Stdout).Encode(verdicts); err != nil {
		log.Fatal(err)
	}
}
