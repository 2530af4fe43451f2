package radios

import (
	"bytes"
	"compress/flate"
	"context"
	"errors"
	"fmt"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/thin"
)

// textRounds is how often all messages are encoded to measure the time.
const textRounds = 20

// BenchText measures the size of emergency messages on a thin bearer.
func BenchText(ctx context.Context, d *harness.Drill) error {
	coder, list := text.NewCoder(), thin.Messages()
	var utf, gb, deflated, coded, worst int
	var codes [][]byte
	for _, m := range list {
		code, err := coder.Encode(m)
		if err != nil {
			return err
		}
		back, err := coder.Decode(code)
		if err != nil || back != m {
			return fmt.Errorf("%q was read as %q: %v", m, back, err)
		}
		plain, err := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte(m))
		if err != nil {
			return err
		}
		small, err := deflateSize(plain)
		if err != nil {
			return err
		}
		utf += len(m)
		gb += len(plain)
		deflated += small
		coded += len(code)
		worst = max(worst, len(code)-len(plain))
		codes = append(codes, code)
	}
	n := float64(len(list))
	d.Figure("messages", n)
	d.Figure("utf8_octets_mean", float64(utf)/n)
	d.Figure("gb18030_octets_mean", float64(gb)/n)
	d.Figure("deflate_octets_mean", float64(deflated)/n)
	d.AtMost("octets_mean", float64(coded)/n, 30)
	d.AtMost("above_gb18030_max", float64(worst), 1)
	return textTimes(ctx, d, coder, list, codes)
}

// deflateSize returns the size of deflated GB 18030 without a dictionary, for comparison.
func deflateSize(plain []byte) (int, error) {
	var out bytes.Buffer
	w, err := flate.NewWriter(&out, flate.BestCompression)
	if err != nil {
		return 0, err
	}
	_, err = w.Write(plain)
	err = errors.Join(err, w.Close())
	return out.Len(), err
}

// textTimes reports the CPU time for each message.
func textTimes(ctx context.Context, d *harness.Drill, coder *text.Coder, list []string, codes [][]byte) error {
	for name, work := range map[string]func(i int) error{
		"encode_us":     func(i int) error { _, err := coder.Encode(list[i]); return err },
		"decode_us":     func(i int) error { _, err := coder.Decode(codes[i]); return err },
		"make_coder_us": func(int) error { text.NewCoder(); return nil },
	} {
		rounds := textRounds * len(list)
		if name == "make_coder_us" {
			rounds = 5
		}
		begin := harness.CPUTime()
		for i := range rounds {
			if err := errors.Join(work(i%len(list)), ctx.Err()); err != nil {
				return err
			}
		}
		end := harness.CPUTime()
		d.Figure(name, float64((end-begin).Nanoseconds())/1000/float64(rounds))
	}
	return nil
}
