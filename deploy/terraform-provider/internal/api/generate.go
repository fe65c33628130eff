// Package api is the client of Quorate's REST API. Most of it is generated from the OpenAPI document.
package api

// Unlike "go tool", "go run" follows the compiler flags in GOFLAGS, so it shares the build cache with the provider.
//go:generate go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen -config codegen.yaml ../../../../docs/reference/openapi.json
