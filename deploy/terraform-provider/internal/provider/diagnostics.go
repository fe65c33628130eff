package provider

import (
	"strings"
	"unicode"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// failed adds the diagnostics of a framework call, and reports whether there is any error.
func failed(all *diag.Diagnostics, more diag.Diagnostics) bool {
	all.Append(more...)
	return all.HasError()
}

// reported adds the error, if there is one.
func reported(all *diag.Diagnostics, summary string, err error) bool {
	if err != nil {
		all.AddError(plain(summary), plain(err.Error()))
	}
	return err != nil
}

func warn(all *diag.Diagnostics, summary, detail string) {
	all.AddWarning(plain(summary), plain(detail))
}

// plain replaces control characters, because the server's messages can quote users' text.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
