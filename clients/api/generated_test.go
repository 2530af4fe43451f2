package api

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/fusion/talk"
)

var update = flag.Bool("update", false, "write the generated files anew")

const generatedBy = "Written by `go generate ./clients/api` from the routes and their types. Don't edit it."

// unwired gives a server that can only declare its subjects. Its handlers can't run.
func unwired() *Server {
	return &Server{offer: offer{eventRules: eventRules{}}, deps: Deps{Now: time.Now}}
}

// declared gives what a server offers.
func declared() offer {
	s := unwired()
	s.declareSubjects()
	return s.offer
}

// socketObjects lists what only the WebSocket's messages carry.
func socketObjects() []any {
	return []any{
		wire.Fault{}, wire.Welcome{}, wire.TalkState{}, wire.Stream{}, wire.HeldMessage{}, wire.VideoSlot{},
		wire.VideoRate{}, talk.Indication{},
	}
}

// eventObjects gives the object that clients get with each type of event.
func eventObjects() map[string]any {
	objects := rulebook.Current.EventObjects()
	objects["own_notice"] = wire.OwnNotice{} // clients get it in place of the stored object
	delete(objects, "refused")               // no client sees it
	return objects
}

// compareGenerated fails if a committed file isn't what its sources give.
func compareGenerated(t *testing.T, path string, want []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s is stale. Run `go generate ./clients/api`, and look at what has changed.", path)
	}
}

// isJSON reports whether a body or a reply is a JSON value.
func isJSON(example any) bool {
	_, isRaw := example.(raw)
	return !isRaw && example != any(empty{})
}

// itemOf gives the type of a page's items, or nil if t is no page.
func itemOf(t reflect.Type) reflect.Type {
	if !strings.HasPrefix(t.Name(), "page[") {
		return nil
	}
	return t.Field(0).Type.Elem()
}

// member is one member of a JSON object.
type member struct {
	name     string
	optional bool
	field    reflect.StructField
	owner    reflect.Type // the struct that declares the field
}

// membersOfType lists a struct's members as encoding/json writes them: its own hide those of embedded structs.
func membersOfType(t reflect.Type) (list []member) {
	at := make(map[string]int)
	add := func(m member) {
		if i, twice := at[m.name]; !twice {
			at[m.name], list = len(list), append(list, m)
		} else if m.owner == t {
			list[i] = m
		}
	}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-" || !f.IsExported():
		case name != "":
			add(member{name, strings.Contains(options, "omit"), f, t})
		case f.Anonymous:
			for _, m := range membersOfType(f.Type) {
				add(m)
			}
		default:
			panic(fmt.Sprintf("%s.%s has no JSON name", t, f.Name))
		}
	}
	return list
}

// otherNames has the names of types whose Go name is taken, or says too little without its package.
var otherNames = map[string]string{
	"basemap.Map": "BaseMap", "basemap.Status": "MapStatus", "basemap.NodeStatus": "MapNode", "basemap.Copy": "MapCopy",
	"basemap.ServerStatus": "TileServerStatus", "basemap.Job": "MapJob", "basemap.JobState": "MapJobState",
	"basemap.Upload": "MapUpload", "basemap.Area": "KeptArea", "basemap.Estimate": "AreaEstimate",
	"fusion.Number": "Num", "indication.Kind": "IndicationKind", "state.PhoneInvitation": "StoredPhoneInvitation",
	"delivery.State": "DeliveryState", "delivery.Reason": "DeliveryReason", "delivery.Advice": "DeliveryAdvice",
	"matter.Kind": "QueueKind", "matter.Matter": "StoredMatter", "wire.Matter": "NamedMatter", "matter.Part": "MatterPart",
	"matter.State": "MatterState", "matter.Result": "MatterResult", "matter.Object": "MatterObject",
	"matter.Handling": "MatterHandling",
}

// typeNames gives each Go type one name, which no other type has.
type typeNames map[string]reflect.Type

// of gives a type's name, or "" if it has none outside this package. first says that it wasn't asked for before.
func (names typeNames) of(t reflect.Type) (name string, first bool) {
	name = t.Name()
	if name == "" || unicode.IsLower(rune(name[0])) {
		return "", false
	}
	if strings.HasPrefix(t.String(), "warning.") {
		name = "Warning" + name // its words are common ones, such as Text and Part
	}
	if strings.HasPrefix(t.String(), "timeline.") {
		name = "Timeline" + name
	}
	if other := otherNames[t.String()]; other != "" {
		name = other
	}
	earlier, known := names[name]
	if known && earlier != t {
		panic(fmt.Sprintf("%s and %s have one name: add one of them to otherNames", earlier, t))
	}
	names[name] = t
	return name, !known
}
