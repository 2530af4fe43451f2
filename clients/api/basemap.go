package api

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	mapRequestLimit = 4 << 10 // octets
	mapPieceTimeout = 2 * time.Minute
	// tileCaching lets a browser keep a tile for an hour, so a corrected datum shows within that time.
	tileCaching = "private, max-age=3600"
)

// baseMapRoutes serves base maps and their tiles.
type baseMapRoutes struct {
	base
	maps    *dutyroom.Maps
	library *basemap.Library
}

func (s *baseMapRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /maps", handler: answer(s.listBaseMaps), guard: mapViewer,
				summary: "The base maps that can be shown: the overview, tile servers, then files from the oldest " +
					"on. The secret of a situation screen's link with `places` is also a valid bearer token."},
			{pattern: "GET /maps/{id}/{z}/{x}/{y}", handler: download(mediaOctets, s.getTile), guard: mapViewer,
				summary: "A tile in Web Mercator and WGS 84; rows count from the north. Status 204: there is none."},
			{pattern: "GET /maps/status",
				handler: answer(asActor0(s.maps.Status)),
				right:   identity.SeeStatus,
				summary: "The files of base maps, which nodes have them, and each node's unfinished jobs."},
			{pattern: "PUT /maps/{id}", handler: withIDBody(asRequest2(s, noReply3(s.maps.Label))),
				right: identity.AdminObjects, limit: mapRequestLimit,
				summary: "Change a base map's name, role, datum and attribution."},
			{pattern: "DELETE /maps/{id}", handler: s.byID(command.BaseMapDrop), right: identity.AdminObjects,
				summary: "Delete a base map or a kept area at all nodes."},
			{pattern: "POST /maps/uploads", handler: withKey(s, asActor2(s.maps.BeginUpload)),
				right: identity.AdminObjects, limit: mapRequestLimit,
				summary: "Begin or continue the upload of a base map to this node: PMTiles, MBTiles, or a folder " +
					"of tiles as ZIP or tar, up to 50 GB. The job's `done` is the offset of the next piece."},
			{pattern: "PATCH /maps/uploads/{id}", handler: upload(mediaOctets, withID(s.appendToMap)),
				right: identity.AdminObjects, limit: basemap.MaxPiece, timeout: mapPieceTimeout, query: "offset",
				summary: "Send the next piece, of up to 8 MB. After the last one the node checks and adds the map."},
			{pattern: "POST /maps/areas/estimate", handler: withBody(asActor1(s.maps.Estimate)),
				right: identity.SeeStatus, limit: mapRequestLimit,
				summary: "How many tiles an area of a tile server has."},
			{pattern: "POST /maps/areas", handler: withKey(s, asActor2(s.maps.Keep)),
				right: identity.SeeStatus, limit: mapRequestLimit,
				summary: "Fetch an area of a tile server, for all nodes to keep. For dispatchers and administrators."},
			{pattern: "POST /maps/jobs/{id}/continue", handler: withID(s.continueMapJob),
				right: identity.SeeStatus, query: "insist",
				summary: "Continue a stopped job of this node. `insist=1` accepts a map of another region, an " +
					"area with gaps, or a vector map as WGS 84. It needs the right to begin such a job."},
			{pattern: "DELETE /maps/jobs/{id}",
				handler: withID(asActor1(noReply1(s.maps.CancelJob))),
				right:   identity.SeeStatus,
				summary: "End a job of this node, and delete its file. It needs the right to begin such a job."},
		},
		events: eventRules{"base_map": seenBy[state.MapFile](everybody)},
	}
}

// isTileRequest reports whether a request is for a tile, or is a browser's preflight for one.
func isTileRequest(r *http.Request) bool {
	rest, isMap := strings.CutPrefix(r.URL.Path, apiRoot+"/maps/")
	return isMap && strings.Count(rest, "/") == 3
}

func (s *baseMapRoutes) listBaseMaps(*http.Request) (page[basemap.Map], error) {
	list, err := s.library.Maps()
	return pageOf(list), err
}

func (s *baseMapRoutes) getTile(w http.ResponseWriter, r *http.Request) error {
	a, err := tile.ParseAddress(r.PathValue("z"), r.PathValue("x"), r.PathValue("y"))
	if err != nil {
		return err
	}
	data, err := s.library.Tile(r.Context(), r.PathValue("id"), a)
	h := w.Header()
	if err == nil {
		h.Set("Cache-Control", tileCaching)
	} else if fusion.FaultOf(err) != fusion.CutOff { // with CutOff, the tile may come later
		return err
	}
	if len(data) == 0 {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	h.Set("Content-Type", tile.MediaType(data))
	h.Set("Content-Length", strconv.Itoa(len(data)))
	if tile.Gzipped(data) {
		h.Set("Content-Encoding", "gzip")
	}
	_, _ = w.Write(data) // it fails only if the client is gone
	return nil
}

func (s *baseMapRoutes) appendToMap(r *http.Request, id fusion.ID) (basemap.Job, error) {
	q := query{r: r}
	offset := q.integer("offset")
	if q.err != nil {
		return basemap.Job{}, q.err
	}
	piece, err := io.ReadAll(r.Body)
	if err != nil {
		return basemap.Job{}, readError(err)
	}
	return s.library.Append(id, offset, piece)
}

func (s *baseMapRoutes) continueMapJob(r *http.Request, id fusion.ID) (basemap.Job, error) {
	if err := s.maps.MayChangeJob(actorOf(r), id); err != nil {
		return basemap.Job{}, err
	}
	q := query{r: r}
	return s.library.Continue(id, q.flag("insist"))
}
