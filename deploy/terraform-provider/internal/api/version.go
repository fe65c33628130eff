package api

import (
	"fmt"
	"net/http"
	"slices"
)

// Version is the release of Quorate that the provider belongs to. install.sh sets it.
var Version = "unknown"

// Mismatch adds both versions and the fix to err, unless the server that sent the response has the provider's version.
func Mismatch(response *http.Response, err error) error {
	server := response.Header.Get("X-Quorate-Version")
	if server == "" || server == Version {
		return err
	}
	return fmt.Errorf("This provider is version %[1]s, but the server is version %[2]s. Install the provider of version %[2]s. "+
		"If Quorate is being upgraded, try again once every server is.\n\n%[3]w", Version, server, err)
}

// isUnknownToServer reports whether the server lacks the route or a field of the request.
func (p *Problem) isUnknownToServer() bool {
	isUnknownField := func(v Violation) bool { return v.Code == "FIELD_UNKNOWN" }
	return p.Code == "ROUTE_NOT_FOUND" ||
		(p.Code == "REQUEST_INVALID" && p.Errors != nil && slices.ContainsFunc(*p.Errors, isUnknownField))
}
