package api

import (
	"errors"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// fileRoutes serves uploads and downloads of attachments.
type fileRoutes struct {
	base
	phoneQuota *dispatch.PhoneQuota
	files      Files
	uploads    *dispatch.Uploads
}

func (s *fileRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /uploads", handler: withKey(s, s.beginUpload), limit: 4 << 10,
				summary: "Begin an upload, or resume one with the same content."},
			{pattern: "GET /uploads/{id}", handler: withID(s.uploadState),
				summary: "The progress of an upload."},
			{pattern: "PATCH /uploads/{id}", handler: upload(mediaOctets, withID(s.appendUpload)),
				limit: maxChunk, timeout: uploadTimeout,
				summary: "Send a part of the file, from the position in the header Upload-Offset. Acknowledged " +
					"bytes are on disk."},
			{pattern: "GET /files/{hash}", handler: download(mediaOctets, s.getFile),
				timeout: downloadTimeout, query: "name type",
				summary: "Download a file. Range requests work."},
			{pattern: "GET /contents", handler: answer(s.listContents),
				summary: "The attachments and recordings that are still arriving from other sites, with their " +
					"progress."},
		},
		events: eventRules{
			"content": seenIfFound(seesContent),
		},
	}
}

// maxChunk is the largest PATCH of an upload: a whole file.
const maxChunk = state.MaxFileSize + 1

func (s *fileRoutes) beginUpload(r *http.Request, id fusion.ID, p files.Promise) (wire.Upload, error) {
	// p announces the file. Its size counts against an enrolled phone's quota, unless the upload can't begin.
	undo, err := s.phoneQuota.Upload(actorOf(r), p, s.now())
	if err != nil {
		return wire.Upload{}, err
	}
	u, err := s.files.Begin(id, actorOf(r).User.Name, p)
	if err != nil {
		undo()
		return wire.Upload{}, err
	}
	return s.uploadReply(r, u)
}

// uploadReply gives an upload's state. It notes a complete file in the record first.
func (s *fileRoutes) uploadReply(r *http.Request, u files.Upload) (wire.Upload, error) {
	out := wire.Upload{ID: u.ID, Offset: u.Offset, Size: u.Size, Done: u.Done}
	if u.Done {
		a := state.Attachment{Hash: u.Hash, Name: u.Name, Type: u.Type, Size: u.Size}
		// If this command is held for lack of a quorum, so is any message that names the file.
		if _, err := s.commit.Submit(r.Context(), actorOf(r), s.newID(), command.FileStored, a); err != nil {
			return wire.Upload{}, err
		}
		out.File = &a
		s.uploads.Add(u.Owner, u.Hash) // the uploader may download it, even before a message names it
	}
	return out, nil
}

func (s *fileRoutes) appendUpload(r *http.Request, id fusion.ID) (wire.Upload, error) {
	offset, err := strconv.ParseInt(r.Header.Get("Upload-Offset"), 10, 64)
	if err != nil || offset < 0 {
		return wire.Upload{}, bad("bad_offset", "the header Upload-Offset must say where the bytes belong")
	}
	u, err := s.files.Append(r.Context(), id, actorOf(r).User.Name, offset, r.Body)
	if err != nil {
		return wire.Upload{}, err
	}
	return s.uploadReply(r, u)
}

func (s *fileRoutes) uploadState(r *http.Request, id fusion.ID) (wire.Upload, error) {
	u, err := s.files.State(id, actorOf(r).User.Name)
	return wire.Upload{ID: u.ID, Offset: u.Offset, Size: u.Size, Done: u.Done}, err
}

func (s *fileRoutes) getFile(w http.ResponseWriter, r *http.Request) error {
	hash := r.PathValue("hash")
	q := query{r: r}
	name, askedType := q.text("name"), q.text("type")
	// Check that the caller may have the file, and that it isn't still coming from another site. Only the error
	// matters: the boolean is there because viewAs needs a result.
	_, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (bool, error) {
		x, inTransfer, err := v.Content(hash)
		if err != nil {
			return false, err
		}
		if !inTransfer {
			return true, s.uploads.MaySee(v, vis, hash)
		}
		if seen, err := seesContent(vis, v, x); err != nil || !seen {
			return false, errors.Join(err, fusion.E(fusion.NotFound, "file_unknown", "there is no such file"))
		}
		return false, transferError(v, hash)
	})
	if err != nil {
		return err
	}
	f, err := s.files.Open(r.Context(), hash)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	disposition, contentType := dispositionFor(askedType)
	h := w.Header()
	h.Set("Content-Type", contentType)
	withName := mime.FormatMediaType(disposition, map[string]string{"filename": input.FileName(name, state.MaxFileName)})
	if name != "" && withName != "" { // FormatMediaType gives "" when it fails
		disposition = withName
	}
	h.Set("Content-Disposition", disposition)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("Cache-Control", "private, max-age=86400, immutable")
	h.Set("ETag", strconv.Quote(hash))
	http.ServeContent(w, r, "", time.Time{}, f) // the ETag is the hash, so no date is needed
	return nil
}

// dispositionFor lets a browser show file types that can't run anything. It must save all others.
func dispositionFor(askedType string) (disposition, contentType string) {
	base, _, err := mime.ParseMediaType(askedType)
	if err != nil {
		return "attachment", "application/octet-stream"
	}
	switch base {
	case "image/png", "image/jpeg", "image/gif", "image/webp", "video/mp4", "video/webm", "application/pdf":
		return "inline", base
	case "text/plain":
		return "inline", "text/plain; charset=utf-8"
	}
	if strings.HasPrefix(base, "audio/") {
		return "inline", base
	}
	return "attachment", "application/octet-stream"
}

// listContents lists the files of other sites that are still being transferred.
func (s *fileRoutes) listContents(r *http.Request) (page[state.Content], error) {
	found, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Content, error) {
		all, err := v.Contents(0)
		if err != nil {
			return nil, err
		}
		list := []state.Content{}
		for _, x := range all {
			seen, err := seesContent(vis, v, x)
			if err != nil {
				return nil, err
			}
			if seen {
				list = append(list, x)
			}
		}
		return list, nil
	})
	return pageOf(found), err
}

// transferError gives the reason why a file isn't here: it is still being transferred, or its site has
// deleted it. It gives nil if no transfer is known.
func transferError(v *state.View, hash string) error {
	x, inTransfer, err := v.Content(hash)
	switch {
	case err != nil || !inTransfer:
		return err
	case x.Gone:
		return fusion.E(fusion.NotFound, "file_gone", "site %d, whose file it is, has it no more", x.From)
	}
	return fusion.E(fusion.NotFound, "file_on_its_way", "it is on its way from site %d: %d of %d bytes are here", x.From, x.Have, x.Size)
}

// seesContent reports whether the caller may see a file that is still being transferred: it must see
// something that names the file.
func seesContent(vis *visibility, v *state.View, x state.Content) (bool, error) {
	if vis.SeesAll() {
		return true, nil
	}
	for _, id := range x.Of { // the messages and bursts that name the file
		seen, err := vis.SeesMessageOrBurst(v, id)
		if err != nil || seen {
			return seen, err
		}
	}
	return false, nil
}
