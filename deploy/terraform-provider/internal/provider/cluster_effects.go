package provider

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

func effectText(effect api.Effect) string { return fmt.Sprintf("%s: %s", effect.Kind, effect.What) }

// effectsOf is the value of the attribute effects, which is null for a change that needs no consent.
func effectsOf(effects []api.Effect) types.List {
	if len(effects) == 0 {
		return types.ListNull(types.StringType)
	}
	var values []attr.Value
	for _, effect := range effects {
		values = append(values, types.StringValue(effectText(effect)))
	}
	return types.ListValueMust(types.StringType, values)
}

func describeEffects(effects []api.Effect) string {
	var lines []string
	for _, effect := range effects {
		lines = append(lines, effectText(effect))
		if effect.Remedy != nil {
			lines = append(lines, "  "+*effect.Remedy)
		}
	}
	return strings.Join(lines, "\n")
}

// consent returns the sync's parameter accept. It fails unless the plan showed exactly these effects.
func consent(planned types.List, effects []api.Effect) (*string, error) {
	if len(effects) == 0 {
		return nil, nil
	}
	if !planned.Equal(effectsOf(effects)) {
		return nil, errors.New("The change has effects that the plan did not show, so nothing was applied. Create a new plan.\n\n" + describeEffects(effects))
	}
	var kinds []string
	for _, effect := range effects {
		kinds = append(kinds, string(effect.Kind))
	}
	return new(strings.Join(slices.Compact(kinds), ",")), nil
}
