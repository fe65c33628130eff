//go:build quickpoll

package provider

// The tests build with this tag, so that an apply ends as soon as its operation does.
func init() { lastPoll = firstPoll }
