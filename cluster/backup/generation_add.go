package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"time"
)

// rereadEvery is the number of generations within which every older object is read again.
const rereadEvery = 7

// Add writes a generation and reads it back. opt.Dir is for temporary files, and is removed.
func (s Series) Add(ctx context.Context, opt Options, source Source, upgrade bool) (Generation, Result, error) {
	g := Generation{Number: 1, At: time.UnixMilli(source.About.At), Incarnation: source.About.Incarnation,
		Upgrade: upgrade}
	earlier, err := s.Generations(ctx)
	if err != nil {
		return g, Result{}, err
	}
	checked := make(map[string]bool)
	if len(earlier) > 0 {
		g.Number = earlier[0].Number + 1
		_ = s.readList(ctx, earlier[0], checked) // without the list, everything is read back
	}
	opt = opt.In(ctx, s, "")
	opt.stored.room = func(octets int64) error { return cmp.Or(ctx.Err(), opt.Room(octets)) }
	if opt.stored.present, err = s.objects(ctx); err != nil {
		return g, Result{}, err
	}
	for name := range checked {
		hasTurn := crc32.ChecksumIEEE([]byte(name))%rereadEvery == uint32(g.Number%rereadEvery)
		checked[name] = opt.stored.present[name] && !hasTurn && !upgrade // an upgrade's only way back is read whole
	}
	res, names, err := writeAndReadBack(ctx, opt, source, checked)
	if errors.Is(err, ErrDamaged) { // the second round replaces the damaged objects
		res, names, err = writeAndReadBack(ctx, opt, source, checked)
	}
	if err == nil {
		err = s.publish(ctx, opt, g, names)
	}
	if err != nil { // the files stay, so that the next attempt continues
		_ = s.removeUnused(ctx, opt.stored.passing)
	}
	return g, res, errors.Join(err, os.RemoveAll(opt.Dir))
}

// maxDamaged is how many objects may fail before a store counts as broken as a whole.
const maxDamaged = 100

// writeAndReadBack stores the objects, reads those that aren't checked yet, and returns the names of all.
func writeAndReadBack(ctx context.Context, opt Options, source Source,
	checked map[string]bool) (res Result, names []string, err error) {
	if err := os.RemoveAll(opt.Dir); err != nil {
		return res, nil, err
	}
	if res, err = Write(ctx, opt, source); err != nil {
		return res, nil, err
	}
	opt.Room = nil
	var damage []error
	_, err = walkObjects(ctx, opt, func(b backupDir, e Entry) error {
		name := b.objectName(e.Hash)
		names = append(names, name)
		if checked[name] || len(damage) >= maxDamaged {
			return nil
		}
		err := b.read(e, func(io.Reader) error { return nil })
		checked[name], b.stored.present[name] = err == nil, err == nil
		if err != nil {
			damage = append(damage, fmt.Errorf("read back: %w", err))
		}
		return nil
	})
	return res, names, cmp.Or(err, cmp.Or(damage...))
}

// publish stores the list and then the manifest, which makes the generation visible.
func (s Series) publish(ctx context.Context, opt Options, g Generation, names []string) error {
	if err := s.writeList(ctx, g, names, filepath.Join(opt.Dir, "list")); err != nil {
		return err
	}
	manifest := s.path(generationDir, g.Name())
	err := s.Store.Put(ctx, manifest, filepath.Join(opt.Dir, manifestName))
	if err == nil {
		_, err = Open(opt.In(ctx, s, g.Name()))
	}
	if err != nil {
		return errors.Join(err, s.remove(ctx, g))
	}
	return nil
}
