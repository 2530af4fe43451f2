package terminal

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet"
)

// homeFile keeps what the home site has told.
const homeFile = "home.json"

// homeSite knows where the home site is reached, and who may stand in for it.
type homeSite struct {
	file  string
	given transports.Peer // by the credential or the configuration

	mu        sync.Mutex
	addresses []string
	tree      tree.Outlook
	standIn   transports.Peer // zero: none
}

type savedHome struct {
	Given     []string     `json:"given"`
	Addresses []string     `json:"addresses"`
	Tree      tree.Outlook `json:"tree,omitzero"`
}

// openHomeSite continues with the learnt addresses, unless somebody has configured others since.
func openHomeSite(dir string, given transports.Peer) *homeSite {
	h := &homeSite{file: filepath.Join(dir, homeFile), given: given, addresses: given.Addresses}
	var saved savedHome
	data, _ := os.ReadFile(h.file)
	if json.Unmarshal(data, &saved) == nil && slices.Equal(saved.Given, given.Addresses) {
		h.addresses = saved.Addresses
	}
	h.tree = saved.Tree
	return h
}

func (h *homeSite) outlook() tree.Outlook {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.tree
}

func (h *homeSite) setHost(p transports.Peer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.standIn = p
}

func (h *homeSite) peers() []transports.Peer {
	h.mu.Lock()
	defer h.mu.Unlock()
	peers := []transports.Peer{{Site: h.given.Site, CA: h.given.CA, Addresses: h.addresses}}
	if h.standIn.Site != 0 {
		peers = append(peers, h.standIn)
	}
	return peers
}

// Greeting implements internet.Greeter. A terminal has no address, and its clock doesn't count.
func (*homeSite) Greeting() internet.Greeting { return internet.Greeting{} }

// Parted implements internet.Greeter.
func (*homeSite) Parted(fusion.Site) {}

// Greeted implements internet.Greeter.
func (h *homeSite) Greeted(site fusion.Site, from string, g internet.Greeting) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	learnt, outlook := internet.Learn(h.addresses, g.Addresses, from), *cmp.Or(g.Outlook, &h.tree)
	for i, x := range outlook.Above { // a home that has restarted may have forgotten them
		if j := slices.IndexFunc(h.tree.Above, func(old tree.Host) bool { return old.Site == x.Site }); j >= 0 && len(x.Addresses) == 0 {
			outlook.Above[i].Addresses = h.tree.Above[j].Addresses
		}
	}
	if site != h.given.Site || (slices.Equal(learnt, h.addresses) && reflect.DeepEqual(outlook, h.tree)) {
		return nil
	}
	data, err := json.Marshal(savedHome{h.given.Addresses, learnt, outlook})
	if err == nil {
		err = osdir.WriteFile(h.file, data)
	}
	if err == nil {
		h.addresses, h.tree = learnt, outlook
	}
	return err
}
