// The Quorate provider for OpenTofu and Terraform.
package main

import (
	"context"
	"log"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"

	"quorate/terraform-provider/internal/provider"
)

func main() {
	options := providerserver.ServeOpts{Address: "quorate.local/quorate/quorate"}
	if err := providerserver.Serve(context.Background(), provider.New, options); err != nil {
		log.Fatal(err)
	}
}
