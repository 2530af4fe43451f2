package apply

import (
	"reflect"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Payloads returns the type of each declared command's payload, and of each op's.
func (m *Machine) Payloads() (commands map[command.Type]reflect.Type, ops map[op.Type]reflect.Type) {
	commands, ops = make(map[command.Type]reflect.Type), make(map[op.Type]reflect.Type)
	for t, rule := range m.commands {
		commands[t] = rule.payload
	}
	for t, rule := range m.ops {
		ops[t] = rule.payload
	}
	return commands, ops
}
