package provider

import (
	"errors"
	"regexp"
	"strings"

	"quorate/terraform-provider/internal/api"
)

var capital = regexp.MustCompile(`[A-Z]`)

// Other arguments have the name of their request field in snake case, and a tenant's limits start with max_.
var renamedFields = map[string]string{"provider": "provider_name", "classes": "class_quotas", "sizes": "size_quotas"}

// nameArguments replaces the request fields in a refusal, such as /memoryBytes, with the resource's arguments.
func (o object[M]) nameArguments(err error) error {
	problem, ok := errors.AsType[*api.Problem](err)
	if !ok {
		return err
	}
	for index, violation := range orZero(problem.Errors) {
		parts := strings.Split(strings.TrimPrefix(strings.TrimPrefix(violation.Path, "/quota"), "/"), "/")
		field := strings.ToLower(capital.ReplaceAllString(parts[0], "_$0"))
		for _, name := range []string{field, "max_" + field, renamedFields[field]} {
			if _, isArgument := o.attributes[name]; isArgument {
				parts[0] = name
				(*problem.Errors)[index].Path = strings.Join(parts, ".")
			}
		}
	}
	return err
}
