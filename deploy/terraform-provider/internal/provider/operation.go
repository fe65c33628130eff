package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"quorate/terraform-provider/internal/api"
)

const (
	firstPoll = 250 * time.Millisecond
	// The key in a cluster's private state for the operation that an apply started and did not see succeed.
	pendingKey = "pending_operation"
)

// lastPoll is the longest interval between two polls.
var lastPoll = 5 * time.Second

// wait polls an operation until it ends. It outlasts an outage of the API, because the operation does too.
func (s *session) wait(ctx context.Context, id string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	status := "unknown"
	for delay := firstPoll; api.Sleep(ctx, delay) == nil; delay = min(delay+delay/4, lastPoll) {
		found, err := s.api.GetOperationWithResponse(ctx, s.tenant, id, nil)
		switch {
		case api.IsRefusal(err):
			return err
		case err == nil && found.JSON200.FinishedAt != nil:
			return outcome(found.JSON200)
		case err == nil:
			status = fmt.Sprintf("%s %s", found.JSON200.State, found.JSON200.Message)
		case ctx.Err() == nil:
			status = err.Error()
		}
	}
	reason := "The run was interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		reason = fmt.Sprintf("The operation did not finish within %s", timeout)
	}
	return fmt.Errorf("%s. The operation continues on the server; to follow it: quorate operation watch %s\n\nLast status: %s", reason, id, status)
}

func outcome(operation *api.Operation) error {
	if operation.State == api.OperationStateSucceeded {
		return nil
	}
	message := operation.Message
	if operation.Error != nil {
		message = fmt.Sprintf("%s (%s)", operation.Error.Message, operation.Error.Code)
	}
	return fmt.Errorf("Operation %s ended as %s: %s\n\nFor details: quorate cluster explain %s", operation.Id, operation.State, message, orZero(operation.Cluster))
}

// isSettled is false for a failed operation too, so that repeating a failed apply does not report success.
// It also acknowledges a creation, if the apply that saved it could not reach the server.
func (s *session) isSettled(ctx context.Context, id string) (bool, error) {
	found, err := s.api.GetOperationWithResponse(ctx, s.tenant, id, nil)
	if err != nil {
		if api.HasCode(err, "OPERATION_NOT_FOUND") {
			return true, nil
		}
		return false, err
	}
	// A token that may only read cannot acknowledge, and can still refresh.
	if found.JSON200.AwaitsAcknowledgement && s.acknowledge(ctx, id) != nil {
		return false, nil
	}
	return found.JSON200.FinishedAt != nil && found.JSON200.State != api.OperationStateFailed, nil
}

// acknowledge tells the server that a state has the created cluster. It succeeds for only one state.
func (s *session) acknowledge(ctx context.Context, id string) error {
	_, err := s.api.AcknowledgeOperationWithResponse(context.WithoutCancel(ctx), s.tenant, id,
		&api.AcknowledgeOperationParams{IdempotencyKey: api.NewIdempotencyKey()}, api.AcknowledgeOperationJSONRequestBody{})
	return err
}

// privateState stands for a type that the framework does not export.
type privateState interface {
	GetKey(ctx context.Context, key string) ([]byte, diag.Diagnostics)
	SetKey(ctx context.Context, key string, value []byte) diag.Diagnostics
}

// pendingOperation returns an empty ID if there is none.
func pendingOperation(ctx context.Context, private privateState, diags *diag.Diagnostics) (id string) {
	if value, more := private.GetKey(ctx, pendingKey); !failed(diags, more) && value != nil {
		reported(diags, "Cannot read the private state", json.Unmarshal(value, &id))
	}
	return id
}

func setPendingOperation(ctx context.Context, private privateState, id string, diags *diag.Diagnostics) {
	diags.Append(private.SetKey(ctx, pendingKey, []byte(strconv.Quote(id)))...)
}
