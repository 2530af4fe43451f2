package codec2

import (
	"bytes"
	"testing"
)

func TestPackingDropsOnlyPadding(t *testing.T) {
	file := []byte(fileHeader)
	for frames := range 5 {
		packed := Pack(file)
		if len(packed) != (52*frames+7)/8 || !bytes.Equal(Unpack(packed), file) {
			t.Errorf("%x is packed as %x", file, packed)
		}
		file = append(file, byte(frames), 0x23, 0x45, 0x67, 0x89, 0xab, 0xc0)
	}
}

func FuzzAnyPackedSpeechIsARecording(f *testing.F) {
	f.Add([]byte("thirteen octets"))
	f.Fuzz(func(t *testing.T, packed []byte) {
		if file := Unpack(packed); !Is(file) || (len(file)-HeadLength)%storedFrameOctets != 0 {
			t.Errorf("%x", file)
		}
	})
}
