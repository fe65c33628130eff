package provider

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"quorate/terraform-provider/internal/api"
)

// The API's maximum. The configuration has read the files already, so their paths may go up any number of folders.
const fileDepth = 100

func (m clusterModel) body() api.SyncTemplateJSONRequestBody {
	files := map[string]string{}
	for name, content := range m.Files.Elements() {
		files[name] = content.(types.String).ValueString()
	}
	return api.SyncTemplateJSONRequestBody{
		Template: m.Template.ValueString(), Files: &files, FileName: new(m.shownName()), Depth: new(fileDepth),
	}
}

// shownName is the template's name in error messages. Without a file_name, that is the argument which holds it.
func (m clusterModel) shownName() string {
	if name := m.FileName.ValueString(); name != "" && name != defaultFileName {
		return name
	}
	return "template"
}

func queryFlag[T ~string](value types.Bool) *T {
	return new(T(strconv.FormatBool(value.ValueBool())))
}

func (c cluster) preview(ctx context.Context, m clusterModel) (*api.SyncPreview, error) {
	preview, err := c.api.PreviewTemplateWithResponse(ctx, c.tenant, &api.PreviewTemplateParams{
		AllowUnprotected: queryFlag[api.PreviewTemplateParamsAllowUnprotected](m.AllowUnprotected),
	}, api.PreviewTemplateJSONRequestBody(m.body()))
	if err != nil {
		return nil, m.hideValuesOf(err)
	}
	// Without the effects, a plan would consent to a change that nobody has seen.
	if preview.JSON200.Effects == nil {
		return nil, api.Mismatch(preview.HTTPResponse, errors.New("The server's preview does not name the change's effects."))
	}
	m.hideValues(preview.JSON200.Violations)
	m.hideValues(preview.JSON200.Warnings)
	return preview.JSON200, nil
}

// sync applies exactly the preview, and returns the ID of the operation. The server refuses it if the preview is stale.
func (c cluster) sync(ctx context.Context, m clusterModel, preview *api.SyncPreview) (*api.SyncedTemplate, error) {
	if preview.Reduced {
		return nil, errOnlyPreviewed
	}
	if preview.Token == nil {
		return nil, violationList(preview.Violations)
	}
	accept, err := consent(m.Effects, preview.Effects)
	if err != nil {
		return nil, err
	}
	synced, err := c.api.SyncTemplateWithResponse(ctx, c.tenant, &api.SyncTemplateParams{
		AllowUnprotected:     queryFlag[api.SyncTemplateParamsAllowUnprotected](m.AllowUnprotected),
		AwaitAcknowledgement: new(api.SyncTemplateParamsAwaitAcknowledgementTrue),
		Accept:               accept,
		PreviewToken:         preview.Token,
		IdempotencyKey:       api.NewIdempotencyKey(),
	}, m.body())
	if err != nil {
		return nil, m.hideValuesOf(err)
	}
	return synced.JSON202, nil
}

type violationList []api.Violation

func (list violationList) Error() string {
	var texts []string
	for _, violation := range list {
		texts = append(texts, violation.String())
	}
	return strings.Join(texts, "\n\n")
}

// describe lists the changed fields without their values, and then what happens to the machines.
// Terraform does not wrap indented lines.
func describe(preview *api.SyncPreview) (text string, isDestructive bool) {
	var lines []string
	for _, field := range orZero(preview.Fields) {
		lines = append(lines, fmt.Sprintf("  %s %s", field.Path, field.Change))
	}
	if len(lines) > 0 {
		lines = append(lines, "")
	}
	for index, consequence := range preview.Consequences {
		lines = append(lines, fmt.Sprintf("%d. %s", index+1, consequence.What))
		isDestructive = isDestructive || consequence.Destructive
	}
	return strings.TrimRight(strings.Join(lines, "\n"), "\n"), isDestructive
}
