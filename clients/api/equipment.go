package api

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Equipment checks and runs the devices of the record at this node.
type Equipment interface {
	Forms() []wire.EquipmentForm
	// Prepare returns what the record is to keep, if this node could run it. old has only its ID if it is new.
	Prepare(old state.Equipment, q wire.EquipmentChange, node string) (state.Equipment, error)
	// CheckRemoval refuses to take away what another device names.
	CheckRemoval(id fusion.ID) error
	Here() wire.NodeEquipment
	Test(ctx context.Context, q wire.EquipmentTest) ([]wire.EquipmentFinding, error)
}

const (
	equipmentPath     = "/equipment"
	maxEquipmentBody  = 128 << 10
	equipmentTestTime = time.Minute
)

// equipmentRoutes serves the devices that are set up on a page.
type equipmentRoutes struct {
	base
	forwarder *forwarder
	equipment Equipment
}

func (s *equipmentRoutes) subject() subject {
	atNode := s.forwarder.atNode
	routes := []route{
		{pattern: "GET " + equipmentPath + "/forms", handler: answer(s.forms),
			summary: "The sorts of devices that can be set up, each with its settings."},
		{pattern: "GET " + equipmentPath, handler: answer(s.list),
			summary: "The devices that were set up by the API, without their secrets."},
		{pattern: "GET " + equipmentPath + "/state", handler: atNode(answer(s.here)), query: "node",
			summary: "How a node's devices are, also those of its file, and which serial ports and sound cards it has."},
		{pattern: "PUT " + equipmentPath + "/{id}", handler: atNode(withIDBody(s.put)), query: "node", limit: maxEquipmentBody,
			summary: "Add or change a device, at `node` if its form asks for one. A refusal's detail begins with the field's key."},
		{pattern: "DELETE " + equipmentPath + "/{id}", handler: withID(s.remove),
			summary: "Remove a device. It stops when its call has ended."},
		{pattern: "POST " + equipmentPath + "/test", handler: atNode(withBody(s.test)), query: "node", timeout: equipmentTestTime,
			summary: "Test a device for some seconds."},
	}
	for i := range routes {
		routes[i].right = identity.AdminObjects
		if s.equipment == nil {
			routes[i].handler.serve = func(http.ResponseWriter, *http.Request) error { return errNotFound }
		}
	}
	return subject{routes: routes}
}

func (s *equipmentRoutes) forms(*http.Request) (page[wire.EquipmentForm], error) {
	return pageOf(s.equipment.Forms()), nil
}

func (s *equipmentRoutes) here(*http.Request) (wire.NodeEquipment, error) {
	return s.equipment.Here(), nil
}

func (s *equipmentRoutes) list(*http.Request) (page[wire.Equipment], error) {
	list, err := view(s, (*state.View).AllEquipment)
	return pageOf(convert(list, withoutSecrets)), err
}

func withoutSecrets(x state.Equipment) wire.Equipment {
	out := wire.Equipment{ID: x.ID, Form: x.Form, Name: x.Name, Node: x.Node, Secrets: slices.Sorted(maps.Keys(x.Secrets)),
		Revision: x.Revision, By: x.By, At: x.At}
	_ = json.Unmarshal([]byte(x.Settings), &out.Settings) // Prepare has written it
	return out
}

func (s *equipmentRoutes) put(r *http.Request, id fusion.ID, q wire.EquipmentChange) (wire.Equipment, error) {
	old, err := getObject(s, (*state.View).Equipment, id)
	if old.ID = id; err != nil && fusion.FaultOf(err) != fusion.NotFound {
		return wire.Equipment{}, err
	}
	x, err := s.equipment.Prepare(old, q, r.URL.Query().Get("node"))
	if err != nil {
		return wire.Equipment{}, err
	}
	x, err = changeAndGet(s, r, command.EquipmentSet, x, (*state.View).Equipment, id)
	return withoutSecrets(x), err
}

func (s *equipmentRoutes) remove(r *http.Request, id fusion.ID) (empty, error) {
	if err := s.equipment.CheckRemoval(id); err != nil {
		return empty{}, err
	}
	return s.do(r, command.EquipmentRemove, state.IDKey{ID: id})
}

func (s *equipmentRoutes) test(r *http.Request, q wire.EquipmentTest) (page[wire.EquipmentFinding], error) {
	by := actorOf(r)
	s.audit.Note(state.Audit{By: by.User.Name, Action: "equipment.test", Target: input.Excerpt(q.Name), Result: "ok", From: by.Address})
	found, err := s.equipment.Test(r.Context(), q)
	return pageOf(found), err
}
