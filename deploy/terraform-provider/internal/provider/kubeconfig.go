package provider

import (
	"context"
	"encoding/base64"
	"errors"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	"go.yaml.in/yaml/v4"

	"quorate/terraform-provider/internal/api"
)

// Without ttl_seconds, only a kubeconfig shorter than this gets a warning. A job's login never has the whole default hour left.
const shortDefault = 30 * time.Minute

// kubeconfig is the ephemeral resource quorate_kubeconfig.
type kubeconfig struct{ *session }

type kubeconfigModel struct {
	Cluster           string  `tfsdk:"cluster"`
	TTLSeconds        *int    `tfsdk:"ttl_seconds"`
	ExpiresAt         *string `tfsdk:"expires_at"`
	Kubeconfig        *string `tfsdk:"kubeconfig"`
	Host              *string `tfsdk:"host"`
	TLSServerName     *string `tfsdk:"tls_server_name"`
	CACertificate     *string `tfsdk:"cluster_ca_certificate"`
	ClientCertificate *string `tfsdk:"client_certificate"`
	ClientKey         *string `tfsdk:"client_key"`
}

func (kubeconfig) Metadata(_ context.Context, _ ephemeral.MetadataRequest, resp *ephemeral.MetadataResponse) {
	resp.TypeName = "quorate_kubeconfig"
}

func (kubeconfig) Schema(_ context.Context, _ ephemeral.SchemaRequest, resp *ephemeral.SchemaResponse) {
	resp.Schema.Description = "Short-lived credentials for a cluster, named like the arguments of the kubernetes and helm providers."
	resp.Schema.Attributes = map[string]schema.Attribute{
		"cluster":                schema.StringAttribute{Required: true, Description: "The cluster's name."},
		"ttl_seconds":            schema.Int64Attribute{Optional: true, Description: "Must cover the plan or the apply."},
		"expires_at":             schema.StringAttribute{Computed: true},
		"kubeconfig":             schema.StringAttribute{Computed: true, Sensitive: true},
		"host":                   schema.StringAttribute{Computed: true},
		"tls_server_name":        schema.StringAttribute{Computed: true, Description: "The gateway finds the cluster by this name."},
		"cluster_ca_certificate": schema.StringAttribute{Computed: true},
		"client_certificate":     schema.StringAttribute{Computed: true},
		"client_key":             schema.StringAttribute{Computed: true, Sensitive: true},
	}
}

func (k kubeconfig) Open(ctx context.Context, req ephemeral.OpenRequest, resp *ephemeral.OpenResponse) {
	var m kubeconfigModel
	if failed(&resp.Diagnostics, req.Config.Get(ctx, &m)) {
		return
	}
	issued, err := k.api.CreateKubeconfigWithResponse(ctx, k.tenant, m.Cluster,
		&api.CreateKubeconfigParams{IdempotencyKey: api.NewIdempotencyKey()}, api.CreateKubeconfigJSONRequestBody{TtlSeconds: m.TTLSeconds})
	if err == nil {
		err = m.set(issued.JSON201)
	}
	if reported(&resp.Diagnostics, "Cannot get a kubeconfig for cluster "+m.Cluster, err) {
		return
	}
	if warning := issued.JSON201.Warning; warning != nil && (m.TTLSeconds != nil || time.Until(issued.JSON201.ExpiresAt) < shortDefault) {
		warn(&resp.Diagnostics, "The kubeconfig for cluster "+m.Cluster+" ends early", *warning)
	}
	resp.Diagnostics.Append(resp.Result.Set(ctx, m)...)
}

// pemData is a base64 field of a kubeconfig.
type pemData string

func (p *pemData) UnmarshalText(encoded []byte) error {
	decoded, err := base64.StdEncoding.AppendDecode(nil, encoded)
	*p = pemData(decoded)
	return err
}

func (m *kubeconfigModel) set(issued *api.Kubeconfig) error {
	var file struct {
		Clusters []struct {
			Cluster struct {
				Server     string
				ServerName string  `yaml:"tls-server-name"`
				CA         pemData `yaml:"certificate-authority-data"`
			}
		}
		Users []struct {
			User struct {
				Certificate pemData `yaml:"client-certificate-data"`
				Key         pemData `yaml:"client-key-data"`
			}
		}
	}
	// The parser's error is dropped, because it can quote the key.
	if yaml.Unmarshal([]byte(issued.Kubeconfig), &file) != nil || len(file.Clusters) != 1 || len(file.Users) != 1 {
		return errors.New("The server's kubeconfig has an unexpected format. Build the provider from the server's release.")
	}
	cluster, user := file.Clusters[0].Cluster, file.Users[0].User
	m.Kubeconfig, m.ExpiresAt = &issued.Kubeconfig, timestamp(&issued.ExpiresAt)
	m.Host, m.TLSServerName, m.CACertificate = &cluster.Server, &cluster.ServerName, new(string(cluster.CA))
	m.ClientCertificate, m.ClientKey = new(string(user.Certificate)), new(string(user.Key))
	return nil
}
