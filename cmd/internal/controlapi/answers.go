package controlapi

import (
	"time"

	"github.com/guantong-net/guantong/clients/acmecert"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/cluster/live"
	"github.com/guantong-net/guantong/cluster/mux"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/transports"
)

// Reply is the server's answer to an operator's command.
type Reply struct {
	Text  string `json:"text"`
	Error string `json:"error,omitempty"`
}

// Status is the output of guantong status.
type Status struct {
	Node    wire.Status     `json:"node"`
	Record  cluster.Status  `json:"record"`
	Journal journal.Stats   `json:"journal"`
	Voice   voice.Stats     `json:"voice"`
	Trunks  map[string]bool `json:"trunks,omitempty"` // true: has an address, and is registered if it must be
	Port    *mux.Stats      `json:"port,omitempty"`   // the port for other nodes
	Files   filesync.Stats  `json:"files"`
	Link    *LinkStatus     `json:"link,omitempty"` // floor control and speech between nodes

	Certificates CertificateStatus `json:"certificates,omitzero"`
	Problems     []problem.Problem `json:"problems,omitzero"` // nil: the server has no list
	Nodes        []wire.NodeState  `json:"nodes,omitempty"`
	Starting     bool              `json:"starting,omitempty"` // it can't tell yet what is wrong
}

// LinkStatus describes how floor control and speech reach the other nodes.
type LinkStatus struct {
	Arbiter live.Arbiter      `json:"arbiter"`
	Peers   []live.PeerStatus `json:"peers"`
	Strayed uint64            `json:"strayed"` // frames that couldn't be read or forwarded
}

// CertificateStatus is a part of the output of guantong status.
type CertificateStatus struct {
	ACME   acmecert.Status `json:"acme,omitzero"`
	Limits []string        `json:"limits,omitempty"` // of the CA that devices install
	Advice string          `json:"advice,omitempty"`
}

// TestReply is one line of the server's answer: progress, the result, or an error.
type TestReply struct {
	Line    string               `json:"line,omitempty"`
	Error   string               `json:"error,omitempty"`
	Done    bool                 `json:"done,omitempty"`
	At      time.Time            `json:"at,omitzero"`
	Version string               `json:"version,omitempty"`
	Gateway wire.GatewayState    `json:"gateway"`
	Found   []transports.Finding `json:"found,omitempty"`
}

// BackupReply is one line of the server's answer: progress, the result, or an error.
type BackupReply struct {
	Progress *backup.Progress `json:"progress,omitempty"`
	Done     *backup.Result   `json:"done,omitempty"`
	Error    string           `json:"error,omitempty"`
}
