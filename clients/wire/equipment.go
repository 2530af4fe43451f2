package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// EquipmentForm says what can be set for one sort of device.
type EquipmentForm struct {
	Key     string           `json:"key"`                // as in the configuration file
	Title   problem.Phrase   `json:"title"`              // what it is called
	Hint    problem.Phrase   `json:"hint,omitzero"`      // what to know first
	OneNode bool             `json:"one_node,omitempty"` // it belongs to one node; otherwise each node has it
	Single  bool             `json:"single,omitempty"`   // a site has one at most
	Fields  []EquipmentField `json:"fields"`             // in the order to show
}

// EquipmentField is one setting.
type EquipmentField struct {
	Key     string         `json:"key"`               // as in the configuration file, with dots between levels
	Label   problem.Phrase `json:"label"`             // what it is called
	Hint    problem.Phrase `json:"hint,omitzero"`     // how to fill it in
	Example string         `json:"example,omitempty"` // a default or a sample
	// Type is one of: text, number, duration, switch, pairs, table, unit, group, position, site, sound, secret, certificates
	Type     string            `json:"type"`
	List     bool              `json:"list,omitempty"`     // it takes several values
	Choices  []EquipmentChoice `json:"choices,omitempty"`  // nothing else can be set
	Columns  []EquipmentField  `json:"columns,omitempty"`  // of a table
	Required bool              `json:"required,omitempty"` // it can't be empty
	Rare     bool              `json:"rare,omitempty"`     // few people need it
}

// EquipmentChoice is a setting's value, or its beginning.
type EquipmentChoice struct {
	Value string         `json:"value"`          // as it is set
	Label problem.Phrase `json:"label"`          // as it is shown
	Then  string         `json:"then,omitempty"` // what follows it; one of: serial_port, host_port
}

// Equipment is a device that was set up by the API.
type Equipment struct {
	ID       fusion.ID      `json:"id"`                // chosen by whoever added it
	Form     string         `json:"form"`              // its form's key
	Name     string         `json:"name"`              // as among the gateways
	Node     string         `json:"node,omitempty"`    // missing: each node has it
	Settings map[string]any `json:"settings"`          // by its fields' keys
	Secrets  []string       `json:"secrets,omitempty"` // the keys of the secrets that are set
	Revision uint64         `json:"revision"`          // rises with each change
	By       string         `json:"by"`                // who changed it last
	At       state.Millis   `json:"at"`                // when
}

// EquipmentChange adds or changes a device.
type EquipmentChange struct {
	Form     string         `json:"form"`     // its form's key
	Settings map[string]any `json:"settings"` // all of them, by its fields' keys
	// Secrets has the new ones, and "" for one that is removed. The others stay, unless a setting changes that could
	// send them elsewhere.
	Secrets  map[string]string `json:"secrets,omitempty"`
	Revision uint64            `json:"revision"` // the one that was seen; 0 for a new device
}

// NodeEquipment is what one node runs, and what is plugged into it.
type NodeEquipment struct {
	Node    string           `json:"node"`              // its name
	Devices []EquipmentState `json:"devices"`           // those in force
	Waiting []string         `json:"waiting,omitempty"` // a change waits until these have ended their calls
	Error   string           `json:"error,omitempty"`   // why the node takes no change
	Ports   []string         `json:"ports"`             // its serial ports
	Sounds  []string         `json:"sounds"`            // its sound cards
}

// EquipmentState says how a device is at one node.
type EquipmentState struct {
	ID       fusion.ID `json:"id,omitzero"`        // missing: it is in the node's configuration file
	Revision uint64    `json:"revision,omitempty"` // the one in force
	Form     string    `json:"form"`               // its key in the configuration
	Name     string    `json:"name"`               // as among the gateways
	State    string    `json:"state,omitempty"`    // as in ReloadChange; missing: it has no state of its own
	Fault    string    `json:"fault,omitempty"`    // as in GatewayState
	Why      string    `json:"why,omitempty"`      // the fault in one line
	// Test is missing if it has none; one of: radio, watch, text, link, probe
	Test string `json:"test,omitempty"`
}

// EquipmentTest asks for the test of a device.
type EquipmentTest struct {
	Name     string `json:"name"`               // the device's
	Transmit bool   `json:"transmit,omitempty"` // a radio or a link also transmits; a radio can't talk meanwhile
	To       string `json:"to,omitempty"`       // the mobile number that the test text sends an SMS to
}

// EquipmentFinding is one result of a test.
type EquipmentFinding struct {
	Name   problem.Phrase `json:"name"`            // what was looked at
	Value  problem.Phrase `json:"value"`           // what was found
	Good   bool           `json:"good"`            // it is as it should be
	Advice problem.Phrase `json:"advice,omitzero"` // what to change
}
