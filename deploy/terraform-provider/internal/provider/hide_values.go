package provider

import (
	"errors"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"quorate/terraform-provider/internal/api"
)

// Terraform does not tell a provider which values are sensitive, so the server's messages lose all values of the template.
// A message keeps its file, line and field.
const hidden = "(value)"

var (
	// A key with its colon, or a word of a value.
	yamlToken = regexp.MustCompile(`"[^"\s]*":|[^\s"',\[\]{}]+`)
	comment   = regexp.MustCompile(`(^|\s)#.*`)
	letters   = regexp.MustCompile(`[\pL\pN]{4,}`)
	quoted    = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	word      = regexp.MustCompile(`[^\s"',;()\[\]{}]+`)
	// The resource exports the versions, and the kinds are the format's own words.
	publicKeys  = []string{"kind:", "version:"}
	publicWords = []string{"true", "false", "null"}
)

// valueSet holds the words of some values, and their longer runs of letters and digits.
type valueSet map[string]bool

func valuesOf(lines []string) valueSet {
	values := valueSet{}
	for _, line := range lines {
		previous := ""
		for _, token := range yamlToken.FindAllString(line, -1) {
			if !strings.HasSuffix(token, ":") && len(token) > 2 && !slices.Contains(publicKeys, previous) && !slices.Contains(publicWords, token) {
				values[strings.TrimRight(token, ".")] = true
				for _, run := range letters.FindAllString(token, -1) {
					values[run] = true
				}
			}
			previous = token
		}
	}
	return values
}

// has also finds a value that the server has shortened or escaped.
func (values valueSet) has(text string) bool {
	text = strings.TrimRight(text, ".:?")
	if start, isCut := strings.CutSuffix(text, "…"); isCut && len(start) > 2 {
		for value := range values {
			if strings.HasPrefix(value, start) {
				return true
			}
		}
	}
	return values[text] || slices.ContainsFunc(letters.FindAllString(text, -1), func(run string) bool { return values[run] })
}

func (values valueSet) hideWords(text string) string {
	return word.ReplaceAllStringFunc(text, func(found string) string {
		if !values.has(found) {
			return found
		}
		return hidden + found[len(strings.TrimRight(found, ".:?")):]
	})
}

func (values valueSet) hideQuoted(text string) string {
	return quoted.ReplaceAllStringFunc(text, func(found string) string {
		if slices.ContainsFunc(word.FindAllString(found, -1), values.has) {
			return hidden
		}
		return found
	})
}

// sources returns the lines of the template and of each file.
func (m clusterModel) sources() map[string][]string {
	body := m.body()
	sources := map[string][]string{}
	for name, text := range *body.Files {
		sources[path.Clean(name)] = strings.Split(text, "\n")
	}
	sources[path.Clean(m.shownName())] = strings.Split(body.Template, "\n")
	return sources
}

// entryAt returns a line and the more indented ones after it, without comments.
func entryAt(lines []string, number int) (entry []string) {
	indent := func(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
	for index, line := range lines[number-1:] {
		if index > 0 && strings.TrimSpace(line) != "" && indent(line) <= indent(lines[number-1]) {
			break
		}
		entry = append(entry, comment.ReplaceAllString(line, ""))
	}
	return entry
}

// hideValues hides any word of the violation's own entry, and any quoted text with a value from elsewhere.
func (m clusterModel) hideValues(violations []api.Violation) {
	if len(violations) == 0 {
		return
	}
	sources := m.sources()
	all := valuesOf(slices.Concat(slices.Collect(maps.Values(sources))...))
	for index, violation := range violations {
		own := valueSet{}
		if lines, line := sources[path.Clean(orZero(violation.File))], orZero(violation.Line); line > 0 && line <= len(lines) {
			own = valuesOf(entryAt(lines, line))
		}
		violations[index].Reason = own.hideWords(all.hideQuoted(violation.Reason))
		violations[index].Remedy = own.hideWords(own.hideQuoted(violation.Remedy))
	}
}

func (m clusterModel) hideValuesOf(err error) error {
	if problem, ok := errors.AsType[*api.Problem](err); ok && len(orZero(problem.Errors)) > 0 {
		m.hideValues(*problem.Errors)
		// It may repeat the first violation.
		problem.Detail = nil
	}
	return err
}
