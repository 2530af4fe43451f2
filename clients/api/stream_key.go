package api

import (
	"encoding/base32"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// streamKeyRoutes serves the keys with which encoders send pictures.
type streamKeyRoutes struct {
	base
	secret          dispatch.Secret
	streamAddresses func(host string) []string
}

func (s *streamKeyRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /video/keys", handler: listOf(s, (*state.View).StreamKeys, nil, nil),
				right:   identity.TalkAnywhere,
				summary: "The keys with which drones and encoders send video by RTMP, the newest first."},
			{pattern: "POST /video/keys", handler: withKey(s, s.addStreamKey), right: identity.TalkAnywhere,
				limit:   4 << 10,
				summary: "Make a key for one source. The reply shows its addresses once."},
			{pattern: "DELETE /video/keys/{id}", handler: s.byID(command.StreamKeyRevoke), right: identity.TalkAnywhere,
				summary: "Revoke a key. Its stream ends within seconds."},
		},
	}
}

// addStreamKey makes a key. It depends on the request's ID, so a repeated request gets the same one.
func (s *streamKeyRoutes) addStreamKey(
	r *http.Request, id fusion.ID, q wire.StreamKeyRequest,
) (out wire.StreamKeyReply, err error) {
	if s.streamAddresses != nil {
		out.Addresses = s.streamAddresses((&url.URL{Host: r.Host}).Hostname())
	}
	if len(out.Addresses) == 0 {
		return out, fusion.E(fusion.Conflict, "rtmp_off", "this node takes no RTMP: set cameras.rtmp.listen")
	}
	var raw [10]byte // 80 bits can't be guessed over a network, and can still be typed
	if _, err := io.ReadFull(s.secret.Rand(id, "stream key"), raw[:]); err != nil {
		return out, fmt.Errorf("make key: %w", err)
	}
	key := strings.ToLower(base32.StdEncoding.EncodeToString(raw[:]))
	for i := range out.Addresses {
		out.Addresses[i] += key
	}
	x := state.StreamKey{Name: input.Visible(q.Name), Groups: q.Groups, Hash: state.StreamKeyHash(key)}
	if err := s.commit.Propose(r.Context(), actorOf(r), id, command.StreamKeyAdd, x); err != nil {
		return wire.StreamKeyReply{}, err
	}
	out.Key, err = getObject(s, (*state.View).StreamKey, x.Hash)
	return out, err
}
