// Package api is the client of Quorate's REST API. Most of it is generated from the OpenAPI document.
package api

//go:generate go tool oapi-codegen -config codegen.yaml ../../../../docs/reference/openapi.json
