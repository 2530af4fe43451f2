package store

import (
	"bufio"
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// A journal is a second copy of a store in one file: journalMagic, frames with all records, and then a frame for each
// transaction. A frame has a checksum, its length, the transaction's number and the changes.

const (
	journalSuffix = ".journal"
	journalMagic  = "guantong journal 1\n"
	frameHeader   = 4 + 4 + 8
	// unfinished is the number in a frame after which more of the same transaction follows.
	unfinished = math.MaxUint64
	// frameSize is the size at which a frame of the first records ends, in octets.
	frameSize = 64 << 10
)

type journal struct {
	path string
	aead cipher.AEAD // nil: the changes are stored unencrypted
	file *os.File    // nil while the store has no second copy
	size int64       // of the file, or what it would have
	// renewAt is the size at which the journal is written anew, without what was overwritten or deleted.
	renewAt int64
}

func newJournal(o Options) (*journal, error) {
	j := &journal{path: o.Dir + journalSuffix}
	if len(o.Key) == 0 {
		return j, nil
	}
	key, err := hkdf.Key(sha256.New, o.Key, nil, journalMagic, 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err == nil {
		j.aead, err = cipher.NewGCMWithRandomNonce(block)
	}
	return j, err
}

// journalEnd says how far a journal can be read.
type journalEnd struct {
	usable bool   // all first records can be read
	seq    uint64 // of the last readable transaction
	offset int64  // behind that transaction
	broken bool   // something unreadable follows it
}

// scan passes the content of each frame to visit, up to the first one that is cut or altered. visit may be nil.
func (j *journal) scan(visit func(seq uint64, content []byte) error) (end journalEnd, _ error) {
	f, err := os.Open(j.path)
	if errors.Is(err, fs.ErrNotExist) {
		return end, nil
	}
	if err != nil {
		return end, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return end, err
	}
	in := bufio.NewReaderSize(f, frameSize)
	if magic, _ := in.Peek(len(journalMagic)); string(magic) != journalMagic {
		return journalEnd{broken: true}, nil
	}
	_, _ = in.Discard(len(journalMagic)) // it is in the buffer
	for offset := int64(len(journalMagic)); ; {
		seq, content, ok := readFrame(in, info.Size()-offset)
		if !ok {
			end.broken = end.offset < info.Size()
			return end, nil
		}
		if visit != nil {
			if err := visit(seq, content); err != nil {
				return end, err
			}
		}
		if offset += int64(frameHeader + len(content)); seq != unfinished {
			end = journalEnd{usable: true, seq: seq, offset: offset}
		}
	}
}

// readFrame reads a frame of at most limit octets.
func readFrame(in io.Reader, limit int64) (seq uint64, content []byte, ok bool) {
	var header [frameHeader]byte
	_, err := io.ReadFull(in, header[:])
	length := int64(binary.BigEndian.Uint32(header[4:]))
	if err != nil || frameHeader+length > limit {
		return 0, nil, false
	}
	content = make([]byte, length)
	_, err = io.ReadFull(in, content)
	sum := crc32.Update(crc32.ChecksumIEEE(header[4:]), crc32.IEEETable, content)
	return binary.BigEndian.Uint64(header[8:]), content, err == nil && sum == binary.BigEndian.Uint32(header[:])
}

func (j *journal) frame(seq uint64, changes []byte) []byte {
	number := binary.BigEndian.AppendUint64(nil, seq)
	if j.aead != nil {
		changes = j.aead.Seal(nil, nil, changes, number)
	}
	frame := binary.BigEndian.AppendUint32(make([]byte, 4, frameHeader+len(changes)+4), uint32(len(changes)))
	frame = append(append(frame, number...), changes...)
	binary.BigEndian.PutUint32(frame, crc32.ChecksumIEEE(frame[4:]))
	return frame
}

// appendChange encodes a key and a value, each behind its length. The value's length is one too high, and 0 deletes.
func appendChange(to, key, value []byte, deleted bool) []byte {
	to = append(binary.AppendUvarint(to, uint64(len(key))), key...)
	if deleted {
		return append(to, 0)
	}
	return append(binary.AppendUvarint(to, uint64(len(value))+1), value...)
}

// records replays the journal.
func (j *journal) records() (map[string][]byte, error) {
	records := make(map[string][]byte)
	_, err := j.scan(func(seq uint64, content []byte) error { return j.apply(seq, content, records) })
	return records, err
}

// apply replays the content of one frame.
func (j *journal) apply(seq uint64, content []byte, records map[string][]byte) (err error) {
	if j.aead != nil {
		if content, err = j.aead.Open(nil, nil, content, binary.BigEndian.AppendUint64(nil, seq)); err != nil {
			return err
		}
	}
	return applyChanges(bytes.NewBuffer(content), records)
}

func applyChanges(in *bytes.Buffer, records map[string][]byte) error {
	for in.Len() > 0 {
		keyLength, err := binary.ReadUvarint(in)
		if err != nil || keyLength > uint64(in.Len()) {
			return errAltered
		}
		key := string(in.Next(int(keyLength)))
		switch length, err := binary.ReadUvarint(in); {
		case err != nil || length > uint64(in.Len())+1:
			return errAltered
		case length == 0:
			delete(records, key)
		default:
			records[key] = in.Next(int(length - 1))
		}
	}
	return nil
}

// resume opens the file for further transactions, which follow at an offset.
func (j *journal) resume(offset int64) (err error) {
	j.close()
	if j.file, err = os.OpenFile(j.path, os.O_WRONLY, 0); err != nil {
		return err
	}
	j.size = offset
	j.postponeRenewal()
	return j.file.Truncate(offset)
}

// postponeRenewal lets the journal double first, so renewals cost in proportion to what is written.
func (j *journal) postponeRenewal() { j.renewAt = 2*j.size + 1<<20 }

// add writes a transaction, and syncs it.
func (j *journal) add(seq uint64, changes []change) error {
	var content []byte
	for _, c := range changes {
		content = appendChange(content, stateKey([]byte(c.key)), c.value, c.value == nil)
	}
	frame, offset := j.frame(seq, content), j.size
	if j.size += int64(len(frame)); j.file == nil {
		return nil
	}
	if _, err := j.file.WriteAt(frame, offset); err != nil {
		return err
	}
	return j.file.Sync()
}

// renew replaces the file by the records that each visits. It changes nothing if they can't be read or written.
func (j *journal) renew(seq uint64, each func(visit func(key, value []byte) error) error, room func(int) error) error {
	j.postponeRenewal()
	file, content := []byte(journalMagic), []byte(nil)
	err := each(func(key, value []byte) error {
		if content = appendChange(content, key, value, false); len(content) >= frameSize {
			file, content = append(file, j.frame(unfinished, content)...), content[:0]
		}
		return nil
	})
	file = append(file, j.frame(seq, content)...)
	// The name is fixed, so that a copy which a power cut has left doesn't keep deleted records for ever.
	next := j.path + buildingSuffix
	if err := errors.Join(err, os.RemoveAll(next), room(len(file))); err != nil {
		return err
	}
	if err := errors.Join(os.WriteFile(next, file, 0o600), syncFile(next)); err != nil {
		return errors.Join(err, os.RemoveAll(next))
	}
	if err = errors.Join(os.Rename(next, j.path), osdir.Sync(filepath.Dir(j.path))); err == nil {
		err = j.resume(int64(len(file)))
	}
	if err != nil {
		return errors.Join(err, j.remove())
	}
	return nil
}

// remove deletes a journal that no longer follows its store.
func (j *journal) remove() error {
	j.close()
	if err := os.Remove(j.path); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return osdir.Sync(filepath.Dir(j.path))
}

func (j *journal) close() {
	if j.file != nil {
		_ = j.file.Close() // each write was synced
		j.file = nil
	}
}
