package dmr

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"
)

func TestShortTextsAreReadInBothByteOrders(t *testing.T) {
	for _, text := range []string{"SOS", "sos", "help", "Y", "救命", "求救", "收到", "着火", "地震", "开"} {
		for _, order := range []binary.AppendByteOrder{binary.BigEndian, binary.LittleEndian} {
			if got := readEither(putUnits(nil, order, utf16.Encode([]rune(text)))); got != text {
				t.Errorf("%q in %v is read as %q", text, order, got)
			}
		}
	}
}
