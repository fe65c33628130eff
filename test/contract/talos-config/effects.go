package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/siderolabs/talos/pkg/machinery/config"
	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/config/configpatcher"
	"github.com/siderolabs/talos/pkg/machinery/config/generate"
	"github.com/siderolabs/talos/pkg/machinery/config/generate/secrets"
	"github.com/siderolabs/talos/pkg/machinery/config/machine"
)

// comparison holds a user's patches, and the config that Quorate has rendered with them.
type comparison struct {
	Patches []string `json:"patches"`
	Worker  bool     `json:"worker"`
	Ours    string   `json:"ours"`
}

type effects map[string]any

// compare returns the effects of the patches on the config of `talosctl gen config`, and those of Quorate's config.
func compare(bundle *secrets.Bundle, c comparison) [2]effects {
	return [2]effects{effectsOf(patched(bundle, c)), effectsOf(configloader.NewFromBytes([]byte(c.Ours)))}
}

func patched(bundle *secrets.Bundle, c comparison) (config.Provider, error) {
	input, err := generate.NewInput("demo", "https://demo.example:6443", "1.36.8",
		generate.WithSecretsBundle(bundle), generate.WithClusterDiscovery(true), generate.WithInstallDisk("/dev/sda"))
	if err != nil {
		return nil, err
	}

	role := machine.TypeControlPlane
	if c.Worker {
		role = machine.TypeWorker
	}

	base, err := input.Config(role)
	if err != nil {
		return nil, err
	}

	patches, err := configpatcher.LoadPatches(c.Patches)
	if err != nil {
		return nil, err
	}

	output, err := configpatcher.Apply(configpatcher.WithConfig(base), patches)
	if err != nil {
		return nil, err
	}

	return output.Config()
}

// effectsOf reads a config through the accessors that Talos's controllers use, which hide the form it is written in.
func effectsOf(c config.Provider, err error) effects {
	if err == nil {
		_, err = c.ValidateAsClient(metal{})
	}

	if err != nil {
		return effects{"error": err.Error()}
	}

	all := ofMachine(c)
	if c.Machine().Type().IsControlPlane() {
		maps.Copy(all, ofComponents(c))
		maps.Copy(all, ofAPIServer(c))
	}

	return all
}

func ofMachine(c config.Provider) effects {
	kubelet, node, network := c.K8sKubeletConfig(), c.K8sNodeConfig(), c.K8sNetworkConfig()
	all := effects{
		"kubelet":     []any{kubelet.ExtraArgs(), kubelet.ExtraConfig(), kubelet.ClusterDNS(), kubelet.ExtraMounts()},
		"seccomp":     kubelet.DefaultRuntimeSeccompProfileEnabled(),
		"node":        []any{node.SkipNodeRegistration(), node.RegisterWithFQDN(), node.NodeIP().ValidSubnets()},
		"labels":      node.Labels(),
		"annotations": node.Annotations(),
		"taints":      node.Taints(),
		"network":     []any{network.DNSDomain(), network.PodCIDRs(), network.ServiceCIDRs()},
	}

	if credentials := c.K8sCredentialProviderConfig(); credentials != nil {
		all["credentials"] = credentials.Configuration()
	}

	if prism := c.K8sKubePrismConfig(); prism != nil {
		all["kubePrism"] = prism.Port()
	}

	if dns := c.NetworkHostDNSConfig(); dns != nil && dns.HostDNSEnabled() {
		all["hostDNS"] = []bool{dns.ForwardKubeDNSToHost(), dns.ResolveMemberNames()}
	}

	for i, service := range c.DiscoveryServiceConfigs() {
		all[fmt.Sprint("discovery", i)] = service.Endpoint().String()
	}

	return all
}

func ofComponents(c config.Provider) effects {
	manager, scheduler, proxy := c.K8sControllerManagerConfig(), c.K8sSchedulerConfig(), c.K8sProxyConfig()
	managerFlags := map[string][]string{}

	for _, subnet := range c.K8sNetworkConfig().PodCIDRs() {
		if subnet.Addr().Is4() {
			managerFlags["node-cidr-mask-size-ipv4"] = []string{strconv.Itoa(c.K8sNetworkConfig().NodeCIDRMaskSizeIPv4())}
		} else {
			managerFlags["node-cidr-mask-size-ipv6"] = []string{strconv.Itoa(c.K8sNetworkConfig().NodeCIDRMaskSizeIPv6())}
		}
	}

	maps.Copy(managerFlags, manager.ExtraArgs())

	all := effects{
		"controllerManager": []any{manager.Enabled(), managerFlags, manager.Env(), manager.Resources().CPURequests()},
		"scheduler":         []any{scheduler.Enabled(), scheduler.ExtraArgs(), scheduler.Env(), scheduler.Config()},
		"proxy":             []any{proxy.Enabled(), proxy.Mode(), proxy.ExtraArgs()},
		"coreDNS":           []any{c.K8sCoreDNSConfig().Enabled(), c.K8sCoreDNSConfig().Image()},
	}

	if flannel := c.K8sFlannelCNIConfig(); flannel != nil {
		all["flannel"] = []any{flannel.BackendType(), flannel.ExtraArgs(), flannel.KubeNetworkPoliciesEnabled()}
	}

	return all
}

func ofAPIServer(c config.Provider) effects {
	server, accounts := c.K8sAPIServerConfig(), c.K8sServiceAccountConfig()
	flags := map[string][]string{
		"service-account-issuer": append([]string{accounts.IssuerURL()}, accounts.AcceptedIssuers()...),
		"api-audiences":          accounts.APIAudiences(),
	}
	maps.Copy(flags, server.ExtraArgs())

	plugins := effects{}
	for _, plugin := range c.K8sAdmissionControlPluginConfigs() {
		plugins[plugin.Name()] = plugin.Configuration()
	}

	var authorizers []effects
	for _, one := range c.K8sAuthorizerConfigs() {
		authorizers = append(authorizers, effects{"name": one.Name(), "type": one.Type(), "webhook": one.Webhook()})
	}

	for i, added := range []effects{{"name": "node", "type": "Node"}, {"name": "rbac", "type": "RBAC"}} {
		isPresent := slices.ContainsFunc(authorizers, func(one effects) bool { return one["type"] == added["type"] })
		if server.InjectDefaultAuthorizers() && !isPresent {
			authorizers = slices.Insert(authorizers, i, added)
		}
	}

	return effects{
		"apiServer":   []any{flags, server.Env(), server.APIPort(), server.CertSANs(), server.Resources().MemoryLimits()},
		"admission":   plugins,
		"audit":       c.K8sAuditPolicyConfig().Configuration(),
		"authorizers": authorizers,
	}
}
