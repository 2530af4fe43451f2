package rtmp

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/camera"
)

// refusal is why we end a stream. Its sender is told. It has no fault if any stranger can cause it.
type refusal struct {
	counter string
	trouble *camera.Trouble
}

func refuse(counter, fault, why string) *refusal {
	return &refusal{counter, &camera.Trouble{Fault: fault, Why: why}}
}

func (r *refusal) Error() string { return r.trouble.Why }
func (r *refusal) Unwrap() error { return r.trouble }

var (
	errKey      = refuse("wrong_key", "", "the key at the end of the address is unknown or revoked")
	errPlayer   = refuse("player", "", "this address only takes pictures, and shows none")
	errStranger = refuse("no_key", "", "it sends too much before its key")
	errCrowded  = refuse("too_many", "", fmt.Sprintf("more than %d connections haven't shown a key yet", camera.LobbySize))
	errReplaced = refuse("replaced", "", "another sender uses the same key now")

	errSilent   = &refusal{"no_pictures", camera.TroubleOf(video.NothingComes)}
	errTooLarge = refuse("too_large", transports.FaultNoPictures, fmt.Sprintf(
		"it sends a message that is too large: a picture may have %d MiB, and a command %d KiB", maxPicture>>20, maxOther>>10))
	errUnreadable = refuse("undecodable", transports.FaultNoPictures, "what it sends cannot be read as RTMP")
)

func errCodec(name string) error {
	return &refusal{"codec", camera.BadCodec(name)}
}

// reasonOf says in plain words why reading a stream has failed.
func reasonOf(err error) error {
	switch {
	case errors.As(err, new(*refusal)):
		return err
	case errors.Is(err, os.ErrDeadlineExceeded):
		return errSilent
	case errors.Is(err, io.EOF):
		return errors.New("the sender has closed the connection")
	}
	return fmt.Errorf("the connection broke: %w", err)
}
