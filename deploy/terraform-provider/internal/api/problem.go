package api

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Error gives the reason, the violations and the fix.
func (p *Problem) Error() string {
	lines := []string{p.Title + "."}
	if p.Detail != nil && *p.Detail != "" {
		lines[0] = p.Title + ": " + *p.Detail
	}
	if p.Errors != nil {
		for _, violation := range *p.Errors {
			lines = append(lines, violation.String())
		}
	}
	lines = append(lines, p.Help, fmt.Sprintf("Code %s, request %s", p.Code, p.RequestId))
	return strings.Join(lines, "\n\n")
}

// String gives the place, the reason and the fix.
func (v Violation) String() string {
	var parts []string
	if v.File != nil {
		place := *v.File
		for _, number := range []*int{v.Line, v.Column} {
			if number != nil {
				place += fmt.Sprintf(":%d", *number)
			}
		}
		parts = append(parts, place)
	}
	if v.Path != "" {
		parts = append(parts, v.Path)
	}
	text := strings.Join(append(parts, v.Reason), ": ")
	if v.Remedy != "" {
		text += "\nFix: " + v.Remedy
	}
	return text
}

// HasCode reports whether the server refused a request with one of these problem codes.
func HasCode(err error, codes ...string) bool {
	problem, ok := errors.AsType[*Problem](err)
	return ok && slices.Contains(codes, problem.Code)
}

// IsRefusal reports whether the server answered that repeating the request would not help.
func IsRefusal(err error) bool {
	problem, ok := errors.AsType[*Problem](err)
	return ok && !problem.Retryable
}
