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
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/files"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/typed"
)

// maxChunk is the largest PATCH of an upload: a whole file.
const maxChunk = state.MaxFileSize + 1

func (s *Server) beginUpload(r *http.Request, id fusion.ID, p files.Promise) (any, error) {
	undo, err := s.perPhone.upload(callerOf(r), p, s.d.Now())
	if err != nil {
		return nil, err
	}
	u, err := s.d.Files.Begin(id, callerOf(r).user.Name, p)
	if err != nil {
		undo()
		return nil, err
	}
	return s.uploaded(r, u)
}

// uploaded gives an upload's state. It notes a complete file in the record first.
func (s *Server) uploaded(r *http.Request, u files.Upload) (any, error) {
	out := wire.Upload{ID: u.ID, Offset: u.Offset, Size: u.Size, Done: u.Done}
	if u.Done {
		a := state.Attachment{Hash: u.Hash, Name: u.Name, Type: u.Type, Size: u.Size}
		// If it is held, so is any message that names the file.
		if _, err := s.keepAs(r, s.d.NewID(), command.FileStored, a); err != nil {
			return nil, err
		}
		out.File = &a
		s.owners.add(u.Owner, u.Hash)
	}
	return out, nil
}

func (s *Server) appendUpload(r *http.Request, id fusion.ID) (any, error) {
	offset, err := strconv.ParseInt(r.Header.Get("Upload-Offset"), 10, 64)
	if err != nil || offset < 0 {
		return nil, bad("bad_offset", "the header Upload-Offset says where the octets belong")
	}
	u, err := s.d.Files.Append(r.Context(), id, callerOf(r).user.Name, offset, r.Body)
	if err != nil {
		return nil, err
	}
	return s.uploaded(r, u)
}

func (s *Server) uploadState(r *http.Request, id fusion.ID) (any, error) {
	u, err := s.d.Files.State(id, callerOf(r).user.Name)
	return wire.Upload{ID: u.ID, Offset: u.Offset, Size: u.Size, Done: u.Done}, err
}

// maxFileRefs is how many objects with a file are checked to find one that the caller may see.
const maxFileRefs = 1000

// maySeeFile checks that the caller may have a file: it uploaded the file, or sees something that contains
// it.
func (s *Server) maySeeFile(v *state.View, st *sight, hash string) error {
	if st.sees() || s.owners.has(st.user.Name, hash) {
		return nil
	}
	ids, err := v.FileRefs(hash, maxFileRefs)
	if err != nil {
		return err
	}
	for _, id := range ids {
		m, err := v.Message(id)
		if err == nil && st.message(m) {
			return nil
		}
		b, err := v.Burst(id)
		if err == nil && st.burst(b) {
			return nil
		}
		if r, err := v.Report(id); err == nil && st.report(r) {
			return nil
		}
		if _, err := v.Layer(id); err == nil {
			return nil // everybody may see layers
		}
	}
	return fusion.E(fusion.NotFound, "file_unknown", "there is no such file")
}

func (s *Server) getFile(w http.ResponseWriter, r *http.Request) error {
	hash := r.PathValue("hash")
	q := query{r: r}
	name, kind := q.text("name"), q.text("type")
	_, err := see(s, callerOf(r), func(v *state.View, st *sight) (bool, error) {
		x, there, err := v.Content(hash)
		if err != nil {
			return false, err
		}
		if !there {
			return true, s.maySeeFile(v, st, hash)
		}
		if seen, err := st.content(v, x); err != nil || !seen {
			return false, errors.Join(err, fusion.E(fusion.NotFound, "file_unknown", "there is no such file"))
		}
		return false, onItsWay(v, hash)
	})
	if err != nil {
		return err
	}
	f, err := s.d.Files.Open(r.Context(), hash)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	disposition, kind := shownAs(kind)
	h := w.Header()
	h.Set("Content-Type", kind)
	if v := mime.FormatMediaType(disposition, map[string]string{"filename": typed.FileName(name, state.MaxFileName)}); name != "" && v != "" {
		disposition = v
	}
	h.Set("Content-Disposition", disposition)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("Cache-Control", "private, max-age=86400, immutable")
	h.Set("ETag", strconv.Quote(hash))
	http.ServeContent(w, r, "", time.Time{}, f) // the ETag is the hash, so no date is needed
	return nil
}

// shownAs lets a browser show file types that can't run anything. It must save all others.
func shownAs(kind string) (disposition, shown string) {
	base, _, err := mime.ParseMediaType(kind)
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
