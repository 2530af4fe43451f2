package site

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"time"
)

// Status is a node's status for operators, as far as drills need it.
type Status struct {
	Record struct {
		Role      string `json:"role"`
		Leader    string `json:"leader"`
		Epoch     uint64 `json:"epoch"` // the Raft term
		LastIndex uint64 `json:"last_index"`
		Applied   uint64 `json:"applied"`
		Held      int    `json:"held"` // commands that only this node has accepted so far
		Fault     string `json:"fault"`
		Version   uint32 `json:"cluster_version"`
		Knows     uint32 `json:"knows_version"` // the highest cluster version that its program knows
		Nodes     []struct {
			ID   string `json:"id"`
			Role string `json:"role"`
		} `json:"nodes"`
	} `json:"record"`
}

// statusLimit is how long a node may take to answer. A stopped one never does.
const statusLimit = 300 * time.Millisecond

// Status returns the node's status, or the zero Status if the node doesn't answer.
func (n *Node) Status() (st Status) {
	ctx, cancel := context.WithTimeout(context.Background(), statusLimit)
	defer cancel()
	if n.control(ctx, "status", &st) != nil {
		return Status{}
	}
	return st
}

// Command runs an operator's command at the node, as guantong NAME does, and returns the answer.
func (n *Node) Command(ctx context.Context, line string) (string, error) {
	var answer struct{ Text, Error string }
	if err := n.control(ctx, line, &answer); err != nil {
		return "", err
	}
	if answer.Error != "" {
		return "", fmt.Errorf("site: %s: %s: %s", n.ID, line, answer.Error)
	}
	return answer.Text, nil
}

// control sends a line to the control socket in the node's data folder. That needs no network.
func (n *Node) control(ctx context.Context, line string, answer any) error {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "unix", filepath.Join(n.Data(), "control.sock"))
	if err != nil {
		return fmt.Errorf("site: %s: %w", n.ID, err)
	}
	defer conn.Close()
	if at, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(at); err != nil {
			return fmt.Errorf("site: %s: %w", n.ID, err)
		}
	}
	_, err = io.WriteString(conn, line+"\n")
	if err = errors.Join(err, json.NewDecoder(conn).Decode(answer)); err != nil {
		return fmt.Errorf("site: %s: %s: %w", n.ID, line, err)
	}
	return nil
}
