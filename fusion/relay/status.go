package relay

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// LinkStatus describes one link of this node.
type LinkStatus struct {
	Bearer string        `json:"bearer"`
	Remote string        `json:"remote"`
	Since  state.Millis  `json:"since"`
	Ready  bool          `json:"ready"`    // the other site has answered
	Rate   int64         `json:"rate"`     // bit/s
	Queue  []queue.Queue `json:"queue"`    // by precedence, flash override first
	Drain  int64         `json:"drain_ms"` // time until all that is queued is sent
	// Others says that the link leads to a foreign node, which brings bundles to the site.
	Others  bool   `json:"others"`
	OneWay  bool   `json:"one_way"`           // nobody confirms what arrives
	Clear   bool   `json:"clear"`             // it isn't encrypted
	Trouble string `json:"trouble,omitempty"` // why nothing goes by it, as one word
	// For each precedence: time until all that is queued now is sent.
	Drains  []int64           `json:"drains_ms"`
	Thin    bool              `json:"thin,omitempty"`
	Lowest  fusion.Precedence `json:"lowest"`            // the least urgent that it carries
	Relays  bool              `json:"relays,omitempty"`  // see tree.Links.Relays
	Alone   bool              `json:"alone,omitempty"`   // the node at its other end has no quorum
	Bundles bool              `json:"bundles,omitempty"` // it carries only whole bundles, by a standard protocol
}

// CarriesFrames reports whether the link carries our own frames both ways. Such a link ends when the site falls silent.
func (l LinkStatus) CarriesFrames() bool { return !l.Thin && !l.Bundles && !l.OneWay }

// Connected reports whether the site has answered on a link that CarriesFrames.
func (l LinkStatus) Connected() bool { return l.Ready && l.CarriesFrames() }

// SiteStatus describes another site, as this node sees it.
type SiteStatus struct {
	Site    fusion.Site   `json:"site"`
	Name    string        `json:"name"`
	Code    string        `json:"code,omitempty"`
	Parent  fusion.Site   `json:"parent,omitempty"`
	Cut     state.Millis  `json:"cut,omitempty"` // when it was cut out; 0: it wasn't
	Via     []fusion.Site `json:"via,omitempty"` // the sites that forward to it
	Links   []LinkStatus  `json:"links"`
	Seen    state.Millis  `json:"seen,omitempty"`    // when this node last heard of it directly
	Waiting int           `json:"waiting"`           // ops that it has not acknowledged
	Octets  int64         `json:"octets"`            // octets of these ops
	Queue   []queue.Queue `json:"queue"`             // ops by precedence, as this node has them queued
	Acked   uint64        `json:"acked"`             // how many of our sequence numbers it has acknowledged
	Taken   uint64        `json:"taken"`             // how many of its sequence numbers our record has
	Blocked int           `json:"blocked,omitempty"` // its ops that wait for others before they can be applied
	// Letters from other sites that pass through here to it.
	OnTheWay  int    `json:"on_the_way,omitempty"`
	Explained string `json:"explained,omitempty"` // how the most urgent waiting op is sent, and why
}

// Status describes all other sites.
func (r *Relay) Status() ([]SiteStatus, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := []SiteStatus{}
	err := r.cfg.Record.View(func(v *state.View) error {
		peers, err := v.Peers()
		if err != nil {
			return err
		}
		for _, p := range peers {
			s, err := r.siteStatus(v, p)
			if err != nil {
				return err
			}
			out = append(out, s)
		}
		return nil
	})
	return out, err
}

func (r *Relay) siteStatus(v *state.View, p state.Peer) (SiteStatus, error) {
	s := SiteStatus{Site: p.Site, Name: p.Name, Code: p.Code, Parent: p.Parent, Cut: p.Cut, Via: p.Via, Links: []LinkStatus{},
		Seen: state.MillisOf(r.letters.Machine().Seen(p.Site))}
	// A stream counts the ops that we send to a site, an inbox those that came from it.
	streams, err := v.Streams(p.Site)
	if err != nil {
		return s, err
	}
	for _, st := range streams {
		if p.Cut == 0 { // nothing goes to a site that was cut out
			s.Waiting += st.Count
			s.Octets += st.Size
		}
		s.Acked += st.Acked.Count()
	}
	inboxes, err := v.Inboxes(p.Site)
	if err != nil {
		return s, err
	}
	for _, b := range inboxes {
		s.Taken += b.Taken.Count()
	}
	if s.Blocked, err = v.Blocked(p.Site); err != nil {
		return s, err
	}
	transits, err := v.Transits(p.Site, state.MaxLimit)
	if err != nil {
		return s, err
	}
	s.OnTheWay = len(transits)
	queues := r.letters.Machine().Waiting(p.Site)
	s.Queue = slices.Clone(queues[:])
	for _, l := range r.letters.Machine().Links() {
		if c := r.links[l.Link]; c != nil && (l.Neighbour == p.Site || slices.Contains(l.Carries, p.Site)) {
			s.Links = append(s.Links, r.linkStatus(l, c, p.Site))
		}
	}
	s.Explained, err = r.explain(v, streams)
	return s, err
}

// Reach is queue.Machine.Reach.
func (r *Relay) Reach(s fusion.Site) (linked, silent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Machine().Reach(s)
}

// Spare returns the size of the largest op that an idle thin bearer could bring to a site within a time, if
// no better way leads there: see queue.Machine.Spare.
func (r *Relay) Spare(to fusion.Site, p fusion.Precedence, within time.Duration) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.letters.Machine().Spare(to, p, within)
}

// explain returns how the most urgent waiting op is sent, and why.
func (r *Relay) explain(v *state.View, streams []ledger.Stream) (string, error) {
	for _, st := range streams {
		if st.Count == 0 {
			continue
		}
		list, err := v.Outgoing(st.Dest, st.Incarnation, 0, state.MaxLimit)
		if err != nil || len(list) == 0 {
			return "", err
		}
		var keys []queue.Key
		for _, x := range list {
			keys = append(keys,
				queue.Key{Dest: st.Dest, Kind: op.OpLetter, Author: r.cfg.Self, Incarnation: st.Incarnation, Seq: x.Seq})
		}
		if x, ok := r.letters.Machine().Explain(r.letters.Machine().Foremost(keys)); ok {
			return x.String(), nil
		}
	}
	return "", nil
}
