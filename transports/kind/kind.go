package kind

import (
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// Kind is one kind of transport.
type Kind struct {
	// Key is its section in the configuration, such as "beidou" or "warnings_out.carriers".
	Key string
	// Noun names one of its devices in errors, such as "Beidou terminal".
	Noun string
	// Bearers names its links by Profile.Name, Gateways its gateways by GatewayState.Kind, and Handsets the devices
	// of people by handset.Config.Via.
	Bearers, Gateways, Handsets Names
	// Traits says how its gateways are treated, by GatewayState.Kind. A gateway needs no entry.
	Traits map[string]Traits
	// Help explains its keys. "config show" prints it above them, for a kind that isn't built in.
	Help string
	// Settings reads its section. List and Section make one.
	Settings Settings
	// Forms put its devices on the page 管理. A kind that needs a Restart has none.
	Forms []Form
	// Restart says that a reload can't replace its devices. Only then may Open touch a port or a socket.
	Restart bool
	// Shared creates what its devices share, and what outlasts a reload: see Host.Shared. It is called once, at the
	// start, also if there is no device yet. It may be nil.
	Shared func(Host) any
	// Terminal reads its section at a field terminal, whose site is Node.Home. Zero: it isn't for terminals.
	Terminal Settings
}

// Names are names for people, in Chinese and English, by the name that programs use.
type Names map[string]problem.Phrase

// Node is what settings may depend on.
type Node struct {
	Key        string // of the kind that is asked
	Site       fusion.Site
	Name       string
	Data       string // the data directory
	OtherSites bool   // it has a port for other sites and field terminals

	Mobiles []string    // the modems that also text mobile telephones: warnings_out.modems
	Home    fusion.Site // a field terminal's site

	// Relatives are the parent, and then the children. They are known only if a device has LearnsPeers.
	Relatives []Relative
}

// Relative is a site next to this one in the tree, with the Announce of its devices.
type Relative struct {
	Site      fusion.Site
	Announced []string
}

// ErrNeedsNodePort rejects a bearer on a node without Node.OtherSites.
var ErrNeedsNodePort = errors.New("other sites and field terminals need nodes.listen")

// Settings turn a section of the configuration into devices.
type Settings struct {
	// New returns a pointer to the defaults, over which the file is read. The file's keys are the fields' yaml
	// tags. Short numbers of units and groups are completed, and a field with the tag address:"host:port" is checked.
	New func() any
	// Devices checks what New has returned, and describes its devices, also the invalid ones. It is called often,
	// and opens nothing.
	Devices func(settings any, n Node) ([]Device, error)
}

// List is for a section that is a list, with one device in each entry.
func List[S any](describe func(S, Node) (Device, error)) Settings {
	return Section(nil, func(list []S, n Node) ([]Device, error) { return Each(list, n, describe) })
}

// Section is for any other section. It gives the whole section as Settings to a device that has none. Its
// errors name their keys. The defaults must have no map, list or pointer with content, since they are copied.
func Section[S any](defaults S, describe func(S, Node) ([]Device, error)) Settings {
	return Settings{
		New: func() any { return new(defaults) },
		Devices: func(settings any, n Node) ([]Device, error) {
			section := *settings.(*S)
			devices, err := describe(section, n)
			for i := range devices {
				if devices[i].Settings == nil {
					devices[i].Settings = section
				}
			}
			return devices, err
		},
	}
}

// Each describes the entries of a list. It gives each device its entry as Settings, and each error its key.
func Each[S any](list []S, n Node, describe func(S, Node) (Device, error)) (devices []Device, errs error) {
	for i, entry := range list {
		d, err := describe(entry, n)
		d.Key = fmt.Sprintf("%s[%d]", n.Key, i)
		if d.Settings == nil {
			d.Settings = entry
		}
		if d.Name == "" {
			err = errors.Join(err, ErrNeedsName)
		}
		if err != nil {
			errs = errors.Join(errs, fmt.Errorf("%s: %w", d.Key, err))
		}
		devices = append(devices, d)
	}
	return devices, errs
}

// ErrNeedsName rejects a device without a name, or with that of another.
var ErrNeedsName = errors.New("it needs a name of its own")
